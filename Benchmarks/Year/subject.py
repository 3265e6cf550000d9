"""A running node, and what is timed on it."""

import http.client
import json
import os
import socket
import struct
import subprocess
import time
from collections.abc import Callable, Collection
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
GPU_CLASS = "h100-sxm-80g"
PATIENCE_SECONDS = 120
# A node counts as idle when it uses less than this part of a core, for so long.
IDLE_LOAD = 0.05
IDLE_SECONDS = 0.02


@dataclass(frozen=True)
class Use:
    """What a client has shown, and its own processor time for that."""

    shown_bytes: int
    client_seconds: float = 0


class Subject:
    def __init__(self, program: str, folder: Path) -> None:
        self.program = program
        self.folder = folder
        self.environment = {"P2PNODE_DATA": str(folder), "HOME": str(folder), "PATH": os.defpath, "LC_ALL": "C.UTF-8"}
        self.connection = http.client.HTTPConnection("localhost")
        self.connect()
        credentials = self.connection.sock.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, struct.calcsize("3i"))
        self.process: int = struct.unpack("3i", credentials)[0]

    def connect(self) -> None:
        """The node closes a connection that has been idle."""
        self.connection.close()
        self.connection.sock = socket.socket(socket.AF_UNIX)
        self.connection.sock.connect(str(self.folder / "node.sock"))

    def request(self, method: str, path: str, body: object = None) -> tuple[int, bytes]:
        content = None if body is None else json.dumps(body).encode()
        self.connection.request(method, path, content, {"Content-Type": "application/json"})
        response = self.connection.getresponse()
        return response.status, response.read()

    def call(self, method: str, path: str, body: object = None) -> Any:
        self.connect()
        status, answer = self.request(method, f"/v1/{path}", body)
        if status >= http.HTTPStatus.BAD_REQUEST:
            raise RuntimeError(f"{method} {path}: {answer.decode()}")
        return json.loads(answer)

    def output(self, *words: str) -> str:
        return subprocess.check_output([self.program, *words], env=self.environment, text=True).strip()

    def processor_seconds(self) -> float:
        """The id of a process's clock is what clock_getcpuclockid(3) returns on Linux."""
        return time.clock_gettime((~self.process << 3) | 2)

    def wait_until_idle(self) -> None:
        deadline = time.monotonic() + PATIENCE_SECONDS
        while time.monotonic() < deadline:
            before = self.processor_seconds()
            time.sleep(IDLE_SECONDS)
            if self.processor_seconds() - before < IDLE_LOAD * IDLE_SECONDS:
                return
        raise TimeoutError(f"the node in {self.folder} is never idle")

    @cached_property
    def names(self) -> dict[str, str]:
        """Things that a request can name. Users type the beginning of an id."""
        (order,) = self.call("GET", "orders?state=open&limit=1")
        (lease,) = self.call("GET", "leases?limit=1")
        return {
            "order": order["id"][:10],
            "side": order["side"],
            "price": f"{order['price_micros'] / 1e6:.6f}",
            "lease": lease["id"][:10],
            "node": lease["counterparty"][:10],
            "month": time.strftime("%Y-%m", time.gmtime()),
            "class": GPU_CLASS,
        }

    @cached_property
    def token(self) -> str:
        return self.output("token", "create", "--spend", "1000/day", "--trade", "--sell", "1000", "--at-least", "1")


Case = Callable[[Subject], Use]


def require_declared(names: Collection[str], declared: Collection[str]) -> None:
    if unknown := sorted(set(names) - set(declared)):
        raise RuntimeError(f"the benchmark names what the program no longer has: {', '.join(unknown)}")
