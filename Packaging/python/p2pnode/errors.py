"""The package's errors."""

from __future__ import annotations

from http import HTTPStatus
from pathlib import Path


class Refused(Exception):
    """The node or this client does not do it, and says why."""


class Disconnected(Refused):
    """The node cannot be reached, or no longer accepts the token. Other requests would fail alike."""


class VoidCursor(Refused):
    """The node has been restored or moved since it gave out this cursor."""


def refusal_for(status: int, detail: str) -> Refused:
    """The error for an answer of the node."""
    if status == HTTPStatus.UNAUTHORIZED:
        return Disconnected(detail)
    return VoidCursor(detail) if status == HTTPStatus.GONE else Refused(detail)


class IncompleteResults(Refused):
    """Some of a job's outputs are missing. The others are at `paths`."""

    def __init__(self, reason: str, paths: list[Path]) -> None:
        super().__init__(reason)
        self.paths = paths
