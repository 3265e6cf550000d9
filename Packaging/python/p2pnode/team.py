"""The library's calls through a team's node."""

from __future__ import annotations

import io
import subprocess
import time
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from . import ssh
from .commands import RemoteCommand
from .connection import Connection
from .errors import Refused
from .local import Document
from .login import Login
from .results import download_results, results_folder
from .states import ENDED_JOB_STATES
from .words import document_of, option_words

TASK_FILE = "task.yaml"


def with_local_results(job: Document) -> Document:
    """The node names a folder of its own, which is of no use here."""
    return job | {"results": str(results_folder(job["id"]))}


class TeamNode:
    def __init__(self, login: Login) -> None:
        self.connection = Connection(login)

    def run(self, name: str, words: list[str], files: Mapping[str, str] | None = None) -> Any:
        """The JSON document of a command."""
        output, errors = io.StringIO(), io.StringIO()
        outcome = RemoteCommand(self.connection, [name, "--json", *words], output, errors, files=files or {}).run()
        return document_of(outcome.status, output.getvalue(), errors.getvalue())

    def get(self, path: str) -> Any:
        return self.connection.call("GET", path)

    def send(self, method: str, path: str, body: Document | None, key: str | None) -> Any:
        return self.connection.call(method, path, json=body, headers={"Idempotency-Key": key} if key else {})

    def text(self, path: str) -> str:
        return self.connection.retrying(lambda: self.connection.send("GET", path)).decode(errors="replace")

    def run_ssh(self, program: str, words: list[str]) -> subprocess.CompletedProcess[bytes]:
        return ssh.run(self.connection.login, program, words, captures=True)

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
            found = [listed for listed in jobs if job and listed["id"].startswith(job.lower())]
            if len(found) != 1:
                raise Refused(f"{job!r} is the beginning of several jobs' ids" if found else f"there is no job {job!r}")
            status = with_local_results(found[0])
            if status["state"] in ENDED_JOB_STATES or time.monotonic() >= deadline:
                return status
            time.sleep(1)

    def logs(self, job: str) -> str:
        return self.text(f"jobs/{job}/log")

    def results(self, job: str) -> list[Path]:
        return download_results(self.connection, job)

    def stop(self, job: str) -> Document:
        return with_local_results(self.run("job", [job, "stop"]))
