"""The package's errors."""

from __future__ import annotations

from pathlib import Path


class Refused(Exception):
    """The node or this client does not do it, and says why."""


class Disconnected(Refused):
    """The node cannot be reached, or no longer accepts the token. Other requests would fail alike."""


class IncompleteResults(Refused):
    """Some of a job's outputs are missing. The others are at `paths`."""

    def __init__(self, reason: str, paths: list[Path]) -> None:
        super().__init__(reason)
        self.paths = paths
