"""The library's calls through a team's node."""

from __future__ import annotations

import io
import json
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .commands import RemoteCommand
from .connection import Connection
from .errors import Refused
from .local import Document
from .login import Login
from .results import download_results
from .states import ENDED_JOB_STATES

# The arguments whose options have other names.
OPTION_NAMES = {"gpu_class": "class", "duration": "for"}
TASK_FILE = "task.yaml"


def option_words(arguments: Mapping[str, object]) -> list[str]:
    """Keyword arguments as the options of a command. A list or a dictionary repeats its option."""
    words = []
    for name, value in arguments.items():
        option = "--" + OPTION_NAMES.get(name, name.replace("_", "-"))
        if value is True:
            words.append(option)
        elif isinstance(value, Mapping):
            words += [f"{option}={key}={item}" for key, item in value.items()]
        elif isinstance(value, (list, tuple)):
            words += [f"{option}={item}" for item in value]
        elif value is not None and value is not False:
            words.append(f"{option}={value}")
    return words


class TeamNode:
    def __init__(self, login: Login) -> None:
        self.connection = Connection(login)

    def run(self, name: str, words: list[str], files: Mapping[str, str] | None = None) -> Any:
        """The JSON document of a command."""
        output, errors = io.StringIO(), io.StringIO()
        outcome = RemoteCommand(self.connection, [name, "--json", *words], output, errors, files=files or {}).run()
        if outcome.status != 0:
            raise Refused(self._reason(output.getvalue(), errors.getvalue()))
        return json.loads(output.getvalue())

    @staticmethod
    def _reason(output: str, errors: str) -> str:
        try:
            return str(json.loads(output)["detail"])
        except (ValueError, KeyError, TypeError):
            return errors.strip() or output.strip()

    def quote(self, command: str | None, arguments: Document) -> Document:
        return self._launch(["--dry-run"], command, arguments)

    def launch(self, command: str | None, arguments: Document) -> Document:
        return self._launch(["--yes", "--detach"], command, arguments)

    def _launch(self, flags: list[str], command: str | None, arguments: Document) -> Document:
        options = {name: value for name, value in arguments.items() if name != "task"}
        files = {TASK_FILE: arguments["task"]} if arguments.get("task") else {}
        words = [*flags, *option_words(options), *files, *(["--", command] if command else [])]
        document: Document = self.run("launch", words, files)
        return document

    def status(self, job: str, wait_seconds: int) -> Document:
        deadline = time.monotonic() + wait_seconds
        while True:
            jobs: list[Document] = self.connection.call("GET", "jobs")["jobs"]
            status = next((listed for listed in jobs if listed["id"] == job), None)
            if status is None:
                raise Refused(f"there is no job {job!r}")
            if status["state"] in ENDED_JOB_STATES or time.monotonic() >= deadline:
                return status
            time.sleep(1)

    def logs(self, job: str) -> str:
        return self.connection.retrying(lambda: self.connection.send("GET", f"jobs/{job}/log")).decode()

    def results(self, job: str) -> list[Path]:
        return download_results(self.connection, job)

    def stop(self, job: str) -> Document:
        document: Document = self.run("job", [job, "stop"])
        return document
