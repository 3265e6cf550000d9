"""Which files of a project are sent."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

from pathspec import GitIgnoreSpec

from .errors import Refused
from .login import client_folder
from .results import RESULTS_FOLDER
from .secret_files import is_secret

NEVER_SENT = {".git", ".p2pnode", client_folder().name, RESULTS_FOLDER}


@dataclass(frozen=True)
class IgnoreFile:
    """Patterns, and the folder to which they are relative."""

    folder: Path
    patterns: GitIgnoreSpec
    ignores_case: bool

    @classmethod
    def read(cls, path: Path, folder: Path) -> list[IgnoreFile]:
        """Empty if there is no such file."""
        if not path.is_file():
            return []
        content = path.read_bytes()
        # PowerShell's `>` writes UTF-16.
        text = content.decode("utf-16" if content[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig", "surrogateescape")
        ignores_case = git_ignores_case(folder)
        try:
            patterns = GitIgnoreSpec.from_lines((text.lower() if ignores_case else text).splitlines())
        except (ValueError, re.error) as error:
            raise Refused(f"{path} has a pattern that cannot be read: {error}") from error
        return [cls(folder, patterns, ignores_case)]


def git_ignores_case(folder: Path) -> bool:
    """The setting `core.ignorecase`, which git turns on where the file system needs it."""
    for parent in [folder, *folder.parents]:
        if (configuration := parent / ".git" / "config").is_file():
            return re.search(rb"(?im)^\s*ignorecase\s*=\s*true", configuration.read_bytes()) is not None
    return sys.platform in ("win32", "darwin")


def is_ignored(path: Path, rules: list[IgnoreFile]) -> bool:
    """As in git, the innermost file that mentions the path decides."""
    for rule in reversed(rules):
        name = path.relative_to(rule.folder).as_posix() + ("/" if path.is_dir() else "")
        verdict: bool | None = rule.patterns.check_file(name.lower() if rule.ignores_case else name).include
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


def entries(source: Path, named: Collection[Path] = ()) -> Iterator[Path]:
    """The source, and the files and folders in it that are sent. `named` has all sources of the task."""
    yield source
    if not source.is_dir():
        return
    own_rules = IgnoreFile.read(source / ".skyignore", source)
    yield from _entries_in(source, source, inherited_rules(source), own_rules, named)


def _entries_in(
    folder: Path, source: Path, git_rules: list[IgnoreFile], own_rules: list[IgnoreFile], named: Collection[Path]
) -> Iterator[Path]:
    git_rules = git_rules + IgnoreFile.read(folder / ".gitignore", folder)
    # Where the two files differ, `.skyignore` decides.
    rules = git_rules + own_rules
    for path in sorted(folder.iterdir()):
        # Colab keeps the login of Google Cloud in its working directory.
        if path.name in NEVER_SENT or str(path) == os.environ.get("CLOUDSDK_CONFIG") or is_ignored(path, rules):
            continue
        if path.is_dir() and not path.is_symlink() and path.stat().st_dev != source.stat().st_dev:
            if path not in named:
                warn(path, source, "it is another file system. To send it, name it in the task's file_mounts")
        elif path.is_file() and is_sent_target(path, source):
            # A link is sent as a copy of its target.
            if not any(is_secret(name, source) for name in {path, path.resolve()}):
                yield path
            elif path not in named:
                warn(path, source, "it is a secret. To send it, name it in the task's file_mounts")
        elif path.is_dir() and path.resolve() == path:
            yield path
            yield from _entries_in(path, source, git_rules, own_rules, named)
        else:
            warn(path, source, "only files, folders and links to the project's own files are")


def is_sent_target(path: Path, source: Path) -> bool:
    """A link must not lead out of the project, or into a file system that is mounted in it."""
    target = path.resolve()
    return target.is_relative_to(source) and target.parent.stat().st_dev == source.stat().st_dev


def warn(path: Path, source: Path, reason: str) -> None:
    print(f"warning: {str(path.relative_to(source))!r} is not sent; {reason}", file=sys.stderr)
