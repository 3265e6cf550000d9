"""Runs OpenSSH against the hosts `lease-*`, and sets it up for other programs."""

from __future__ import annotations

import os
import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

from .errors import Refused
from .keys import private_key_file, public_key
from .login import LINK_VARIABLE, Login, client_folder, replace_file

HOST_PREFIX = "lease-"


def checked_host(host: str) -> str:
    """The node names the host, and must not be able to name an option of ssh instead."""
    if not re.fullmatch(HOST_PREFIX + "[0-9a-fA-F]+", host):
        raise Refused(f"{host!r} is not a lease; `p2pnode leases` lists them")
    return host


def options(login: Login) -> dict[str, str]:
    """A lease's host key is made for it alone, so there is nothing that `known_hosts` could tell."""
    # With `-m`, a file in the user's project could take the place of a module.
    words = [sys.executable, str(Path(__file__).with_name("__main__.py")), "connect"]
    words += ["--allow-unencrypted"] if login.allows_unencrypted else []
    command = subprocess.list2cmdline(words) if os.name == "nt" else shlex.join(words)
    return {
        "User": "root",
        "ProxyCommand": command.replace("%", "%%") + " %n",
        "IdentityFile": '"' + private_key_file().as_posix().replace("%", "%%") + '"',
        "IdentitiesOnly": "yes",
        "StrictHostKeyChecking": "no",
        "UserKnownHostsFile": "/dev/null",
        "LogLevel": "ERROR",
        "ServerAliveInterval": "15",
        # A provider that got the agent could log in wherever the user can.
        "ForwardAgent": "no",
        "ForwardX11": "no",
    }


def run(login: Login, program: str, words: list[str], captures: bool = False) -> subprocess.CompletedProcess[bytes]:
    """Runs `ssh` or `scp`."""
    if shutil.which(program) is None:
        raise Refused(f"{program} is not installed; it is part of OpenSSH's client")
    arguments = [f"-o{name}={value}" for name, value in options(login).items()]
    environment = os.environ | {LINK_VARIABLE: login.link, "P2PNODE_TOKEN": login.token}
    stdin = subprocess.DEVNULL if captures else None
    return subprocess.run([program, *arguments, *words], env=environment, stdin=stdin, capture_output=captures)


def hosts_text(login: Login) -> str:
    lines = [f"  {name} {value}\n" for name, value in options(login).items()]
    return f"Host {HOST_PREFIX}*\n" + "".join(lines)


def hosts_file() -> Path:
    """ssh skips an included file that does not exist."""
    return client_folder() / "ssh_config"


def install_hosts(login: Login) -> Path:
    """Makes the user's ssh configuration include the hosts, and returns its path."""
    public_key()
    hosts = hosts_file()
    replace_file(hosts, hosts_text(login).encode())
    # The file may be a link into a repository of settings.
    configuration = (Path.home() / ".ssh" / "config").resolve()
    present = configuration.read_bytes() if configuration.exists() else b""
    include = f'Include "{hosts.as_posix()}"'.encode()
    if include not in present:
        # The first value of an option counts, so this has to come before any `Host *`.
        replace_file(configuration, include + b"\n\n" + present)
    return configuration
