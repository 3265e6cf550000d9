"""Runs a command line on the node, and does for it what only this computer can."""

from __future__ import annotations

import base64
import codecs
import contextlib
import os
import shutil
import sys
import time
import uuid
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, TextIO

from .connection import Connection
from .errors import Refused
from .keys import public_key
from .project import resolve_source
from .upload import upload

# The node takes 64 KiB in a request.
LARGEST_FILE = 48_000


@dataclass
class Outcome:
    """How a command has ended, and what it wants done next."""

    status: int
    follow_up: dict[str, Any] | None


@dataclass
class RemoteCommand:
    """The node gets only the files and variables that the words name."""

    connection: Connection
    words: list[str]
    output: TextIO
    errors: TextIO
    is_interactive: bool = False
    # Texts that stand in for files of those names.
    files: Mapping[str, str] = field(default_factory=dict)
    # Forwards a host's ports at once, and returns the local ones.
    open_tunnel: Callable[[str, list[int]], list[int]] | None = None
    _follow_up: dict[str, Any] | None = None

    def run(self) -> Outcome:
        for word in self.words:
            require_unicode(word, f"the argument {word!r}")
        # With the key, a request that is repeated starts no second command.
        headers = {"Idempotency-Key": uuid.uuid4().hex}
        command: str = self.connection.call("POST", "commands", json=self._request(), headers=headers)["id"]
        try:
            return Outcome(self._follow(command), self._follow_up)
        except BaseException:
            # The node also ends a command that it no longer hears of.
            with contextlib.suppress(Exception):
                self.connection.send("DELETE", f"commands/{command}", timeout=3)
            raise

    def _request(self) -> dict[str, object]:
        request: dict[str, object] = {
            "words": self.words,
            "ssh_key": public_key(),
            "is_interactive": self.is_interactive,
            "utc_offset_minutes": time.localtime().tm_gmtoff // 60,
        }
        if self.output.isatty():
            request["columns"] = min(max(shutil.get_terminal_size().columns, 20), 1000)
        return request

    def _follow(self, command: str) -> int:
        # A character may be split between two steps.
        decoder = codecs.getincrementaldecoder("utf-8")
        streams = [("errors", self.errors, decoder("replace")), ("output", self.output, decoder("replace"))]
        answer: str | None = None
        number = 0
        while True:
            step = self.connection.call("POST", f"commands/{command}", json={"number": number, "answer": answer})
            for name, stream, text in streams:
                stream.write(text.decode(base64.b64decode(step[name])))
                stream.flush()
            if "status" in step:
                return int(step["status"])
            answer = self._answer(command, step["request"]) if "request" in step else None
            number += 1

    def _answer(self, command: str, request: dict[str, Any]) -> str | None:
        kind, names = request["kind"], request["names"]
        if kind == "line" and self.is_interactive:
            return sys.stdin.buffer.readline().decode(errors="replace") or None
        if kind == "variable" and self._is_value_of(("--env", "--secret"), names[0]):
            value = os.environ.get(names[0])
            return value and require_unicode(value, f"the variable {names[0]}")
        if kind == "file" and (names[0] in self.words[1:] or self._is_value_of(("--env-file", "--template"), names[0])):
            return self.files[names[0]] if names[0] in self.files else read_text(Path(names[0]))
        if kind == "upload" and self.words[0] == "launch":
            sources = [resolve_source(name) for name in names]
            upload(self.connection, command, sources, request["room"])
            return "\0".join(source.as_posix() for source in sources).encode(errors="replace").decode()
        if kind == "tunnel" and self.open_tunnel:
            local_ports = self.open_tunnel(names[0], [int(port) for port in request["ports"]])
            return ",".join(map(str, local_ports))
        if kind in ("shell", "download"):
            self._follow_up = request
            return None
        raise Refused(f"the node asks for something that this command does not allow: {kind!r} {names!r}")

    def _is_value_of(self, options: tuple[str, ...], value: str) -> bool:
        pairs = list(zip(self.words, self.words[1:]))
        return any((option, value) in pairs or f"{option}={value}" in self.words for option in options)


def require_unicode(text: str, subject: str) -> str:
    try:
        text.encode()
    except UnicodeEncodeError:
        raise Refused(f"{subject} is not UTF-8 text") from None
    return text


def read_text(path: Path) -> str:
    if not path.exists():
        raise Refused(f"cannot read {path}: no such file")
    with path.open("rb") as file:
        content = file.read(LARGEST_FILE + 1)
    if len(content) > LARGEST_FILE:
        raise Refused(f"{path} has more than {LARGEST_FILE} bytes; put long scripts into files of the project")
    # PowerShell's `>` writes UTF-16.
    is_utf16 = content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    try:
        return content.decode("utf-16" if is_utf16 else "utf-8-sig")
    except UnicodeDecodeError as error:
        raise Refused(f"{path} is not UTF-8 text") from error
