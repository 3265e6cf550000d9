"""A market of nodes with default settings and real keys, used through the public API."""

import json
import subprocess
from pathlib import Path
from typing import Any

import aiohttp
from cluster import Cluster, free_port, wait_for

HOUR_MS = 3_600_000
GPU_CLASS = "h100-sxm-80g"
PRICE_MICROS = 2_000_000


class Nodes(Cluster):
    async def start(self) -> None:
        self.sessions: list[aiohttp.ClientSession] = []
        self.order_count = self.round = 0
        for folder in self.folders:
            address = f"127.0.0.1:{free_port()}"
            if folder == self.folders[0]:
                self.prepare(folder, "network", "create", "rival", "--at", address)
            else:
                self.prepare(folder, "init", "--network", str(self.folders[0] / "network.json"))
            self.launch(folder, ["run", "--listen", address], self.environment(folder))
            session = aiohttp.ClientSession("http://localhost", connector=aiohttp.UnixConnector(f"{folder}/node.sock"))
            self.sessions.append(await self.cleanup.enter_async_context(session))
        await self.wait_for_status(state="running", peers=len(self.folders) - 1)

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

    async def submit(self, node: int, side: str, gpus: int, hours: int, **terms: int) -> bytes:
        order: dict[str, Any] = {"side": side, "gpu_classes": [GPU_CLASS], "gpus": gpus, "duration_ms": hours * HOUR_MS}
        async with self.sessions[node].post("/v1/orders", json=order | terms) as response:
            answer: bytes = await response.read()
            if not response.ok:
                raise RuntimeError(f"an order was refused: {answer.decode()}")
            return answer

    async def begin_round(self) -> None:
        # A new key may have only 4,096 GPUs in open orders.
        self.round += 1

    async def place(self) -> None:
        self.order_count += 1
        await self.submit(self.round % len(self.sessions), "bid", 1, 1, price_micros=100 * self.order_count)

    async def wait_for_copies(self) -> None:
        await self.wait_for_status(orders=self.order_count)

    async def open_market(self) -> None:
        await self.submit(1, "offer", 64, 480, price_micros=PRICE_MICROS)
        await self.wait_for_status(orders=1)
        stream = self.sessions[0].get("/v1/events?topics=trades", timeout=aiohttp.ClientTimeout())
        self.events = (await self.cleanup.enter_async_context(stream)).content

    async def trade(self) -> None:
        bid = json.loads(await self.submit(0, "bid", 1, 1, price_micros=PRICE_MICROS, within_ms=470 * HOUR_MS))["id"]
        async for line in self.events:
            trade = json.loads(line.removeprefix(b"data:")) if line.startswith(b"data:") else {}
            if trade.get("bid") == bid and trade["state"] == "settled":
                return
        raise RuntimeError("the node has closed its events")
