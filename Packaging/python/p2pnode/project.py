"""Which files of a project are sent."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from pathspec import GitIgnoreSpec

from .errors import Refused
from .login import client_folder
from .results import RESULTS_FOLDER

NEVER_SENT = {".git", ".p2pnode", client_folder().name, RESULTS_FOLDER}


@dataclass(frozen=True)
class IgnoreFile:
    """Patterns, and the folder to which they are relative."""

    folder: Path
    patterns: GitIgnoreSpec

    @classmethod
    def read(cls, path: Path, folder: Path) -> list[IgnoreFile]:
        """Empty if there is no such file."""
        if not path.is_file():
            return []
        lines = path.read_text(encoding="utf-8-sig", errors="surrogateescape").splitlines()
        return [cls(folder, GitIgnoreSpec.from_lines(lines))]


def is_ignored(path: Path, rules: list[IgnoreFile]) -> bool:
    """As in git, the innermost file that mentions the path decides."""
    for rule in reversed(rules):
        name = path.relative_to(rule.folder).as_posix() + ("/" if path.is_dir() else "")
        verdict: bool | None = rule.patterns.check_file(name).include
        if verdict is not None:
            return verdict
    return False


def inherited_rules(source: Path) -> list[IgnoreFile]:
    """What git would apply to a folder from outside it: the user's rules, and those of its repository."""
    folders = [source, *source.parents]
    root = next((folder for folder in folders if (folder / ".git").exists()), source)
    rules = IgnoreFile.read(Path.home() / ".config" / "git" / "ignore", root)
    rules += IgnoreFile.read(root / ".git" / "info" / "exclude", root)
    for folder in reversed(folders[1 : folders.index(root) + 1]):
        rules += IgnoreFile.read(folder / ".gitignore", folder)
    # A task that names an ignored folder wants its files.
    return [] if source != root and is_ignored(source, rules) else rules


def resolve_source(typed: str) -> Path:
    """The node names the sources, so they are kept within the working directory."""
    source = Path(typed).expanduser().resolve()
    if not source.exists():
        raise Refused(f"cannot upload {typed!r}: no such file or folder")
    if not source.is_relative_to(Path.cwd().resolve()):
        raise Refused(f"cannot upload {typed!r}: it is outside the current directory")
    if Path.home().resolve().is_relative_to(source):
        raise Refused(f"cannot upload {typed!r}: it includes your whole home. Use a project folder")
    if source.is_relative_to(client_folder().resolve()):
        raise Refused(f"cannot upload {typed!r}: it has your login")
    return source


def entries(source: Path) -> Iterator[Path]:
    """The source, and the files and folders in it that are sent."""
    yield source
    if not source.is_dir():
        return
    if own_rules := IgnoreFile.read(source / ".skyignore", source):
        yield from _entries_in(source, source, own_rules, reads_gitignore=False)
    else:
        yield from _entries_in(source, source, inherited_rules(source), reads_gitignore=True)


def _entries_in(folder: Path, source: Path, rules: list[IgnoreFile], reads_gitignore: bool) -> Iterator[Path]:
    if reads_gitignore:
        rules = rules + IgnoreFile.read(folder / ".gitignore", folder)
    for path in sorted(folder.iterdir()):
        if path.name in NEVER_SENT or is_ignored(path, rules):
            continue
        if path.is_file() and path.resolve().is_relative_to(source):
            yield path
        elif path.is_dir() and path.resolve() == path:
            yield path
            yield from _entries_in(path, source, rules, reads_gitignore)
        else:
            reason = "only files, folders and links to the project's own files are"
            print(f"warning: {str(path.relative_to(source))!r} is not sent; {reason}", file=sys.stderr)
