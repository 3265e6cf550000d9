"""This computer's ssh key for leases."""

from __future__ import annotations

import os
import shutil
import subprocess
import uuid
from pathlib import Path

from .errors import Refused
from .login import client_folder, make_private_folder


def private_key_file() -> Path:
    return client_folder() / "key" / "id_ed25519"


def public_key() -> str | None:
    """Makes the pair at its first use. None without OpenSSH, which only shells need."""
    private = private_key_file()
    if not private.exists():
        if shutil.which("ssh-keygen") is None:
            return None
        make_pair(private)
    kind, key = private.with_suffix(".pub").read_text().split()[:2]
    return f"{kind} {key}"


def make_pair(private: Path) -> None:
    """The pair gets its place in one step, because several commands may start at once."""
    draft = client_folder() / uuid.uuid4().hex
    make_private_folder(client_folder())
    make_private_folder(draft)
    options = ["-q", "-t", "ed25519", "-N", "", "-C", "p2pnode", "-f", str(draft / private.name)]
    if subprocess.run(["ssh-keygen", *options], stdin=subprocess.DEVNULL).returncode != 0:
        shutil.rmtree(draft)
        raise Refused(f"ssh-keygen could not make a key in {client_folder()}")
    try:
        os.rename(draft, private.parent)
    except OSError:
        shutil.rmtree(draft)
        if not private.exists():
            raise
