"""The library's calls to a node on this machine. This needs only the standard library."""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import socket
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from .errors import Disconnected, Refused, refusal_for
from .words import document_of, reason_in, word

Document = dict[str, Any]


class LocalNode:
    """Without a token or a directory, the program reads P2PNODE_TOKEN and P2PNODE_DATA."""

    def __init__(self, token: str | None, data: str | os.PathLike[str] | None, program: str) -> None:
        self._program = program
        self._directory = Path(data or os.environ.get("P2PNODE_DATA") or "~/.p2pnode").expanduser().absolute()
        self._token = os.environ.get("P2PNODE_TOKEN") if token is None else token

    def run(self, name: str, words: list[str]) -> Any:
        """The JSON document of a command."""
        done = self._run([name, "--json", *words], self._token)
        return document_of(done.returncode, done.stdout, done.stderr)

    def get(self, path: str) -> Any:
        return self.send("GET", path, None, key=None)

    def send(self, method: str, path: str, body: Document | None, key: str | None) -> Any:
        """The node's JSON answer. `key` is an idempotency key."""
        return json.loads(self._request(method, path, body, key))

    def text(self, path: str) -> str:
        return self._request("GET", path, None, None)

    def _request(self, method: str, path: str, body: Document | None, key: str | None) -> str:
        headers = {"Content-Type": "application/json"} | ({"Idempotency-Key": key} if key else {})
        # The node refuses an empty token, which must not pass for the owner.
        if self._token is not None:
            headers["Authorization"] = f"Bearer {self._token.strip()}"
        with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
            connection.sock = socket.socket(socket.AF_UNIX)
            try:
                connection.sock.connect(str(self._directory / "node.sock"))
                connection.request(method, f"/v1/{path}", None if body is None else json.dumps(body).encode(), headers)
                response = connection.getresponse()
                answer = response.read().decode(errors="replace")
            except (OSError, http.client.HTTPException) as error:
                raise Disconnected(f"the node in {self._directory} does not answer: {error}") from error
        if response.status >= http.HTTPStatus.BAD_REQUEST:
            raise refusal_for(response.status, reason_in(answer, response.reason))
        return answer

    def run_ssh(self, program: str, words: list[str]) -> subprocess.CompletedProcess[bytes]:
        # The hosts are the same for everybody. The connection is then made under the token.
        hosts = self._run(["ssh-config", "--print"], token=None)
        if hosts.returncode:
            raise Refused(hosts.stderr.strip())
        with tempfile.NamedTemporaryFile("w") as file:
            print(hosts.stdout, file=file, flush=True)
            line = [program, "-F", file.name, *words]
            return subprocess.run(
                line,
                env=self._environment(self._token),
                stdin=subprocess.DEVNULL,
                capture_output=True,
            )

    def _environment(self, token: str | None) -> dict[str, str]:
        inherited = {name: value for name, value in os.environ.items() if name != "P2PNODE_TOKEN"}
        return inherited | {"P2PNODE_DATA": str(self._directory)} | ({} if token is None else {"P2PNODE_TOKEN": token})

    def _run(self, words: list[str], token: str | None, text: str = "") -> subprocess.CompletedProcess[str]:
        line = [self._program, *words]
        return subprocess.run(line, input=text, env=self._environment(token), capture_output=True, encoding="utf-8")

    def quote(self, command: str | None, arguments: Document) -> Document:
        return self._document("quote", command=command, **arguments)

    def launch(self, command: str | None, arguments: Document) -> Document:
        return self._document("launch", command=command, **arguments)

    def status(self, job: str, wait_seconds: int) -> Document:
        return self._document("status", job=job, wait_seconds=wait_seconds)

    def logs(self, job: str) -> str:
        return self._call("logs", job=job)

    def results(self, job: str) -> list[Path]:
        folder = Path(self.status(job, 0)["results"])
        return [folder / name for name in json.loads(self._call("results", job=job))]

    def stop(self, job: str) -> Document:
        return self._document("stop", job=job)

    def _document(self, tool: str, **arguments: object) -> Document:
        document: Document = json.loads(self._call(tool, **arguments))
        return document

    def _call(self, tool: str, **arguments: object) -> str:
        """Jobs go through the tools of `p2pnode mcp`, which keep a task to the current directory."""
        request = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}
        done = self._run(["mcp"], self._token, json.dumps(request, default=word))
        if done.returncode:
            raise Refused(done.stderr.strip())
        result = json.loads(done.stdout)["result"]
        text: str = result["content"][0]["text"]
        if result.get("isError"):
            raise Refused(text)
        return text
