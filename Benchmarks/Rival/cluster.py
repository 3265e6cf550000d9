"""What the two systems have in common: some servers on loopback, and the work that they are given."""

import abc
import asyncio
import contextlib
import socket
import subprocess
import time
from collections.abc import Awaitable, Callable, Iterable
from pathlib import Path

PATIENCE_SECONDS = 120


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


async def wait_for(condition: Callable[[], Awaitable[bool]], *passing: type[Exception]) -> None:
    """Polls until the condition holds. `passing` are the errors of a server that is still starting."""
    async with asyncio.timeout(PATIENCE_SECONDS):
        while True:
            with contextlib.suppress(*passing):
                if await condition():
                    return
            await asyncio.sleep(0.02)


class Cluster(abc.ABC):
    """The first server has the buyer, the second the seller, and the others only keep copies."""

    # By then, a server has written what it held back.
    settling_seconds: float

    def __init__(self, program: str, folder: Path, size: int, cleanup: contextlib.AsyncExitStack) -> None:
        self.program = program
        self.folders = [folder / str(number) for number in range(size)]
        self.cleanup = cleanup
        self.servers: list[subprocess.Popen[bytes]] = []
        folder.mkdir()

    def launch(self, folder: Path, arguments: Iterable[str], environment: dict[str, str]) -> None:
        with folder.with_suffix(".log").open("wb") as log:
            server = subprocess.Popen(
                [self.program, *arguments], env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        self.servers.append(server)
        self.cleanup.enter_context(server)
        self.cleanup.callback(server.kill)

    def new_folder(self) -> Path:
        self.folders.append(self.folders[0].with_name(str(len(self.folders))))
        return self.folders[-1]

    def processor_seconds(self, first: int = 0) -> float:
        """Of the servers from `first` on. A process's clock has the id that clock_getcpuclockid(3) returns."""
        return sum(time.clock_gettime((~server.pid << 3) | 2) for server in self.servers[first:])

    def bystander_bytes(self) -> int:
        """What the last server has sent to the disk."""
        lines = Path(f"/proc/{self.servers[-1].pid}/io").read_text().splitlines()
        return int(dict(line.split(": ") for line in lines)["write_bytes"])

    @abc.abstractmethod
    async def start(self) -> None:
        """Returns when every server takes part."""

    @abc.abstractmethod
    async def begin_round(self) -> None:
        """Chooses the server that takes the next orders."""

    @abc.abstractmethod
    async def place(self) -> None:
        """Submits one order that does not trade, and returns when it is durable."""

    @abc.abstractmethod
    async def wait_for_copies(self) -> None:
        """Returns when every server has every order."""

    @abc.abstractmethod
    async def fill(self, count: int) -> None:
        """Gives the only server so many orders, by whatever way is quick."""

    @abc.abstractmethod
    async def add_newcomer(self) -> None:
        """Starts one more server, without any order."""

    @abc.abstractmethod
    async def open_market(self) -> None:
        """Prepares for `trade`."""

    @abc.abstractmethod
    async def trade(self) -> None:
        """Buys, and returns when the buyer has heard of its receipt."""
