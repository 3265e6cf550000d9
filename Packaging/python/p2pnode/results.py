"""Downloads a job's outputs, or the files that were saved from a rental."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import os
import re
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .connection import Connection
from .errors import Disconnected, IncompleteResults, Refused
from .names import FileSystem, local_paths
from .progress import Progress

RESULTS_FOLDER = "p2pnode-results"
# Without a prefix, Windows opens no folder with a longer path.
LONGEST_PLAIN_PATH = 240
MOST_LISTED = 10
# A rental's folder is named by so many digits of its id.
FOLDER_DIGITS = 8


@dataclass(frozen=True)
class Result:
    name: str
    size: int
    modified_ms: int
    id: str

    @property
    def original(self) -> bytes:
        """Its path on the node."""
        return base64.urlsafe_b64decode(self.id + "==")

    @property
    def query(self) -> dict[str, Any]:
        return {"file": self.id}

    def is_at(self, path: Path) -> bool:
        if not path.is_file():
            return False
        status = path.stat()
        return status.st_size == self.size and status.st_mtime_ns // 1_000_000 == self.modified_ms


def results_folder(job: str) -> Path:
    """Where `launch` would put the outputs on the node's own computer."""
    if not re.fullmatch(r"[0-9a-f]+", job):
        raise Refused(f"{job!r} is not the id of a job")
    return Path.cwd() / RESULTS_FOLDER / job


def openable(path: Path) -> Path:
    text = str(path)
    if os.name != "nt" or len(text) <= LONGEST_PLAIN_PATH:
        return path
    return Path("\\\\?\\UNC" + text[1:] if text.startswith("\\\\") else "\\\\?\\" + text)


def listed(lines: list[str]) -> str:
    rest = [f"and {len(lines) - MOST_LISTED} more"] if len(lines) > MOST_LISTED else []
    return "".join(f"\n  {line}" for line in lines[:MOST_LISTED] + rest)


def download_results(
    connection: Connection, name: str, system: FileSystem | None = None, source: str = "jobs"
) -> list[Path]:
    """Continues an earlier download. A file that fails holds back no other."""
    folder = results_folder(name[:FOLDER_DIGITS] if source == "rentals" else name)
    route = f"{source}/{name}"
    listing = connection.call("GET", f"{route}/results")
    results = [Result(file["name"], file["bytes"], file["modified_ms"], file["id"]) for file in listing]
    folder.mkdir(parents=True, exist_ok=True)
    (folder.parent / ".gitignore").write_text("*\n")
    system = system or FileSystem(os.name == "nt", ignores_case=(folder.parent / ".GITIGNORE").exists())
    names = local_paths((result.original for result in results), system)

    download = Download(connection, route, folder, Progress("Downloading", sum(result.size for result in results)))
    paths: list[Path] = []
    renamed: list[str] = []
    failed: list[str] = []
    for result in results:
        parts = names[result.original]
        try:
            paths.append(download.fetch(result, parts))
        except Disconnected:
            raise
        except (Refused, OSError, UnicodeError) as error:
            failed.append(f"{result.name!r}: {error}")
            continue
        if "/".join(parts).encode() != result.original:
            renamed.append(f"{result.original.decode(errors='backslashreplace')!r} is {'/'.join(parts)!r}")
    download.progress.finish()
    if renamed:
        print(f"These outputs have other names on this computer:{listed(renamed)}", file=sys.stderr)
    if failed:
        raise IncompleteResults(f"these outputs were not downloaded, and stay on the node:{listed(failed)}", paths)
    return paths


class Download:
    """The files of one job or rental, one after another."""

    def __init__(self, connection: Connection, route: str, folder: Path, progress: Progress) -> None:
        self.progress = progress
        self._connection = connection
        self._route = route
        self._folder = folder
        self._done_bytes = 0

    def fetch(self, result: Result, parts: tuple[str, ...]) -> Path:
        if any(openable(self._folder.joinpath(*parts[:count])).is_symlink() for count in range(1, len(parts) + 1)):
            raise Refused("a link is in its place")
        path = openable(self._folder.joinpath(*parts))
        if not result.is_at(path):
            version = hashlib.sha256(ascii(result).encode()).hexdigest()[:16]
            partial = self._folder / f".{version}.part"
            path.parent.mkdir(parents=True, exist_ok=True)
            self._connection.retrying(lambda: self._continue(result, partial))
            # The file system may not know a time that the machine has made up.
            with contextlib.suppress(OverflowError, OSError):
                os.utime(partial, ns=(result.modified_ms * 1_000_000,) * 2)
            partial.replace(path)
        self._done_bytes += result.size
        return path

    def _continue(self, result: Result, partial: Path) -> None:
        offset = partial.stat().st_size if partial.exists() else 0
        query = result.query | {"modified_ms": result.modified_ms, "offset": offset}
        with self._connection.stream("GET", f"{self._route}/result", params=query) as response:
            with partial.open("ab") as file:
                for chunk in response.iter_bytes():
                    file.write(chunk)
                    self.progress.show(self._done_bytes + file.tell())
        if partial.stat().st_size != result.size:
            partial.unlink()
            raise Refused("it has changed on the node; download it again")
