"""Every method of the Python client, and every tool of MCP. One that is not named here gets no arguments."""

import contextlib
import inspect
import json
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from datetime import timedelta
from typing import Any

from subject import GPU_CLASS, ROOT, Case, Subject, Use, require_declared

sys.path.insert(0, str(ROOT / "Packaging/python"))

from p2pnode import Node, Refused

HOUR = timedelta(hours=1)
NO_JOB = "0" * 10


def rest(node: Node) -> Any:
    return node.bid(GPU_CLASS, 1, "0.0001", duration=HOUR)


CALLS: dict[str, Callable[[Node], object]] = {
    "amend": lambda node: node.cancel(node.amend(rest(node), price="0.0002")),
    "bid": rest,
    "cancel": lambda node: node.cancel(rest(node)),
    "cancel_after": lambda node: node.cancel_after("tag", None),
    "curve": lambda node: node.curve(GPU_CLASS),
    "job": lambda node: node.job(NO_JOB),
    "offer": lambda node: node.offer(GPU_CLASS, 1, "9", duration=HOUR),
    "quote": lambda node: node.quote("true"),
}
TOOL_ARGUMENTS = {"quote": {"command": "true"}, **{name: {"job": NO_JOB} for name in ("logs", "results", "stop")}}
# They need a machine.
UNTIMED = ("launch", "rent")


def method(name: str) -> Case:
    def run(subject: Subject) -> Use:
        node = Node(subject.token, subject.folder, subject.program)
        before = time.process_time()
        result: object = None
        with contextlib.suppress(Refused):
            result = CALLS[name](node) if name in CALLS else getattr(node, name)()
        return Use(len(repr(result)), time.process_time() - before)

    return run


def ask_mcp(subject: Subject, name: str, parameters: object) -> bytes:
    """The server's own time is left out, because it is mostly its start."""
    request = json.dumps({"jsonrpc": "2.0", "id": 1, "method": name, "params": parameters}).encode()
    environment = subject.environment | {"P2PNODE_TOKEN": subject.token}
    with subprocess.Popen(
        [subject.program, "mcp"], env=environment, cwd=subject.folder, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as server:
        if server.stdin is None or server.stdout is None:
            raise RuntimeError("the server has no pipes")
        server.stdin.write(request + b"\n")
        server.stdin.flush()
        return bytes(server.stdout.readline())


def tool(name: str) -> Case:
    parameters = {"name": name, "arguments": TOOL_ARGUMENTS.get(name, {})}
    return lambda subject: Use(len(ask_mcp(subject, "tools/call", parameters)))


def cases(subject: Subject) -> Iterator[tuple[str, Case]]:
    methods = [name for name, _ in inspect.getmembers(Node, inspect.isfunction) if not name.startswith("_")]
    tools = [listed["name"] for listed in json.loads(ask_mcp(subject, "tools/list", {}))["result"]["tools"]]
    require_declared([*CALLS, *UNTIMED], methods)
    require_declared(TOOL_ARGUMENTS, tools)
    yield from ((f"python {name}", method(name)) for name in methods if name not in UNTIMED)
    yield from ((f"mcp {name}", tool(name)) for name in tools if name not in UNTIMED)
