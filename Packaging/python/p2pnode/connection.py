"""HTTP and WebSocket connections to a team's node."""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, TypeVar
from urllib.request import getproxies

import httpx
from websockets.exceptions import InvalidStatus, WebSocketException
from websockets.sync.client import ClientConnection, connect

from .errors import Refused
from .login import Login

Value = TypeVar("Value")

# The node answers within 20 seconds, even if it has nothing to say.
TIMEOUT_SECONDS = 45
# For how long a request is repeated before the node has ever answered, and afterwards.
FIRST_RETRY_SECONDS = 5
RETRY_SECONDS = 600
# What a proxy answers when it has lost the node.
GATEWAY_STATUSES = (502, 504)


class Interrupted(Exception):
    """A proxy did not get the node's answer."""


def refusal(status: int, body: bytes) -> Refused:
    try:
        advice = ", and log in with its link" if status == 401 else ""
        return Refused(json.loads(body)["detail"] + advice)
    except (ValueError, KeyError, TypeError):
        return Refused(f"the server answered with HTTP status {status}, and not as a node does; check its proxy")


class Connection:
    """Every request that it makes is safe to repeat."""

    def __init__(self, login: Login) -> None:
        self.login = login
        self._has_answered = False
        self._headers = {"Authorization": f"Bearer {login.token}"}
        # An unencrypted token for this computer must not travel to a proxy.
        self._uses_proxy = login.address.startswith("https://") or not login.is_loopback
        self._tls = httpx.create_ssl_context() if login.address.startswith("https://") else None
        self._http = self._new_client()

    def _new_client(self) -> httpx.Client:
        return httpx.Client(
            base_url=f"{self.login.address}/v1/",
            headers=self._headers,
            timeout=TIMEOUT_SECONDS,
            verify=self._tls or False,
            trust_env=self._uses_proxy,
        )

    def close_idle(self) -> None:
        """Connections that wait for another request count against the token's limit while a shell runs."""
        self._http.close()
        self._http = self._new_client()

    def call(self, method: str, path: str, **options: Any) -> Any:
        """The node's JSON answer. The options are those of httpx."""
        return json.loads(self.retrying(lambda: self.send(method, path, **options)))

    def send(self, method: str, path: str, **options: Any) -> bytes:
        """Makes one attempt."""
        with self.stream(method, path, **options) as response:
            content: bytes = response.read()
            return content

    @contextmanager
    def stream(self, method: str, path: str, **options: Any) -> Iterator[httpx.Response]:
        with self._http.stream(method, path, **options) as response:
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
            time.sleep(1)

    def _unreachable(self, error: Exception) -> Refused:
        reason = f"cannot reach the node at {self.login.address}: {str(error) or type(error).__name__}"
        if "CERTIFICATE_VERIFY_FAILED" in str(error):
            return Refused(f"{reason}. If your team has its own certificate, set SSL_CERT_FILE to that file")
        if self._uses_proxy and getproxies().keys() & {"http", "https", "all"}:
            reason += ", possibly because of the proxy that this computer is set to use"
        if isinstance(error, httpx.ConnectError) and not self._has_answered:
            return Refused(reason)
        return Refused(f"{reason}. Before you repeat a purchase, check `p2pnode leases` and `p2pnode jobs`")

    def websocket(self, path: str) -> ClientConnection:
        self.close_idle()
        address = "ws" + self.login.address.removeprefix("http")
        try:
            return connect(
                f"{address}/v1/{path}",
                additional_headers=self._headers,
                ssl=self._tls,
                proxy=True if self._uses_proxy else None,
                open_timeout=2 * TIMEOUT_SECONDS,
                # ssh's bytes are encrypted, and it sends signs of life itself.
                compression=None,
                ping_interval=None,
            )
        except InvalidStatus as error:
            raise refusal(error.response.status_code, bytes(error.response.body or b"")) from error
        except (OSError, WebSocketException) as error:
            raise Refused(f"cannot reach the node at {self.login.address}: {error}") from error
