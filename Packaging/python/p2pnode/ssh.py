"""Runs OpenSSH against the hosts `lease-*`, and sets it up for other programs."""

from __future__ import annotations

import atexit
import codecs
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
    paths = [Path(sys.executable).as_posix(), Path(__file__).with_name("__main__.py").as_posix()]
    # Git's ssh passes this to a shell, and Windows' own to the system. Both read slashes in double quotes alike.
    words = [f'"{path}"' if os.name == "nt" else shlex.quote(path) for path in paths]
    command = " ".join([*words, "connect", *(["--allow-unencrypted"] if login.allows_unencrypted else [])])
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


def require(program: str = "ssh") -> None:
    if shutil.which(program) is None:
        raise Refused(f"{program} is not installed; it is part of OpenSSH's client")


def run(login: Login, program: str, words: list[str], captures: bool = False) -> subprocess.CompletedProcess[bytes]:
    """Runs `ssh` or `scp`."""
    require(program)
    arguments = [f"-o{name}={value}" for name, value in options(login).items()]
    environment = os.environ | {LINK_VARIABLE: login.link, "P2PNODE_TOKEN": login.token}
    stdin = subprocess.DEVNULL if captures else None
    pipe = subprocess.PIPE if captures else None
    with subprocess.Popen(
        [program, *arguments, *words],
        env=environment,
        stdin=stdin,
        stdout=pipe,
        stderr=pipe,
    ) as process:
        # A tunnel's thread is not unwound when the program ends.
        atexit.register(process.kill)
        try:
            output, errors = process.communicate()
        finally:
            process.kill()
            atexit.unregister(process.kill)
    return subprocess.CompletedProcess(process.args, process.returncode, output, errors)


def hosts_text(login: Login) -> str:
    lines = [f"  {name} {value}\n" for name, value in options(login).items()]
    return f"Host {HOST_PREFIX}*\n" + "".join(lines)


def hosts_file() -> Path:
    """ssh skips an included file that does not exist."""
    return client_folder() / "ssh_config"


def complaint() -> str | None:
    """What ssh has against the user's configuration."""
    if shutil.which("ssh") is None:
        return None
    done = subprocess.run(["ssh", "-G", "-T", HOST_PREFIX + "0000"], stdin=subprocess.DEVNULL, capture_output=True)
    return done.stderr.decode(errors="replace").strip() if done.returncode != 0 else None


def including(present: bytes) -> bytes:
    """A configuration with the hosts before any `Host *`, because the first value of an option counts."""
    absolute = f'Include "{hosts_file().as_posix()}"'.encode()
    # Git's ssh takes a path with a drive for a relative one.
    include = f"Include ~/{hosts_file().relative_to(Path.home()).as_posix()}".encode() if os.name == "nt" else absolute
    if include in present:
        return present
    mark = codecs.BOM_UTF8 if present.startswith(codecs.BOM_UTF8) else b""
    rest = present.removeprefix(mark).replace(absolute + b"\n\n", b"")
    # A mark would hide the line that follows it from a program that does not know it.
    return mark + (b"\n" if mark else b"") + include + b"\n\n" + rest


def install_hosts(login: Login) -> Path:
    """Makes the user's ssh configuration include the hosts, and returns its path."""
    public_key()
    # The file may be a link into a repository of settings.
    configuration = (Path.home() / ".ssh" / "config").resolve()
    present = configuration.read_bytes() if configuration.exists() else None
    has_worked = complaint() is None
    replace_file(hosts_file(), hosts_text(login).encode())
    if (changed := including(present or b"")) != present:
        replace_file(configuration, changed)
    # A configuration that ssh refuses would lock the user out of every other host.
    if has_worked and (problem := complaint()) is not None:
        hosts_file().unlink()
        if present is None:
            configuration.unlink()
        else:
            replace_file(configuration, present)
        raise Refused(f"ssh refuses the new configuration, so it was undone: {problem}")
    return configuration
