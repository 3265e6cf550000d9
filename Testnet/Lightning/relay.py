"""The Nostr relay of rust-nostr on loopback, with TLS in front of it."""

import asyncio
import contextlib
import ssl
from pathlib import Path

import nostr_sdk
import trustme
from network import free_port


class Relay:
    """Wallets use the plain address, and nodes the one with TLS."""

    def __init__(self, authority_file: Path) -> None:
        self._port = free_port()
        self._tls_port = free_port()
        self.url = f"ws://127.0.0.1:{self._port}"
        self.tls_url = f"wss://localhost:{self._tls_port}"

        authority = trustme.CA()
        authority.cert_pem.write_to_path(str(authority_file))
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        authority.issue_cert("localhost").configure_cert(self._tls)

    async def start(self) -> None:
        limit = nostr_sdk.RateLimit(max_reqs=500, notes_per_minute=10_000)
        self._relay = nostr_sdk.LocalRelayBuilder().addr("127.0.0.1").port(self._port).rate_limit(limit).build()
        await self._relay.run()
        self._front = await asyncio.start_server(self._forward, "127.0.0.1", self._tls_port, ssl=self._tls)

    async def _forward(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        relay_reader, relay_writer = await asyncio.open_connection("127.0.0.1", self._port)
        # Connections are still open when the program ends, and asyncio would print a traceback for each.
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.gather(_copy(reader, relay_writer), _copy(relay_reader, writer))


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    # The tests kill nodes.
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(65_536):
            writer.write(data)
            await writer.drain()
