"""JSON-RPC over HTTP/1.1 on the loopback address."""

import inspect
import json
import sys
import threading
import traceback
from collections.abc import Callable
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from faults import Faults
from rate_limit import RateLimit
from wire import ErrorCode, JSONObject, RPCError

MAXIMUM_REQUEST_BYTES = 1 << 20


class RPCServer(ThreadingHTTPServer):
    # All nodes of a testnet connect at once, and a connection that overflows the queue is delayed by a second.
    request_queue_size = 256

    def __init__(
        self, host: str, port: int, methods: dict[str, Callable[..., object]], faults: Faults, requests_per_second: int
    ) -> None:
        super().__init__((host, port), RequestHandler)
        # Held by whatever reads or changes the chain.
        self.lock = threading.Lock()
        self._methods = methods
        self._signatures = {name: inspect.signature(method) for name, method in methods.items()}
        self._faults = faults
        self.requests_per_second = requests_per_second

    def handle_error(self, request: object, client_address: object) -> None:
        # Tests kill nodes in the middle of requests.
        if not isinstance(sys.exception(), ConnectionError):
            traceback.print_exc()

    def answer(self, body: bytes, limit: RateLimit) -> JSONObject | None:
        """The response to a request, or None if the server is to appear down."""
        response: JSONObject = {"jsonrpc": "2.0", "id": None}
        try:
            request = parse_request(body)
            response["id"] = request.get("id")
            name = str(request.get("method"))
            if not name.startswith("test_") and not limit.admits():
                raise RPCError("over rate limit", ErrorCode.RATE_LIMITED)
            with self.lock:
                if self._faults.down and not name.startswith("test_"):
                    return None
                response["result"] = self._call(name, request.get("params", []))
        except RPCError as error:
            response["error"] = error.to_json()
        except Exception as error:
            traceback.print_exc()
            response["error"] = RPCError(repr(error), ErrorCode.INTERNAL).to_json()
        return response

    def _call(self, name: str, parameters: object) -> object:
        if name not in self._methods:
            raise RPCError(f"the method {name} does not exist/is not available", ErrorCode.UNKNOWN_METHOD)
        if not isinstance(parameters, list):
            raise RPCError("params must be a list", ErrorCode.INVALID_PARAMETERS)
        try:
            self._signatures[name].bind(*parameters)
        except TypeError as error:
            raise RPCError(str(error), ErrorCode.INVALID_PARAMETERS) from error
        return self._methods[name](*parameters)


def parse_request(body: bytes) -> JSONObject:
    try:
        request = json.loads(body)
    except ValueError as error:
        raise RPCError("parse error", ErrorCode.INVALID_JSON) from error
    if not isinstance(request, dict):
        raise RPCError("a request must be one object; batches are not supported", ErrorCode.INVALID_REQUEST)
    return request


class RequestHandler(BaseHTTPRequestHandler):
    server: RPCServer
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def setup(self) -> None:
        super().setup()
        # All clients have the loopback address, so each connection counts as one.
        self._limit = RateLimit(self.server.requests_per_second)

    def do_POST(self) -> None:
        length = self.headers.get("Content-Length", "")
        if not length.isdecimal():
            self.send_error(HTTPStatus.LENGTH_REQUIRED)
        elif int(length) > MAXIMUM_REQUEST_BYTES:
            self.send_error(HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
        elif response := self.server.answer(self.rfile.read(int(length)), self._limit):
            self._send(HTTPStatus.OK, "application/json", json.dumps(response).encode())
        else:
            self._send(HTTPStatus.SERVICE_UNAVAILABLE, "text/plain", b"service unavailable\n")

    def log_message(self, format: str, *arguments: object) -> None:
        """A line for each request would flood standard error."""

    def _send(self, status: HTTPStatus, content_type: str, body: bytes) -> None:
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)
