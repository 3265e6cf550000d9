#!/usr/bin/env python3
"""Runs a Nostr relay behind TLS and two Lightning wallets, until its input ends.

When they are ready, it prints a JSON line with their connection strings, a proxy, and the file for SSL_CERT_FILE.
It then answers each input line with the line and a number: hold, release, in-flight or received.
"""

import argparse
import asyncio
import json
import sys
from pathlib import Path
from urllib.parse import parse_qs, urlencode, urlsplit

from habits import RealisticWallets
from network import Network
from regtest import Regtest
from relay import Relay


def behind_tls(connection: str, relay: Relay) -> str:
    parts = urlsplit(connection)
    query = urlencode({"relay": relay.tls_url, "secret": parse_qs(parts.query)["secret"][0]})
    return parts._replace(query=query).geturl()


async def answer(command: str, network: Network) -> int:
    match command:
        case "hold" | "release":
            await network.hold(command == "hold")
            return 0
        case "in-flight":
            return await network.in_flight()
        case "received":
            return await network.received()
    raise ValueError(f"unknown command: {command}")


async def serve(folder: Path, electrum: Path | None) -> None:
    authority = folder / "authority.pem"
    relay = Relay(authority)
    await relay.start()
    network: Network = Regtest(electrum, folder, relay.url) if electrum else RealisticWallets(relay.url)
    try:
        connections = {name: behind_tls(text, relay) for name, text in (await network.start()).items()}
        print(json.dumps({"authority": str(authority), "proxy": relay.proxy_url, **connections}), flush=True)
        while line := (await asyncio.to_thread(sys.stdin.readline)).strip():
            print(line, await answer(line.split()[0], network), flush=True)
    finally:
        network.stop()


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="an empty folder for the wallets' files")
    parser.add_argument("--electrum", type=Path, help="run real wallets from the folder that `install` has filled")
    options = parser.parse_args()
    asyncio.run(serve(options.folder.resolve(), options.electrum and options.electrum.resolve()))
