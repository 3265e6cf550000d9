"""What the tests need of a Lightning network, whether its wallets are real or not."""

import socket
from typing import Protocol

WALLETS = ("renter", "provider")


class Network(Protocol):
    """A renter's wallet and a provider's, which can pay each other."""

    async def start(self) -> dict[str, str]:
        """Returns each wallet's connection string, with the relay's plain address."""

    async def hold(self, is_held: bool) -> None:
        """Keeps the provider's wallet from settling the payments that reach it, or lets it again."""

    async def in_flight(self) -> int:
        """The number of the renter's payments that have neither settled nor failed."""

    async def received(self) -> int:
        """The satoshis that the provider has received, less those that it has sent, without routing fees."""

    def stop(self) -> None:
        """Ends all processes."""


def free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])
