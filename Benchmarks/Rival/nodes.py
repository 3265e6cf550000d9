"""A market of nodes with default settings and real keys, used through the public API."""

import contextlib
import json
import sqlite3
import subprocess
from pathlib import Path
from typing import Any

import aiohttp
import feeds
from cluster import Cluster, free_port, wait_for

HOUR_MS = 3_600_000
GPU_CLASS = "h100-sxm-80g"
PRICE_MICROS = 2_000_000
# By default, new keys have no room for a million orders.
ROOM_FOR_ALL = {"P2PNODE_NEW_KEY_ALLOWANCE": "1tib"}


class Nodes(Cluster):
    settling_seconds = 31

    async def start(self) -> None:
        self.sessions: list[aiohttp.ClientSession] = []
        self.order_count = self.round = 0
        first, *others = self.folders
        self.address = f"127.0.0.1:{free_port()}"
        self.prepare(first, "network", "create", "rival", "--at", self.address)
        await self.run(first, self.address)
        for folder in others:
            await self.join(folder)
        await self.wait_for_status(state="running", peers=len(others))

    async def join(self, folder: Path, **settings: str) -> None:
        self.prepare(folder, "init", "--network", str(self.folders[0] / "network.json"))
        await self.run(folder, f"127.0.0.1:{free_port()}", **settings)

    async def run(self, folder: Path, address: str, **settings: str) -> None:
        self.launch(folder, ["run", "--listen", address], self.environment(folder) | settings)
        session = aiohttp.ClientSession("http://localhost", connector=aiohttp.UnixConnector(f"{folder}/node.sock"))
        self.sessions.append(await self.cleanup.enter_async_context(session))

    @staticmethod
    def environment(folder: Path) -> dict[str, str]:
        return {"HOME": str(folder), "P2PNODE_DATA": str(folder), "P2PNODE_PASSPHRASE": "benchmark"}

    def prepare(self, folder: Path, *words: str) -> None:
        subprocess.run([self.program, *words], env=self.environment(folder), capture_output=True, check=True)

    async def wait_for_status(self, **expected: object) -> None:
        async def has_status() -> bool:
            for session in self.sessions:
                async with session.get("/v1/status") as response:
                    if not expected.items() <= (await response.json()).items():
                        return False
            return True

        await wait_for(has_status, aiohttp.ClientConnectionError)

    async def submit(self, node: int, side: str, gpus: int, hours: int, **terms: int) -> str:
        """Returns the order's id, which is all that it asks for."""
        order: dict[str, Any] = {"side": side, "gpu_classes": [GPU_CLASS], "gpus": gpus, "duration_ms": hours * HOUR_MS}
        headers = {"Prefer": "return=minimal"}
        async with self.sessions[node].post("/v1/orders", json=order | terms, headers=headers) as response:
            answer = await response.text()
            if not response.ok:
                raise RuntimeError(f"an order was refused: {answer}")
            return str(response.headers["Location"]).removeprefix("/v1/orders/")

    async def begin_round(self) -> None:
        # A new key may have only 4,096 GPUs in open orders.
        self.round += 1

    async def place(self) -> None:
        self.order_count += 1
        await self.submit(self.round % len(self.sessions), "bid", 1, 1, price_micros=100 * self.order_count)

    async def wait_for_copies(self) -> None:
        await self.wait_for_status(orders=self.order_count)

    async def fill(self, count: int) -> None:
        async with self.sessions.pop().get("/v1/status") as response:
            network = bytes.fromhex((await response.json())["network"])
        server = self.servers.pop()
        server.terminate()
        server.wait()
        with contextlib.closing(sqlite3.connect(self.folders[0] / "store.sqlite")) as store, store:
            store.executemany("INSERT INTO entry VALUES (?, ?, ?, ?)", feeds.entries(network, count))
        self.order_count = count
        await self.run(self.folders[0], self.address, **ROOM_FOR_ALL)

    async def add_newcomer(self) -> None:
        await self.join(self.new_folder(), **ROOM_FOR_ALL)

    async def open_market(self) -> None:
        await self.submit(1, "offer", 64, 480, price_micros=PRICE_MICROS)
        await self.wait_for_status(orders=1)
        stream = self.sessions[0].get("/v1/events?topics=trades", timeout=aiohttp.ClientTimeout())
        self.events = (await self.cleanup.enter_async_context(stream)).content

    async def trade(self) -> None:
        bid = await self.submit(0, "bid", 1, 1, price_micros=PRICE_MICROS, within_ms=470 * HOUR_MS)
        async for line in self.events:
            trade = json.loads(line.removeprefix(b"data:")) if line.startswith(b"data:") else {}
            if trade.get("bid") == bid and trade["state"] == "settled":
                return
        raise RuntimeError("the node has closed its events")
