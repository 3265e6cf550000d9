"""Finds and starts the compiled program, which runs a node."""

from __future__ import annotations

import os
import signal
from pathlib import Path
from typing import NoReturn

# Only the wheel for Linux has it.
BUNDLED_PROGRAM = Path(__file__).resolve().with_name("program") / "p2pnode"


def find_program() -> Path | None:
    """The wheel's own program, or else one on the PATH, which installing this package must not hide."""
    if BUNDLED_PROGRAM.is_file():
        return BUNDLED_PROGRAM
    for folder in os.get_exec_path():
        path = Path(folder, "p2pnode")
        if path.is_absolute() and path.is_file() and os.access(path, os.R_OK | os.X_OK):
            with path.open("rb") as file:
                if file.read(4) == b"\x7fELF":
                    return path
    return None


def execute(program: Path, words: list[str]) -> NoReturn:
    """Replaces this process with the program."""
    # Python ignores these signals, which the program and its children would inherit.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    os.execv(program, [str(program), *words])
