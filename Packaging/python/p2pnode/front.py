"""A local port that leads to a server in a lease, and that serves only this user and no other site's pages.

`LocalFront.swift` is the same on the node's computer, and has the reasons for the rules.
"""

from __future__ import annotations

import contextlib
import errno
import ipaddress
import os
import platform
import re
import socket
import struct
import sys
import threading
import time
from collections.abc import Callable

import h11

CHUNK_BYTES = 256 << 10
LONGEST_HEAD_BYTES = 80 << 10
LINGER_SECONDS = 2
# A word, a space and a slash, or a word that is too long to see what follows.
REQUEST_START = re.compile(rb"[\w!#$%&'*+.^`|~-]*( /)|[\w!#$%&'*+.^`|~-]{1023}")
CONTAINER_HOSTS = {"host.docker.internal", "host.containers.internal"}
RELOADING_PAGE = "<!doctype html><script>location.replace(location.pathname + location.search)</script>"

# From Linux's headers for sock_diag(7).
NETLINK_SOCK_DIAG = 4
SOCK_DIAG_BY_FAMILY = 20
NLM_F_REQUEST = 1
ALL_BITS = 0xFFFFFFFF


def http_answer(status: str, content_type: str, body: str) -> bytes:
    headers = f"content-type: {content_type}\r\ncontent-length: {len(body)}\r\ncache-control: no-store\r\n"
    return f"HTTP/1.1 {status}\r\n{headers}connection: close\r\n\r\n{body}".encode()


OTHER_USER = http_answer("403 Forbidden", "text/plain", "This port answers only the user who has opened it.")
OTHER_SITE = http_answer("403 Forbidden", "text/plain", "This port answers only programs and pages on this computer.")
BAD_REQUEST = http_answer("400 Bad Request", "text/plain", "The request is not valid HTTP.")
RELOAD = http_answer("200 OK", "text/html", RELOADING_PAGE)


def host_name(authority: str) -> str:
    return (authority[1:].partition("]")[0] if authority.startswith("[") else authority.partition(":")[0]).lower()


def is_address(host: str) -> bool:
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True


def is_local(host: str) -> bool:
    return host in ("localhost", "::1") or host.endswith(".localhost") or (host.startswith("127.") and is_address(host))


def own_answer(request: h11.Request) -> bytes | None:
    """What the front answers by itself; None if the request goes to the server."""
    headers = {name.decode(): value.decode(errors="replace").lower() for name, value in reversed(request.headers)}
    host = host_name(headers.get("host", ""))
    if "." in host and not (is_local(host) or is_address(host) or host in CONTAINER_HOSTS):
        return OTHER_SITE
    if "origin" in headers:
        scheme, _, authority = headers["origin"].partition("://")
        is_foreign = not is_local(host_name(authority)) if scheme in ("http", "https") else scheme == "null"
        return OTHER_SITE if is_foreign else None
    if headers.get("sec-fetch-site") != "cross-site":
        return None
    if headers.get("sec-fetch-dest") != "document":
        return OTHER_SITE
    return RELOAD if request.method == b"GET" and request.target.partition(b"?")[0] == b"/" else None


class Refusal(Exception):
    def __init__(self, answer: bytes) -> None:
        self.answer = answer


class RequestGate:
    """Lets the bytes of an HTTP request through, unchanged, once its head is admitted."""

    def __init__(self) -> None:
        self._is_undecided = True
        # None for other protocols, and after an upgrade.
        self._parser: h11.Connection | None = None
        self._held = b""

    def admit(self, chunk: bytes) -> bytes:
        """The bytes that may go to the server now."""
        if self._is_undecided and REQUEST_START.match(chunk):
            self._parser = h11.Connection(h11.SERVER, LONGEST_HEAD_BYTES)
        self._is_undecided = False
        self._held += chunk
        try:
            if not self._parse(chunk):
                return b""
        except h11.RemoteProtocolError as error:
            raise Refusal(BAD_REQUEST) from error
        admitted, self._held = self._held, b""
        return admitted

    def _parse(self, chunk: bytes) -> bool:
        """Whether some of the bytes belong to an admitted request."""
        if self._parser is None:
            return True
        is_admitted = self._parser.their_state is not h11.IDLE
        self._parser.receive_data(chunk)
        while (event := self._parser.next_event()) is not h11.NEED_DATA:
            if isinstance(event, h11.Request):
                if answer := own_answer(event):
                    raise Refusal(answer)
                is_admitted = True
                if any(name == b"upgrade" for name, _ in event.headers):
                    self._parser = None
                    break
            elif isinstance(event, h11.EndOfMessage):
                # h11 reads a further request only after it has written an answer itself.
                rest = self._parser.trailing_data[0]
                self._parser = h11.Connection(h11.SERVER, LONGEST_HEAD_BYTES)
                if rest:
                    self._parser.receive_data(rest)
        return is_admitted


