"""HTTP and WebSocket connections to a team's node."""

from __future__ import annotations

import asyncio
import json
import os
import ssl
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, TypeVar

import httpx
from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import InvalidStatus, WebSocketException

from .console import interruptibly
from .errors import Disconnected, Refused, refusal_for
from .login import Login
from .proxies import proxy_for, without_login

Value = TypeVar("Value")

# The node answers within 20 seconds, even if it has nothing to say.
TIMEOUT_SECONDS = 45
# For how long a request is repeated before the node has ever answered, and afterwards.
FIRST_RETRY_SECONDS = 5
RETRY_SECONDS = 600
# What a proxy answers when it has lost the node. Those from 520 are Cloudflare's.
GATEWAY_STATUSES = (502, 504, 520, 521, 522, 523, 524)


class Interrupted(Exception):
    """A proxy did not get the node's answer, or the node asks for a pause."""


def refusal(status: int, body: bytes) -> Refused:
    try:
        detail = json.loads(body)["detail"]
        return refusal_for(status, detail + (", and log in with its link" if status == 401 else ""))
    except (ValueError, KeyError, TypeError):
        return Refused(f"the server answered with HTTP status {status}, and not as a node does; check its proxy")


def trusted_authorities() -> ssl.SSLContext:
    try:
        context: ssl.SSLContext = httpx.create_ssl_context()
    except OSError as error:
        path = os.environ.get("SSL_CERT_FILE")
        raise Refused(f"SSL_CERT_FILE names {path}, which is not a readable file of certificates: {error}") from error
    return context


class Connection:
    """Every request that it makes is safe to repeat."""

    def __init__(self, login: Login) -> None:
        self.login = login
        self._has_answered = False
        self._headers = {"Authorization": f"Bearer {login.token}"}
        self._proxy = proxy_for(login)
        self._tls = trusted_authorities() if login.address.startswith("https://") else None
        self._http = self._new_client()

    def _new_client(self) -> httpx.Client:
        try:
            return httpx.Client(
                base_url=f"{self.login.address}/v1/",
                headers=self._headers,
                timeout=TIMEOUT_SECONDS,
                verify=self._tls or False,
                proxy=self._proxy,
                trust_env=False,
            )
        except (ImportError, ValueError, httpx.InvalidURL) as error:
            raise self._unreachable(error) from error

    def close_idle(self) -> None:
        """Connections that wait for another request count against the token's limit while a shell runs."""
        self._http.close()
        self._http = self._new_client()

    def call(self, method: str, path: str, **options: Any) -> Any:
        """The node's JSON answer. The options are those of httpx."""
        return json.loads(self.retrying(lambda: interruptibly(lambda: self.send(method, path, **options))))

    def send(self, method: str, path: str, **options: Any) -> bytes:
        """Makes one attempt."""
        with self.stream(method, path, **options) as response:
            content: bytes = response.read()
            return content

    @contextmanager
    def stream(self, method: str, path: str, **options: Any) -> Iterator[httpx.Response]:
        with self._http.stream(method, path, **options) as response:
            if response.status_code == 429 and "Retry-After" in response.headers:
                raise Interrupted(str(refusal(429, response.read())))
            if response.status_code in GATEWAY_STATUSES:
                raise Interrupted(f"its proxy answered with HTTP status {response.status_code}")
            if not response.is_success:
                raise refusal(response.status_code, response.read())
            self._has_answered = True
            yield response

    def retrying(self, attempt: Callable[[], Value]) -> Value:
        """Repeats an attempt whose connection is lost."""
        first_failure: float | None = None
        while True:
            try:
                return attempt()
            except (httpx.TransportError, Interrupted) as error:
                if first_failure is None:
                    first_failure = time.monotonic()
                    if self._has_answered:
                        print("The connection was lost. Trying again; press Ctrl-C to stop.", file=sys.stderr)
                limit = RETRY_SECONDS if self._has_answered else FIRST_RETRY_SECONDS
                if time.monotonic() - first_failure > limit:
                    raise self._unreachable(error) from error
            except Exception as error:
                # httpx passes these on when the proxy does not speak SOCKS.
                if type(error).__module__.startswith("socksio"):
                    raise self._unreachable(error) from error
                raise
            time.sleep(1)

    def _unreachable(self, error: Exception) -> Disconnected:
        route = f" through the proxy {without_login(self._proxy)}" if self._proxy else ""
        reason = f"cannot reach the node at {self.login.address}{route}: {str(error) or type(error).__name__}"
        if "CERTIFICATE_VERIFY_FAILED" in str(error):
            return Disconnected(f"{reason}. If your team has its own certificate, set SSL_CERT_FILE to that file")
        may_have_arrived = self._has_answered or isinstance(error, (httpx.ReadError, httpx.ReadTimeout, Interrupted))
        if not may_have_arrived:
            return Disconnected(reason)
        return Disconnected(f"{reason}. Before you repeat a purchase, check `p2pnode leases` and `p2pnode jobs`")

    async def websocket(self, path: str) -> ClientConnection:
        """The library's other client reads and writes a TLS socket from two threads, which breaks it now and then."""
        self.close_idle()
        address = "ws" + self.login.address.removeprefix("http")
        try:
            return await connect(
                f"{address}/v1/{path}",
                additional_headers=self._headers,
                ssl=self._tls,
                proxy=self._proxy,
                open_timeout=2 * TIMEOUT_SECONDS,
                # ssh's bytes are encrypted, and it sends signs of life itself.
                compression=None,
                ping_interval=None,
            )
        except InvalidStatus as error:
            raise refusal(error.response.status_code, bytes(error.response.body or b"")) from error
        except (OSError, ImportError, asyncio.TimeoutError, WebSocketException) as error:
            raise self._unreachable(error) from error
