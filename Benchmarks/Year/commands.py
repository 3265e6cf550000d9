"""Every command that `help all` lists, on a terminal. One that is not named here runs without arguments."""

import contextlib
import os
import pty
import re
import subprocess
import termios
from collections.abc import Iterator

from subject import Case, Subject, Use, require_declared

USAGE_ERROR = 64
ROWS_AND_COLUMNS = (24, 120)
ARGUMENTS = {
    "amend": ["{order} at {price}"],
    "accounts": ["", "{node}"],
    "bid": ["1 {class} at 0.0001 for 1h"],
    "book": ["", "{class}"],
    "cancel": ["0000000000"],
    "candles": ["{class}"],
    "claim": ["0000000000"],
    "depth": ["{class}"],
    "export": ["", "--from 2020-01-01 --to 2020-01-02"],
    "lease": ["{lease}"],
    "offer": ["1 {class} at 9 for 1h"],
    "order": ["{order}"],
    "pay": ["{node}"],
    "ping": ["{node}"],
    "prove": ["{lease} to evidence.html"],
    "quote": ["1 {class} for 1h"],
    "rent": ["{class} --for 1h --dry-run"],
    "token": ["list"],
    "watch": ["status"],
    "why": ["{order}"],
}
# They run until they are ended, so they are timed until they have shown this.
FIRST_SCREENS = {"desk": b"LATEST TRADES", "console": b"> ", "watch": b"peers"}
UNTIMED = {
    "change the node itself": "join init run network provide worker stop restore unpack key block pause resume shed",
    "need a machine": "launch ssh extend end job serve service open workspace connect",
    "change an account for good": "paid confirm decline correct waive payout accept resell pledge share",
    "do not ask the node": "verify backup",
    "is timed by its tools": "mcp",
}


def run(subject: Subject, name: str, arguments: str) -> Use:
    screen, terminal = pty.openpty()
    termios.tcsetwinsize(terminal, ROWS_AND_COLUMNS)
    words = [subject.program, name, *arguments.format(**subject.names).split()]
    environment = subject.environment | {"TERM": "xterm-256color"}
    process = subprocess.Popen(
        words, env=environment, cwd=subject.folder, stdin=terminal, stdout=terminal, stderr=terminal
    )
    os.close(terminal)
    shown = b""
    # Reading fails once the command has closed the terminal.
    with contextlib.suppress(OSError), open(screen, "r+b", buffering=0) as file:
        while piece := file.read(1 << 16):
            shown += piece
            if piece.endswith(b"[y/N] "):
                file.write(b"y\n")
            if name in FIRST_SCREENS and FIRST_SCREENS[name] in shown:
                process.kill()
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode == USAGE_ERROR:
        raise RuntimeError(f"{name} needs an entry in ARGUMENTS or UNTIMED: {shown.decode()}")
    return Use(len(shown), usage.ru_utime + usage.ru_stime)


def command(name: str, arguments: str) -> Case:
    return lambda subject: run(subject, name, arguments)


def cases(subject: Subject) -> Iterator[tuple[str, Case]]:
    _, listing = subject.output("help", "all").split("SUBCOMMANDS:", 1)
    names = re.findall(r"^  ([a-z-]+)(?:, [a-z]+)* {2,}\S", listing, re.MULTILINE)
    untimed = " ".join(UNTIMED.values()).split()
    require_declared([*ARGUMENTS, *FIRST_SCREENS, *untimed], names)
    for name in names:
        for arguments in [] if name in untimed else ARGUMENTS.get(name, [""]):
            yield f"{name} {arguments}".strip(), command(name, arguments)
