"""Sends a task's sources to the node as a tar archive, in pieces that can be repeated."""

from __future__ import annotations

import codecs
import io
import os
import tarfile
import time
from collections import Counter
from pathlib import Path
from typing import Any

from . import project
from .connection import Connection
from .errors import Refused
from .progress import Progress

SMALLEST_PIECE = 64 << 10
FIRST_PIECE = 1 << 20
# The node takes no more at once, and waits 20 seconds for it.
LARGEST_PIECE = 16 << 20
QUICK_SECONDS = 3
# What each file and folder takes beyond its size, on the node's disk and in the archive.
BLOCK_BYTES = 4096
HEADER_BYTES = 1536
# Sending less than this would not help for long.
SMALL_UPLOAD_BYTES = 1_000_000


class PieceWriter(io.BufferedIOBase):
    """A file whose bytes go to the node. The pieces grow and shrink with the speed of the line."""

    def __init__(self, connection: Connection, path: str, progress: Progress) -> None:
        self._connection = connection
        self._path = path
        self._progress = progress
        self._unsent = bytearray()
        self._sent_bytes = 0
        self._piece_bytes = FIRST_PIECE

    def tell(self) -> int:
        return self._sent_bytes + len(self._unsent)

    def write(self, content: bytes) -> int:  # type: ignore[override]
        self._unsent += content
        while len(self._unsent) >= self._piece_bytes:
            self._connection.retrying(self._send_piece)
        return len(content)

    def finish(self) -> None:
        while self._unsent:
            self._connection.retrying(self._send_piece)
        self._progress.finish()

    def _send_piece(self) -> None:
        size = self._piece_bytes
        piece = bytes(self._unsent[:size])
        # This stays if the attempt fails or is slow.
        self._piece_bytes = max(SMALLEST_PIECE, size // 2)
        start = time.monotonic()
        headers = {"Content-Type": "application/octet-stream"}
        self._connection.send("PUT", self._path, params={"offset": self._sent_bytes}, content=piece, headers=headers)
        if time.monotonic() - start < QUICK_SECONDS:
            self._piece_bytes = min(LARGEST_PIECE, size * 2)
        del self._unsent[: len(piece)]
        self._sent_bytes += len(piece)
        self._progress.show(self._sent_bytes)


def upload(connection: Connection, command: str, sources: list[Path], room: dict[str, Any]) -> None:
    members: dict[str, Path] = {}
    bytes_by_entry: Counter[str] = Counter()
    files_by_entry: Counter[str] = Counter()
    for index, source in enumerate(sources):
        for path in project.entries(source, named=sources):
            relative = path.relative_to(source)
            members[(str(index) / relative).as_posix()] = path
            entry = relative.parts[0] if relative.parts else source.name
            bytes_by_entry[entry] += path.stat().st_size if path.is_file() else 0
            files_by_entry[entry] += 1
    check_room(bytes_by_entry, files_by_entry, room)
    total_bytes = sum(bytes_by_entry.values()) + HEADER_BYTES * len(members)
    writer = PieceWriter(connection, f"commands/{command}/upload", Progress("Uploading", total_bytes))
    with tarfile.TarFile(fileobj=writer, mode="w", copybufsize=FIRST_PIECE) as archive:
        for name, path in members.items():
            add_member(archive, name, path)
    writer.finish()


def check_room(bytes_by_entry: Counter[str], files_by_entry: Counter[str], room: dict[str, Any]) -> None:
    remedy = "To send less, list folders in .skyignore"
    count = sum(files_by_entry.values())
    if count > room["files"]:
        largest = ", ".join(f"{name!r} ({files:,})" for name, files in files_by_entry.most_common(3))
        raise Refused(
            f"the upload has {count:,} files and folders, most of them in {largest}; "
            f"allowed: {room['files']:,}. {remedy}"
        )
    stored = Counter({name: size + BLOCK_BYTES * files_by_entry[name] for name, size in bytes_by_entry.items()})
    total = sum(stored.values())
    if room["bytes"] < total < SMALL_UPLOAD_BYTES:
        raise Refused(f"there is no room for the upload. {room['advice']}")
    if total > room["bytes"]:
        largest = ", ".join(f"{name!r} ({size / 1e6:,.0f} MB)" for name, size in stored.most_common(3))
        raise Refused(f"the upload has {total / 1e6:,.0f} MB, most of it in {largest}. {remedy}. {room['advice']}")


def add_member(archive: tarfile.TarFile, name: str, path: Path) -> None:
    status = path.stat()
    member = tarfile.TarInfo(name)
    member.mtime = status.st_mtime
    member.mode = 0o755
    if path.is_dir():
        member.type = tarfile.DIRTYPE
        archive.addfile(member)
        return
    with path.open("rb") as file:
        # Windows has no bit for that.
        is_program = (
            file.peek(5).removeprefix(codecs.BOM_UTF8).startswith(b"#!")
            if os.name == "nt"
            else status.st_mode & 0o100
        )
        member.mode = 0o755 if is_program else 0o644
        member.size = status.st_size
        archive.addfile(member, file)
