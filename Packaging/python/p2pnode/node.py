"""The library. Documents are those of the node's HTTP API."""

from __future__ import annotations

import os
import subprocess
from datetime import timedelta
from pathlib import Path

from . import native, ssh
from .errors import IncompleteResults, Refused
from .local import Document, LocalNode
from .login import LINK_VARIABLE, Login
from .states import ENDED_JOB_STATES, ENDED_LEASE_STATES
from .trading import Trading
from .words import Command, option_words, shell_line, word


def with_task_text(arguments: Document) -> Document:
    """A task is given as YAML, or as the path of a file."""
    task = arguments.get("task")
    is_name = isinstance(task, str) and "\n" not in task and ": " not in task and task.endswith((".yaml", ".yml"))
    if task is None or not (is_name or isinstance(task, os.PathLike)):
        return arguments
    try:
        return arguments | {"task": Path(task).read_text(encoding="utf-8-sig")}
    except (OSError, UnicodeError) as error:
        raise Refused(f"cannot read the task {task}: {error}") from error


class Node(Trading):
    """Your team's node, or one on this machine.

    Given a link, it uses the node that the link names. Given a token or a directory, it uses the node in `data`.
    Otherwise the first of these counts: P2PNODE_LINK; P2PNODE_TOKEN with P2PNODE_DATA; `p2pnode login`.
    """

    def __init__(
        self,
        token: str | None = None,
        data: str | os.PathLike[str] | None = None,
        program: str | None = None,
        *,
        allow_unencrypted: bool = False,
    ) -> None:
        if not isinstance(token, (str, type(None))):
            raise Refused("the first argument of Node is a link or a token, as text")
        login = None
        if token and "://" in token:
            login = Login.from_link(token, allow_unencrypted)
        elif not (token or data) and (LINK_VARIABLE in os.environ or "P2PNODE_TOKEN" not in os.environ):
            login = Login.find(allow_unencrypted)
        if login is None:
            self._backend = LocalNode(token, data, program or str(native.find_program() or "p2pnode"))
        else:
            # A node on this machine needs none of the libraries that this imports.
            from . import team

            self._backend = team.TeamNode(login)

    def quote(self, command: Command | None = None, **arguments: object) -> Document:
        """What a task would cost, from whom, and when. Buys nothing.

        `machine` and `terms` are from the provider's profile, and are missing when they are unknown.
        """
        return self._backend.quote(shell_line(command), with_task_text(arguments))

    def launch(self, command: Command | None = None, **arguments: object) -> Job:
        """Starts a task in a copy of the current directory. The job continues when this program ends.

        The arguments are those of the MCP tool, such as task, gpus, gpu_class, duration, at_most, image, outputs and
        `env={"RATE": 0.1}`.
        """
        return Job(self, self._backend.launch(shell_line(command), with_task_text(arguments))["id"])

    def rent(self, gpu: str | int | None = None, command: Command | None = None, **options: object) -> Lease:
        """Buys the best machine, with the options of `p2pnode rent`, such as `duration="2h"` and `max_price=0.5`."""
        words = ["--yes", *option_words(options), *([word(gpu)] if gpu else [])]
        if line := shell_line(command):
            words += ["--", line]
        return Lease(self, self._backend.run("rent", words)["id"])

    def leases(self) -> list[Lease]:
        """The token's machines that have not ended, each once however often it was extended."""
        rentals = self._backend.get("rentals")
        return [Lease(self, rental["id"]) for rental in rentals if rental["state"] not in ENDED_LEASE_STATES]

    def job(self, id: str) -> Job:
        """A job that the token has launched earlier."""
        return Job(self, self._backend.status(id, 0)["id"])

    def jobs(self) -> list[Job]:
        """The token's jobs, newest first."""
        return [Job(self, job["id"]) for job in self._backend.get("jobs")["jobs"]]


class Job:
    """A task that was launched under the node's token."""

    def __init__(self, node: Node, id: str) -> None:
        self.node = node
        self.id = id

    def __repr__(self) -> str:
        return f"Job({self.id!r})"

    def status(self, wait_seconds: int = 0) -> Document:
        """Its state, what it has spent, and its exit status."""
        return self.node._backend.status(self.id, wait_seconds)

    def wait(self) -> Document:
        """Its status once it is over."""
        while (status := self.status(50))["state"] not in ENDED_JOB_STATES:
            pass
        return status

    def logs(self) -> str:
        """The end of what it has printed."""
        return self.node._backend.logs(self.id)

    def results(self) -> list[Path]:
        """The paths of its outputs on this computer. From a team's node, they are downloaded first.

        If some are missing, it raises `IncompleteResults`, which has the paths of the others.
        """
        paths = self.node._backend.results(self.id)
        if reason := self.status().get("missing_outputs"):
            raise IncompleteResults(f"the outputs of job {self.id} are incomplete: {reason}", paths)
        return paths

    def stop(self) -> Document:
        """Fetches its outputs and ends it."""
        return self.node._backend.stop(self.id)


class Lease:
    """A machine that was rented under the node's token. Its commands and copies wait until it is ready."""

    def __init__(self, node: Node, id: str) -> None:
        self.node = node
        self.id = id
        self._backend = node._backend
        self._host = ssh.checked_host(ssh.HOST_PREFIX + id)

    def __repr__(self) -> str:
        return f"Lease({self.id[:8]!r})"

    def status(self) -> Document:
        """The lease that has the machine now. After an extension has begun, that is the extension."""
        document: Document = self._backend.get(f"rentals/{self.id}")
        current: Document = document.get("current", document)
        return current

    def rental(self) -> Document:
        """The machine with all of its extensions: its `end_ms`, its `cost_micros` and its `conditions`."""
        document: Document = self._backend.get(f"rentals/{self.id}")
        return document

    def log(self) -> str:
        """The end of what its start command has printed."""
        return self._backend.text(f"leases/{self.status()['id']}/log")

    def run(self, command: Command) -> subprocess.CompletedProcess[bytes]:
        """Runs a command, and returns its exit status and its output."""
        return self._backend.run_ssh("ssh", [self._host, "--", shell_line(command) or ":"])

    def upload(self, source: str | os.PathLike[str], target: str = "/workspace") -> None:
        """Copies a file or a folder to the machine."""
        self._copy(os.path.abspath(source), f"{self._host}:{target}")

    def download(self, source: str, target: str | os.PathLike[str] = ".") -> None:
        """Copies a file or a folder from the machine."""
        self._copy(f"{self._host}:{source}", os.path.abspath(target))

    def extend(self, duration: str | timedelta) -> None:
        """Buys more time, such as "1h"."""
        self._backend.run("extend", [self.id, "by", word(duration)])

    def end(self) -> None:
        """Ends it and its extensions. Everything on the machine stops."""
        self._backend.run("end", [self.id])

    def _copy(self, source: str, target: str) -> None:
        done = self._backend.run_ssh("scp", ["-r", source, target])
        if done.returncode != 0:
            raise Refused(done.stderr.decode(errors="replace").strip())
