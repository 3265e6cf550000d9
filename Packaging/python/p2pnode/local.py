"""Jobs through a node on this machine, with the tools of `p2pnode mcp`. This needs only the standard library."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path
from typing import Any

from .errors import Refused

Document = dict[str, Any]


class LocalNode:
    """Without a token or a directory, the program reads P2PNODE_TOKEN and P2PNODE_DATA."""

    def __init__(self, token: str | None, data: str | os.PathLike[str] | None, program: str) -> None:
        self._command = [program, "mcp"] + (["--data", os.path.expanduser(data)] if data else [])
        self._variables = {"P2PNODE_TOKEN": token} if token else {}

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
        request = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}
        environment = os.environ | self._variables
        done = subprocess.run(
            self._command, input=json.dumps(request), env=environment, capture_output=True, encoding="utf-8"
        )
        if done.returncode:
            raise Refused(done.stderr.strip())
        result = json.loads(done.stdout)["result"]
        text: str = result["content"][0]["text"]
        if result.get("isError"):
            raise Refused(text)
        return text
