"""Shells and tunnels in a lease, and the bytes that ssh exchanges with it."""

from __future__ import annotations

import asyncio
import contextlib
import os
import sys
import threading
import time
import warnings
from concurrent.futures import CancelledError
from typing import Any

from websockets.asyncio.client import ClientConnection
from websockets.exceptions import ConnectionClosed

from . import ssh
from .commands import RemoteCommand
from .connection import Connection
from .console import end_at_once_on_signals, is_terminal
from .keys import public_key
from .states import ENDED_LEASE_STATES

# The status with which ssh reports a failure of its own.
LOST_STATUS = 255
# A first connection that fails sooner has probably never worked.
SETTLING_SECONDS = 5
CHUNK_BYTES = 256 << 10


def wait_for_lease(connection: Connection, name: str) -> dict[str, Any] | None:
    """The node's request for a shell, once the lease can be used. None if the node has said why it cannot."""
    return RemoteCommand(connection, ["ssh", name], output=sys.stderr, errors=sys.stderr).run().follow_up


def lease_path(host: str) -> str:
    return "leases/" + ssh.checked_host(host).removeprefix(ssh.HOST_PREFIX)


def log_in(connection: Connection, request: dict[str, Any], words: list[str]) -> int:
    """A shell on a terminal and tunnels come back after a lost connection. A command is not repeated."""
    host = ssh.checked_host(request["names"][0])
    if "-N" in words:
        return keep_up(connection, host, words)
    if not words and is_terminal(sys.stdin) and is_terminal(sys.stdout):
        return keep_up(connection, host, ["-t", "--", request["script"]])
    return run_ssh(connection, host, words)


def run_ssh(connection: Connection, host: str, words: list[str]) -> int:
    connection.close_idle()
    return ssh.run(connection.login, "ssh", [host, *words]).returncode


def keep_up(connection: Connection, host: str, words: list[str], opened: threading.Event | None = None) -> int:
    """`opened` is set once a connection is known to have worked."""
    start = time.monotonic()
    while True:
        status = run_ssh(connection, host, words)
        has_worked = opened.is_set() if opened else time.monotonic() - start >= SETTLING_SECONDS
        if status != LOST_STATUS or not has_worked:
            return status
        print("The connection was lost. Reconnecting; press Ctrl-C to stop.", file=sys.stderr)
        time.sleep(2)
        request = wait_for_lease(connection, host)
        if request is None:
            return status
        host = ssh.checked_host(request["names"][0])
        if connection.call("GET", lease_path(host))["state"] in ENDED_LEASE_STATES:
            print(f"{host} has ended.", file=sys.stderr)
            return 0


def connect(connection: Connection, host: str) -> int:
    """Is the ProxyCommand of ssh."""
    lease = connection.call("GET", lease_path(host))
    is_open = lease["state"] == "ready" and public_key() in lease.get("setup", {}).get("keys", [])
    if not is_open and wait_for_lease(connection, host) is None:
        return 1
    # ssh may signal, close or write at any moment of the loop's end, and would show any complaint to its user.
    end_at_once_on_signals()
    warnings.filterwarnings("ignore", "coroutine .* was never awaited")
    asyncio.run(relay(connection, lease_path(host) + "/ssh"))
    return 0


async def relay(connection: Connection, path: str) -> None:
    socket = await connection.websocket(path)
    # Windows cannot wait for a pipe and a socket at once.
    threading.Thread(target=send_input, args=[socket, asyncio.get_running_loop()], daemon=True).start()
    with contextlib.suppress(ConnectionClosed):
        while True:
            sys.stdout.buffer.write(await socket.recv(decode=False))
            sys.stdout.buffer.flush()


def send_input(socket: ClientConnection, loop: asyncio.AbstractEventLoop) -> None:
    # The loop ends as soon as the node has closed the connection.
    with contextlib.suppress(ConnectionClosed, CancelledError, RuntimeError):
        while chunk := os.read(sys.stdin.fileno(), CHUNK_BYTES):
            asyncio.run_coroutine_threadsafe(socket.send(chunk), loop).result()
        asyncio.run_coroutine_threadsafe(socket.close(), loop).result()
