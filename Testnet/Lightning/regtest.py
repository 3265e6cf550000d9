"""Real Electrum wallets on a regtest chain, with a third one that routes between them."""

import asyncio
import json
import os
import subprocess
import time
from collections.abc import Awaitable, Callable
from decimal import Decimal
from pathlib import Path
from typing import Any

from network import WALLETS, free_port

HUB = "hub"
PATIENCE_SECONDS = 180
# A chain's first coins can be spent after 100 more blocks.
FIRST_BLOCKS = 110


class CommandError(Exception):
    """A program has exited with an error."""


class Regtest:
    """Runs the programs that `install` has unpacked. None of them looks for peers or public servers."""

    def __init__(self, programs: Path, folder: Path, relay_url: str) -> None:
        self._programs = programs
        self._folder = folder
        self._relay_url = relay_url
        self._chain_port = free_port()
        self._index_port = free_port()
        self._daemons: list[subprocess.Popen[bytes]] = []
        self._environment = {
            "HOME": str(folder),
            "PATH": os.environ["PATH"],
            "PYTHONPATH": str(programs / "root/usr/lib/python3/dist-packages"),
            "PYTHONWARNINGS": "ignore",
        }

    async def start(self) -> dict[str, str]:
        await self._start_chain()
        for name in (HUB, *WALLETS):
            await self._create_wallet(name)
        await self._mine(1)
        self._start_index()
        connections = {}
        for name in (HUB, *WALLETS):
            self._spawn(name, self._electrum(name, "daemon", "-v"))
            await self._retry(self._wallet, name, "load_wallet")
        hub = await self._wallet(HUB, "nodeid")
        for name in WALLETS:
            connections[name] = await self._wallet(name, "nwc_add_connection", "node", "--daily_limit_sat", "200000")
            # Half of the channel goes to the hub, so that the wallet can also receive.
            await self._retry(
                self._wallet, name, "open_channel", hub, "0.05", "--push_amount", "0.025", "--password", ""
            )
        await self._mine(6)
        for name in WALLETS:
            await self._retry(self._require_open_channel, name)
        return connections

    async def hold(self, is_held: bool) -> None:
        await self._wallet("provider", "enable_htlc_settle", json.dumps(not is_held))

    async def in_flight(self) -> int:
        channels = await self._query("renter", "list_channels")
        return sum(1 for channel in channels if channel["local_unsettled_sent"] > 0)

    async def received(self) -> int:
        history = await self._query("provider", "lightning_history")
        payments = [item for item in history if item["type"] == "payment"]
        millisatoshis = sum(Decimal(item["amount_msat"]) + abs(item["fee_msat"] or 0) for item in payments)
        return int(millisatoshis // 1000)

    def stop(self) -> None:
        for daemon in self._daemons:
            daemon.kill()
            daemon.wait()

    # The chain

    def _bitcoin(self, program: str, *arguments: str) -> list[str]:
        libraries = next((self._programs / "root/usr/lib").glob("*-linux-gnu"))
        loader = next(libraries.glob("ld-linux-*"))
        return [
            str(loader),
            "--library-path",
            str(libraries),
            str(self._programs / "root/usr/bin" / program),
            "-regtest",
            f"-datadir={self._folder}",
            f"-rpcport={self._chain_port}",
            "-rpcuser=test",
            "-rpcpassword=test",
            *arguments,
        ]

    async def _start_chain(self) -> None:
        offline = ["-networkactive=0", "-listen=0", "-listenonion=0", "-dnsseed=0", "-natpmp=0"]
        self._spawn("chain", self._bitcoin("bitcoind", "-txindex", "-fallbackfee=0.0002", *offline))
        await self._retry(self._run, self._bitcoin("bitcoin-cli", "createwallet", "miner"))
        await self._mine(FIRST_BLOCKS)

    async def _mine(self, blocks: int) -> None:
        await self._run(self._bitcoin("bitcoin-cli", "-generate", str(blocks)))

    def _start_index(self) -> None:
        database = self._folder / "index"
        database.mkdir()
        settings = {
            "ALLOW_ROOT": "1",
            "BLACKLIST_URL": "",
            "COIN": "Bitcoin",
            "COST_HARD_LIMIT": "0",
            "COST_SOFT_LIMIT": "0",
            "DAEMON_POLL_INTERVAL_BLOCKS": "500",
            "DAEMON_POLL_INTERVAL_MEMPOOL": "500",
            "DAEMON_URL": f"http://test:test@127.0.0.1:{self._chain_port}",
            "DB_DIRECTORY": str(database),
            "DB_ENGINE": "leveldb",
            "NET": "regtest",
            "PEER_ANNOUNCE": "",
            "PEER_DISCOVERY": "off",
            "SERVICES": f"tcp://127.0.0.1:{self._index_port}",
        }
        self._spawn("index", [str(self._programs / "python/bin/electrumx_server")], settings)

    # The wallets

    def _electrum(self, name: str, *arguments: str) -> list[str]:
        python = self._programs / "python/bin/python"
        program = self._programs / "root/usr/bin/electrum"
        return [str(python), str(program), "--regtest", "--dir", str(self._folder / name), *arguments]

    async def _wallet(self, name: str, *arguments: str) -> str:
        return await self._run(self._electrum(name, *arguments))

    async def _query(self, name: str, command: str) -> list[dict[str, Any]]:
        return list(json.loads(await self._wallet(name, command)))

    async def _create_wallet(self, name: str) -> None:
        settings = {
            "auto_connect": False,
            "config_version": 3,
            "lightning_forward_payments": name == HUB,
            "lightning_listen": f"127.0.0.1:{free_port()}",
            "nostr_relays": self._relay_url,
            "oneserver": True,
            "plugins": {"nwc": {"enabled": True, "relay": self._relay_url}},
            "server": f"127.0.0.1:{self._index_port}:t",
            "use_gossip": True,
        }
        folder = self._folder / name / "regtest"
        folder.mkdir(parents=True)
        (folder / "config").write_text(json.dumps(settings))
        await self._wallet(name, "--offline", "create")
        address = await self._wallet(name, "--offline", "getunusedaddress")
        await self._run(self._bitcoin("bitcoin-cli", "sendtoaddress", address, "1"))

    async def _require_open_channel(self, name: str) -> str:
        states = [channel["state"] for channel in await self._query(name, "list_channels")]
        if states != ["OPEN"]:
            raise CommandError(f"the channel of {name} is {states}")
        return name

    # Processes

    def _spawn(self, name: str, command: list[str], settings: dict[str, str] | None = None) -> None:
        with (self._folder / f"{name}.log").open("wb") as log:
            environment = settings or self._environment
            self._daemons.append(
                subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
            )

    async def _run(self, command: list[str]) -> str:
        process = await asyncio.create_subprocess_exec(
            *command, env=self._environment, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE
        )
        output, errors = await process.communicate()
        if process.returncode != 0:
            raise CommandError(f"{command[-3:]}: {(output + errors).decode()[-500:]}")
        return output.decode().strip()

    @staticmethod
    async def _retry(attempt: Callable[..., Awaitable[str]], *arguments: object) -> str:
        """The programs report that they are not ready only by failing."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            try:
                return await attempt(*arguments)
            except CommandError:
                if time.monotonic() > deadline:
                    raise
                await asyncio.sleep(1)
