"""This computer's ssh key for leases."""

from __future__ import annotations

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from .login import client_folder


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
    client_folder().mkdir(mode=0o700, exist_ok=True)
    draft = Path(tempfile.mkdtemp(dir=client_folder()))
    options = ["-q", "-t", "ed25519", "-N", "", "-C", "p2pnode", "-f", str(draft / private.name)]
    subprocess.run(["ssh-keygen", *options], stdin=subprocess.DEVNULL, check=True)
    try:
        os.rename(draft, private.parent)
    except OSError:
        shutil.rmtree(draft)
        if not private.exists():
            raise
