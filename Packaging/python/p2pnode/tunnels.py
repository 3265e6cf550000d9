"""Forwards a lease's ports in the background, while the command on the node reports on its tool."""

from __future__ import annotations

import socket
import threading
import time

from .connection import Connection
from .errors import Refused
from .shells import keep_up

CANDIDATE_COUNT = 100
FIRST_UNPRIVILEGED_PORT = 1024
PRIVILEGED_OFFSET = 8000
HIGHEST_PORT = 65_535


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        probe.settimeout(1)
        return probe.connect_ex(("127.0.0.1", port)) == 0


def is_free(port: int) -> bool:
    # Some systems let a program bind to loopback beside one that listens on all addresses.
    if is_listening(port):
        return False
    try:
        socket.create_server(("127.0.0.1", port)).close()
    except OSError:
        return False
    return True


def free_ports(remote_ports: list[int]) -> list[int]:
    """A different local port for each, with the same number if possible."""
    chosen: list[int] = []
    for remote in remote_ports:
        wanted = remote + PRIVILEGED_OFFSET if remote < FIRST_UNPRIVILEGED_PORT else remote
        first = min(wanted, HIGHEST_PORT + 1 - CANDIDATE_COUNT)
        candidates = range(first, first + CANDIDATE_COUNT)
        port = next((port for port in candidates if port not in chosen and is_free(port)), None)
        if port is None:
            raise Refused(f"no port from {candidates[0]} to {candidates[-1]} is free on this computer")
        chosen.append(port)
    return chosen


class Tunnel:
    """It listens by the time that it is made."""

    def __init__(self, connection: Connection, host: str, remote_ports: list[int]) -> None:
        self.local_ports = free_ports(remote_ports)
        forwards = [f"-L127.0.0.1:{local}:127.0.0.1:{remote}" for local, remote in zip(self.local_ports, remote_ports)]
        self._status = 1
        self._opened = threading.Event()
        self._error: Exception | None = None
        words = ["-N", "-oExitOnForwardFailure=yes", *forwards]
        self._thread = threading.Thread(target=self._run, args=[connection, host, words], daemon=True)
        self._thread.start()
        while not is_listening(self.local_ports[0]):
            if not self._thread.is_alive():
                raise self._error or Refused("the tunnel could not be opened")
            time.sleep(0.1)
        self._opened.set()

    def _run(self, connection: Connection, host: str, words: list[str]) -> None:
        try:
            self._status = keep_up(connection, host, words, self._opened)
        except (Refused, OSError) as error:
            self._error = error

    def wait(self) -> int:
        """The exit status of ssh, once the lease is over."""
        # On Windows, Ctrl-C does not interrupt a wait without a timeout.
        while self._thread.is_alive():
            self._thread.join(0.5)
        if self._error:
            raise self._error
        return self._status
