"""The standard streams and signals, which differ between systems."""

from __future__ import annotations

import errno
import io
import os
import signal
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future, wait
from typing import NoReturn, TextIO, TypeVar

Value = TypeVar("Value")
ENDING_SIGNALS = [getattr(signal, name) for name in ("SIGHUP", "SIGTERM") if hasattr(signal, name)]


def prepare() -> None:
    for stream in (sys.stdout, sys.stderr):
        # Windows would write files and pipes in a code page, which lacks characters and is not valid in JSON.
        if isinstance(stream, io.TextIOWrapper):
            stream.reconfigure(encoding=stream.encoding if stream.isatty() else "utf-8", errors="replace")
    for number in ENDING_SIGNALS:
        if signal.getsignal(number) == signal.SIG_DFL:
            signal.signal(number, unwind)


def end_at_once_on_signals() -> None:
    for number in ENDING_SIGNALS:
        signal.signal(number, signal.SIG_DFL)


def unwind(number: int, _frame: object) -> NoReturn:
    """Lets a command whose terminal is closed tell the node, as it does after Ctrl-C."""
    raise SystemExit(128 + number)


def is_terminal(stream: TextIO) -> bool:
    if sys.platform == "win32" and stream.isatty():
        # There, `isatty` is also true of NUL.
        import ctypes
        import msvcrt

        handle = ctypes.c_void_p(msvcrt.get_osfhandle(stream.fileno()))
        return bool(ctypes.windll.kernel32.GetConsoleMode(handle, ctypes.byref(ctypes.c_ulong())))
    return stream.isatty()


def is_closed_pipe(error: OSError) -> bool:
    """Windows reports that as an invalid argument."""
    is_unnamed_on_windows = os.name == "nt" and error.errno == errno.EINVAL and error.filename is None
    return isinstance(error, BrokenPipeError) or is_unnamed_on_windows


def interruptibly(work: Callable[[], Value]) -> Value:
    """On Windows, Ctrl-C does not interrupt a wait for the network, so another thread waits."""
    if os.name != "nt":
        return work()
    outcome: Future[Value] = Future()

    def run() -> None:
        try:
            outcome.set_result(work())
        except Exception as error:
            outcome.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    while not outcome.done():
        wait([outcome], timeout=0.2)
    return outcome.result()
