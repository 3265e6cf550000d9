"""Gives a job's outputs names that this computer can store. A stranger's machine has chosen theirs."""

from __future__ import annotations

import hashlib
import re
import unicodedata
from collections.abc import Iterable
from dataclasses import dataclass

# Separators, drives, and endings that Windows would drop.
NOT_ON_WINDOWS = re.compile(r'[<>:"\\|?*\x00-\x1f]|[ .]$')
DEVICE_ON_WINDOWS = re.compile(r"(con(in\$|out\$)?|prn|aux|nul|(com|lpt)[0-9\u00b9\u00b2\u00b3]) *(\.|$)", re.I)
LONGEST_NAME_BYTES = 255
LONGEST_EXTENSION = 16


@dataclass(frozen=True)
class FileSystem:
    """The rules for names in the folder that gets the outputs."""

    is_windows: bool
    ignores_case: bool

    def legal_name(self, original: bytes) -> str:
        # macOS and Windows have no names that are not Unicode.
        text = original.decode(errors="surrogateescape")
        name = re.sub("[\udc80-\udcff]", lambda found: f"%{ord(found[0]) - 0xDC00:02X}", text).replace("\0", "_")
        if name in ("", ".", ".."):
            return "_" + name.replace(".", "_")
        if self.is_windows:
            name = NOT_ON_WINDOWS.sub("_", name)
            name = "_" + name if DEVICE_ON_WINDOWS.match(name) else name
        return name if len(name.encode()) <= LONGEST_NAME_BYTES else marked(name, original)

    def identity(self, name: str) -> str:
        """Names with the same identity are one file."""
        return unicodedata.normalize("NFD", name.upper().casefold()) if self.ignores_case else name


def marked(name: str, seed: bytes) -> str:
    """The name with a few digits before its extension, shortened to fit."""
    stem, dot, extension = name.rpartition(".")
    if not stem or len(extension) > LONGEST_EXTENSION:
        stem, dot, extension = name, "", ""
    ending = f"-{hashlib.sha256(seed).hexdigest()[:6]}{dot}{extension}"
    return stem.encode()[: LONGEST_NAME_BYTES - len(ending.encode())].decode(errors="ignore") + ending


def local_paths(originals: Iterable[bytes], system: FileSystem) -> dict[bytes, tuple[str, ...]]:
    """A different relative path for each file. A name changes only if it is illegal here, or taken."""
    files = {original: tuple(original.split(b"/")) for original in originals}
    entries = {parts[:length] for parts in files.values() for length in range(1, len(parts) + 1)}

    def order(entry: tuple[bytes, ...]) -> tuple[int, bool, tuple[bytes, ...]]:
        """Folders come before their contents, and a name that is legal as it is before one that has become it."""
        return len(entry), system.legal_name(entry[-1]).encode() != entry[-1], entry

    paths: dict[tuple[bytes, ...], tuple[str, ...]] = {(): ()}
    taken: set[tuple[tuple[str, ...], str]] = set()
    for entry in sorted(entries, key=order):
        folder = paths[entry[:-1]]
        name = system.legal_name(entry[-1])
        while (folder, system.identity(name)) in taken:
            name = marked(name, entry[-1] + name.encode())
        taken.add((folder, system.identity(name)))
        paths[entry] = (*folder, name)
    return {original: paths[parts] for original, parts in files.items()}
