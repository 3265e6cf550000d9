"""The progress of a transfer."""

from __future__ import annotations

import sys
import time


class Progress:
    """One line that a terminal or a notebook keeps up to date, and an occasional line in a log."""

    def __init__(self, verb: str, total_bytes: int) -> None:
        self._verb = verb
        self._total_bytes = total_bytes
        self._is_live = sys.stderr.isatty() or "ipykernel" in sys.modules
        self._shown_at = time.monotonic()
        self._was_shown = False

    def show(self, done_bytes: int) -> None:
        if time.monotonic() - self._shown_at >= (0.2 if self._is_live else 10):
            self._write(min(done_bytes, self._total_bytes), end="\r" if self._is_live else "\n")

    def finish(self) -> None:
        if self._was_shown:
            self._write(self._total_bytes, end="\n")

    def _write(self, done_bytes: int, end: str) -> None:
        self._shown_at = time.monotonic()
        self._was_shown = True
        line = f"{self._verb}: {done_bytes / 1e6:,.0f} of {self._total_bytes / 1e6:,.0f} MB"
        print(line, end=end, file=sys.stderr, flush=True)
