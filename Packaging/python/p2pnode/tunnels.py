"""Forwards a lease's ports in the background, while the command on the node reports on its tool."""

from __future__ import annotations

import atexit
import os
import shutil
import socket
import sys
import tempfile
import threading
import time

from .connection import Connection
from .errors import Refused
from .front import Front
from .shells import keep_up

CANDIDATE_COUNT = 100
FIRST_UNPRIVILEGED_PORT = 1024
PRIVILEGED_OFFSET = 8000
HIGHEST_PORT = 65_535


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        probe.settimeout(1)
        return probe.connect_ex(("127.0.0.1", port)) == 0


class InnerEnd:
    """Where ssh listens for one port: on a private Unix socket, or on any free port where it cannot."""

    def __init__(self, folder: str, remote_port: int) -> None:
        self._path = os.path.join(folder, str(remote_port))
        self._port: int | None = None
        if os.name == "nt":
            with socket.create_server(("127.0.0.1", 0)) as probe:
                self._port = probe.getsockname()[1]
        local = self._path if self._port is None else f"127.0.0.1:{self._port}"
        self.ssh_option = f"-L{local}:127.0.0.1:{remote_port}"

    def is_ready(self) -> bool:
        return os.path.exists(self._path) if self._port is None else is_listening(self._port)

    def connect(self) -> socket.socket:
        if self._port is not None:
            return socket.create_connection(("127.0.0.1", self._port))
        connection = socket.socket(socket.AF_UNIX)
        connection.connect(self._path)
        return connection


def open_front(remote_port: int, inner: InnerEnd) -> Front:
    """On the same port if possible."""
    wanted = remote_port + PRIVILEGED_OFFSET if remote_port < FIRST_UNPRIVILEGED_PORT else remote_port
    first = min(wanted, HIGHEST_PORT + 1 - CANDIDATE_COUNT)
    candidates = range(first, first + CANDIDATE_COUNT)
    for port in candidates:
        # Some systems let a program bind to loopback beside one that listens on all addresses.
        if is_listening(port):
            continue
        try:
            return Front(port, inner.connect)
        except OSError:
            continue
    raise Refused(f"no port from {candidates[0]} to {candidates[-1]} is free on this computer")


class Tunnel:
    """It listens by the time that it is made."""

    def __init__(self, connection: Connection, host: str, remote_ports: list[int]) -> None:
        folder = tempfile.mkdtemp(prefix="p2pnode-")
        atexit.register(shutil.rmtree, folder, ignore_errors=True)
        ends = [InnerEnd(folder, port) for port in remote_ports]
        fronts = [open_front(port, end) for port, end in zip(remote_ports, ends)]
        self.local_ports = [front.port for front in fronts]
        if not fronts[0].knows_users:
            ports = " and ".join(map(str, self.local_ports))
            message = f"This system cannot tell its users apart, so every user of this computer can reach port {ports}."
            print(message, file=sys.stderr)
        self._status = 1
        self._opened = threading.Event()
        self._error: Exception | None = None
        words = ["-N", "-oExitOnForwardFailure=yes", "-oStreamLocalBindUnlink=yes", *(end.ssh_option for end in ends)]
        self._thread = threading.Thread(target=self._run, args=[connection, host, words], daemon=True)
        self._thread.start()
        while not all(end.is_ready() for end in ends):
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
