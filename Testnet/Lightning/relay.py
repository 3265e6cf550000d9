"""The Nostr relay of rust-nostr on loopback, with TLS and an HTTP proxy in front of it."""

import asyncio
import contextlib
import ssl
from pathlib import Path

import nostr_sdk
import trustme
from network import free_port

# No resolver knows this name, so only the proxy leads there.
PROXIED_NAME = "relay.test"


class Relay:
    """Wallets use the plain address, and nodes the one with TLS."""

    def __init__(self, authority_file: Path) -> None:
        self._port = free_port()
        self._tls_port = free_port()
        self._proxy_port = free_port()
        self.proxy_url = f"http://127.0.0.1:{self._proxy_port}"
        self.url = f"ws://127.0.0.1:{self._port}"
        self.tls_url = f"wss://localhost:{self._tls_port}"

        authority = trustme.CA()
        authority.cert_pem.write_to_path(str(authority_file))
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        authority.issue_cert("localhost", PROXIED_NAME).configure_cert(self._tls)

    async def start(self) -> None:
        limit = nostr_sdk.RateLimit(max_reqs=500, notes_per_minute=10_000)
        self._relay = nostr_sdk.LocalRelayBuilder().addr("127.0.0.1").port(self._port).rate_limit(limit).build()
        await self._relay.run()
        self._front = await asyncio.start_server(self._forward, "127.0.0.1", self._tls_port, ssl=self._tls)
        self._proxy = await asyncio.start_server(self._tunnel, "127.0.0.1", self._proxy_port)

    async def _forward(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await _join(reader, writer, self._port)

    async def _tunnel(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        request = await reader.readuntil(b"\r\n\r\n")
        if not request.startswith(f"CONNECT {PROXIED_NAME}:{self._tls_port} ".encode()):
            writer.close()
            return
        writer.write(b"HTTP/1.1 200 OK\r\n\r\n")
        await _join(reader, writer, self._tls_port)


async def _join(reader: asyncio.StreamReader, writer: asyncio.StreamWriter, port: int) -> None:
    server_reader, server_writer = await asyncio.open_connection("127.0.0.1", port)
    # Connections are still open when the program ends, and asyncio would print a traceback for each.
    with contextlib.suppress(asyncio.CancelledError):
        await asyncio.gather(_copy(reader, server_writer), _copy(server_reader, writer))


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    # The tests kill nodes.
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(65_536):
            writer.write(data)
            await writer.drain()