def socket_owner(family: socket.AddressFamily, own: tuple[str, int], peer: tuple[str, int]) -> int | None:
    """The user whose process has the TCP socket between two addresses; None if none has, or the system does not say."""
    if sys.platform != "linux" or "microsoft" in platform.release().lower():
        return None
    addresses = [socket.inet_pton(family, end[0]) for end in (own, peer)]
    ends = struct.pack("!HH16s16s", own[1], peer[1], *addresses)
    any_cookie = struct.pack("=III", 0, ALL_BITS, ALL_BITS)
    query = struct.pack("=BBxxI", family, socket.IPPROTO_TCP, ALL_BITS) + ends + any_cookie
    header = struct.Struct("=IHH8x")
    reply = struct.Struct("=4xH10x4x2x2s44x12xII")
    with contextlib.suppress(OSError, struct.error), socket.socket(
        socket.AF_NETLINK, socket.SOCK_DGRAM, NETLINK_SOCK_DIAG
    ) as kernel:
        kernel.send(header.pack(header.size + len(query), SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST) + query)
        kind, peer_port, user, inode = reply.unpack_from(kernel.recv(4096))
        if kind == SOCK_DIAG_BY_FAMILY and inode != 0 and int.from_bytes(peer_port, "big") == peer[1]:
            return int(user)
    return None


class Front:
    """It listens by the time that it is made, and until the program ends."""

    def __init__(self, port: int, connect: Callable[[], socket.socket]) -> None:
        listeners = [socket.create_server(("127.0.0.1", port))]
        self.port: int = listeners[0].getsockname()[1]
        try:
            listeners.append(socket.create_server(("::1", self.port), family=socket.AF_INET6))
        except OSError as error:
            # Any other error means that this computer has no IPv6.
            if error.errno == errno.EADDRINUSE:
                listeners[0].close()
                raise
        self.knows_users = socket_owner(socket.AF_INET, ("127.0.0.1", self.port), ("0.0.0.0", 0)) is not None
        self._connect = connect
        for listener in listeners:
            threading.Thread(target=self._accept, args=[listener], daemon=True).start()

    def _accept(self, listener: socket.socket) -> None:
        while True:
            try:
                threading.Thread(target=self._serve, args=[listener.accept()[0]], daemon=True).start()
            except OSError:
                # The client has gone, or there are too many for the moment.
                time.sleep(0.1)

    def _serve(self, client: socket.socket) -> None:
        with contextlib.suppress(OSError), client:
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            try:
                self._require_own_user(client)
                with self._connect() as server:
                    relay(client, server)
            except Refusal as refusal:
                client.sendall(refusal.answer)
                # Closing at once could reset the connection before the client has read that.
                time.sleep(LINGER_SECONDS)

    def _require_own_user(self, client: socket.socket) -> None:
        if not self.knows_users:
            return
        if socket_owner(client.family, client.getpeername()[:2], client.getsockname()[:2]) not in (0, os.geteuid()):
            raise Refusal(OTHER_USER)


def relay(client: socket.socket, server: socket.socket) -> None:
    is_refused = threading.Event()

    def pass_answers() -> None:
        with contextlib.suppress(OSError):
            while chunk := server.recv(CHUNK_BYTES):
                client.sendall(chunk)
        if not is_refused.is_set():
            with contextlib.suppress(OSError):
                client.shutdown(socket.SHUT_WR)

    answers = threading.Thread(target=pass_answers, daemon=True)
    answers.start()
    gate = RequestGate()
    try:
        while chunk := client.recv(CHUNK_BYTES):
            server.sendall(gate.admit(chunk))
        server.shutdown(socket.SHUT_WR)
    except (Refusal, OSError) as error:
        if isinstance(error, Refusal):
            is_refused.set()
        # This ends the other thread.
        with contextlib.suppress(OSError):
            server.shutdown(socket.SHUT_RDWR)
        raise
    finally:
        answers.join()
