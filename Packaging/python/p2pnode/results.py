"""Downloads a job's outputs. A stranger's machine has chosen their names."""

from __future__ import annotations

import contextlib
import hashlib
import os
import re
from dataclasses import dataclass
from pathlib import Path

from .connection import Connection
from .errors import Refused
from .progress import Progress

RESULTS_FOLDER = "p2pnode-results"
# Separators, drives, devices, and endings that Windows would drop.
NOT_ON_WINDOWS = re.compile(r'[<>:"\\|?*\x00-\x1f]|[ .]$|^(con(in\$|out\$)?|prn|aux|nul|com.|lpt.) *(\.|$)', re.I)


@dataclass(frozen=True)
class Result:
    name: str
    size: int
    modified_ms: int

    def path_in(self, folder: Path, is_windows: bool = os.name == "nt") -> Path | None:
        """None if the name would lead out of the folder, or cannot exist here."""
        parts = self.name.split("/")
        for part in parts:
            if part in ("", ".", "..") or "\0" in part or (is_windows and NOT_ON_WINDOWS.search(part)):
                return None
        path = folder.joinpath(*parts)
        return path if path.resolve().is_relative_to(folder.resolve()) else None

    def is_at(self, path: Path) -> bool:
        if not path.is_file():
            return False
        status = path.stat()
        return status.st_size == self.size and status.st_mtime_ns // 1_000_000 == self.modified_ms


def download_results(connection: Connection, job: str) -> list[Path]:
    """Puts the outputs where `launch` would on the node's own computer. It continues an earlier download."""
    if not re.fullmatch(r"[0-9a-f]+", job):
        raise Refused(f"{job!r} is not the id of a job")
    listing = connection.call("GET", f"jobs/{job}/results")
    results = [Result(file["name"], file["bytes"], file["modified_ms"]) for file in listing]
    folder = Path.cwd() / RESULTS_FOLDER / job
    folder.mkdir(parents=True, exist_ok=True)
    (folder.parent / ".gitignore").write_text("*\n")

    download = Download(connection, job, folder, Progress("Downloading", sum(result.size for result in results)))
    paths: list[Path] = []
    impossible: list[str] = []
    for result in results:
        path = result.path_in(folder)
        if path is None or download.has_written(path):
            impossible.append(result.name)
        else:
            download.fetch(result, path)
            paths.append(path)
    download.progress.finish()
    if impossible:
        raise Refused(f"these outputs cannot have their names on this computer, and stay on the node: {impossible!r}")
    return paths


class Download:
    """The files of one job, one after another."""

    def __init__(self, connection: Connection, job: str, folder: Path, progress: Progress) -> None:
        self.progress = progress
        self._connection = connection
        self._job = job
        self._folder = folder
        self._done_bytes = 0
        self._written: dict[str, Path] = {}

    def has_written(self, path: Path) -> bool:
        """On macOS and Windows, names that differ only in case are one file."""
        similar = self._written.get(str(path).casefold())
        return similar is not None and path.exists() and path.samefile(similar)

    def fetch(self, result: Result, path: Path) -> None:
        if not result.is_at(path):
            version = hashlib.sha256(repr(result).encode()).hexdigest()[:16]
            partial = self._folder / f".{version}.part"
            self._connection.retrying(lambda: self._continue(result, partial))
            # The file system may not know a time that the machine has made up.
            with contextlib.suppress(OverflowError, OSError):
                os.utime(partial, ns=(result.modified_ms * 1_000_000,) * 2)
            path.parent.mkdir(parents=True, exist_ok=True)
            partial.replace(path)
        self._written[str(path).casefold()] = path
        self._done_bytes += result.size

    def _continue(self, result: Result, partial: Path) -> None:
        with partial.open("ab") as file:
            query = {"name": result.name, "modified_ms": result.modified_ms, "offset": file.tell()}
            with self._connection.stream("GET", f"jobs/{self._job}/result", params=query) as response:
                for chunk in response.iter_bytes():
                    file.write(chunk)
                    self.progress.show(self._done_bytes + file.tell())
        if partial.stat().st_size != result.size:
            partial.unlink()
            raise Refused(f"{result.name!r} has changed on the node; download it again")
