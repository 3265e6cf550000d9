"""Gives a market and etcd the same work, by turns.

usage: compare.py P2PNODE WORKLOAD RUNS COUNT

Prints a line for each figure of each run: its name, the market's value and etcd's.
MEASUREMENTS.md says what is not alike.
"""

import asyncio
import contextlib
import shutil
import statistics
import sys
import tempfile
import time
from collections.abc import Awaitable, Callable
from pathlib import Path

from cluster import PATIENCE_SECONDS, Cluster
from etcd import Etcd
from nodes import Nodes

ORDERS_IN_FLIGHT = 64
# So that each trade meets idle servers.
RECEIPT_PAUSE_SECONDS = 0.1
# The reference market's rate.
TRADES_PER_SECOND = 0.6
IDLE_SECONDS = 10

Figures = dict[str, float]


async def receipts(cluster: Cluster, count: int) -> Figures:
    milliseconds = []
    for _ in range(count):
        await asyncio.sleep(RECEIPT_PAUSE_SECONDS)
        start = time.perf_counter()
        await asyncio.wait_for(cluster.trade(), PATIENCE_SECONDS)
        milliseconds.append((time.perf_counter() - start) * 1000)
    percentiles = statistics.quantiles(milliseconds, n=100, method="inclusive")
    return {"p50": percentiles[49], "p99": percentiles[98]}


async def disk(cluster: Cluster, count: int) -> Figures:
    await asyncio.sleep(cluster.settling_seconds)
    before = cluster.bystander_bytes()
    for _ in range(count):
        await asyncio.gather(asyncio.wait_for(cluster.trade(), PATIENCE_SECONDS), asyncio.sleep(1 / TRADES_PER_SECOND))
    await asyncio.sleep(cluster.settling_seconds)
    return {"bytes": (cluster.bystander_bytes() - before) / count}


async def orders(cluster: Cluster, count: int) -> Figures:
    remaining = iter(range(count))

    async def place_some() -> None:
        for _ in remaining:
            await cluster.place()

    await cluster.begin_round()
    before = cluster.processor_seconds()
    await asyncio.gather(*(place_some() for _ in range(ORDERS_IN_FLIGHT)))
    await cluster.wait_for_copies()
    await asyncio.sleep(cluster.settling_seconds)
    settled = cluster.processor_seconds()
    # What idle servers use in that time is not part of the orders' cost.
    await asyncio.sleep(IDLE_SECONDS)
    idle = (cluster.processor_seconds() - settled) * cluster.settling_seconds / IDLE_SECONDS
    return {"processor": (settled - before - idle) / count * 1e6}


async def catch_up(cluster: Cluster, _count: int) -> Figures:
    await cluster.add_newcomer()
    await cluster.wait_for_copies()
    await asyncio.sleep(cluster.settling_seconds)
    return {"processor": cluster.processor_seconds(first=-1)}


# The number of servers, and the work.
WORKLOADS: dict[str, tuple[int, Callable[[Cluster, int], Awaitable[Figures]]]] = {
    "receipt": (3, receipts),
    "disk": (3, disk),
    "three": (3, orders),
    "eight": (8, orders),
    "catch-up": (1, catch_up),
}


async def compare(program: str, workload: str, runs: int, count: int) -> None:
    size, work = WORKLOADS[workload]
    async with contextlib.AsyncExitStack() as cleanup:
        folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        clusters = [
            Nodes(program, folder / "nodes", size, cleanup),
            Etcd(shutil.which("etcd") or "etcd", folder / "etcd", size, cleanup),
        ]
        for cluster in clusters:
            await cluster.start()
            if work is catch_up:
                await cluster.fill(count)
                await cluster.wait_for_copies()
            elif work is not orders:
                await cluster.open_market()
        for _ in range(runs):
            ours, theirs = [await work(cluster, count) for cluster in clusters]
            for name, value in ours.items():
                print(name, value, theirs[name])


if __name__ == "__main__":
    asyncio.run(compare(sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])))
