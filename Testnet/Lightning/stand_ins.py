"""Two wallets that speak Nostr Wallet Connect through the relay, and move no real money. They start in a moment.

The provider's uses NIP-44, which Electrum lacks, and the renter's NIP-04. Both ciphers are those of rust-nostr.
"""

import asyncio
import hashlib
import json
import os
import time
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlencode

import bolt11
import nostr_sdk
import websockets
from network import WALLETS

INFO_KIND = 13194
REQUEST_KIND = 23194
RESPONSE_KIND = 23195
STARTING_SATOSHIS = 1_000_000
BUDGET_SATOSHIS = 5000
METHODS = ["get_info", "get_balance", "make_invoice", "pay_invoice", "lookup_invoice", "list_transactions"]

Document = dict[str, Any]


class WalletError(Exception):
    """An error code of NIP-47."""


@dataclass
class Invoice:
    payee: str
    millisatoshis: int
    description: str
    expiry: int
    created_at: int = field(default_factory=lambda: int(time.time()))
    preimage: bytes = field(default_factory=lambda: os.urandom(32))
    payer: str | None = None
    is_settled: bool = False
    is_hashed: bool = False

    @property
    def hash(self) -> bytes:
        return hashlib.sha256(self.preimage).digest()

    @property
    def text(self) -> str:
        return bolt11.encode(
            self.millisatoshis, self.hash, self.description, self.created_at, self.expiry, is_hashed=self.is_hashed
        )

    def document(self, viewer: str) -> Document:
        proof = {"preimage": self.preimage.hex(), "settled_at": self.created_at} if self.is_settled else {}
        return proof | {
            "type": "incoming" if viewer == self.payee else "outgoing",
            "state": "settled" if self.is_settled else "pending",
            "invoice": self.text,
            "payment_hash": self.hash.hex(),
            "amount": self.millisatoshis,
            "created_at": self.created_at,
        }


class StandIns:
    """The wallets' common ledger of invoices."""

    def __init__(self, relay_url: str) -> None:
        self._relay_url = relay_url
        self._invoices: list[Invoice] = []
        self._released = asyncio.Event()
        self._released.set()
        self._services = {name: Service(name, self) for name in WALLETS}

    async def start(self) -> dict[str, str]:
        return {name: await service.start(self._relay_url) for name, service in self._services.items()}

    async def hold(self, is_held: bool) -> None:
        if is_held:
            self._released.clear()
        else:
            self._released.set()

    async def in_flight(self) -> int:
        return sum(1 for invoice in self._invoices if invoice.payer == "renter" and not invoice.is_settled)

    async def received(self) -> int:
        return self._net_millisatoshis("provider") // 1000

    def stop(self) -> None:
        """They have no processes."""

    def _net_millisatoshis(self, name: str) -> int:
        settled = [invoice for invoice in self._invoices if invoice.is_settled]
        return sum(invoice.millisatoshis * (1 if invoice.payee == name else -1) for invoice in settled)

    async def answer(self, name: str, method: str, parameters: Document) -> Document:
        known = [invoice for invoice in self._invoices if name in (invoice.payee, invoice.payer)]
        match method:
            case "get_info":
                return {"network": "regtest", "methods": METHODS}
            case "get_balance":
                return {"balance": STARTING_SATOSHIS * 1000 + self._net_millisatoshis(name)}
            case "make_invoice":
                issued = Invoice(name, parameters["amount"], parameters["description"], parameters["expiry"])
                self._invoices.append(issued)
                return issued.document(name)
            case "pay_invoice":
                return await self._pay(name, parameters["invoice"])
            case "lookup_invoice":
                for invoice in known:
                    if invoice.hash.hex() == parameters["payment_hash"]:
                        return invoice.document(name)
                raise WalletError("NOT_FOUND")
            case "list_transactions":
                is_incoming = parameters["type"] == "incoming"
                paid = [one for one in reversed(known) if one.is_settled and (one.payee == name) == is_incoming]
                page = paid[parameters["offset"] :][: parameters["limit"]]
                return {"transactions": [invoice.document(name) for invoice in page]}
        raise WalletError("NOT_IMPLEMENTED")

    async def _pay(self, name: str, text: str) -> Document:
        invoice = next((invoice for invoice in self._invoices if invoice.text == text), None)
        if invoice is None or invoice.payer is not None:
            raise WalletError("PAYMENT_FAILED")
        if invoice.millisatoshis > BUDGET_SATOSHIS * 1000:
            raise WalletError("QUOTA_EXCEEDED")
        invoice.payer = name
        await self._released.wait()
        invoice.is_settled = True
        return {"preimage": invoice.preimage.hex()}


class Service:
    """One wallet's side of the relay."""

    def __init__(self, name: str, wallets: StandIns) -> None:
        self._name = name
        self._wallets = wallets
        self._uses_nip44 = name == "provider"
        self._keys = nostr_sdk.Keys.generate()
        self._client = nostr_sdk.Keys.generate()
        self._tasks: list[asyncio.Task[None]] = []

    async def start(self, relay_url: str) -> str:
        self._socket = await websockets.connect(relay_url, proxy=None)
        requests = {"kinds": [REQUEST_KIND], "authors": [self._client.public_key().to_hex()]}
        await self._socket.send(json.dumps(["REQ", "requests", requests]))
        await self._publish(INFO_KIND, " ".join(METHODS), [["encryption", "nip44_v2"]] if self._uses_nip44 else [])
        while json.loads(await self._socket.recv())[0] != "OK":
            pass
        self._tasks.append(asyncio.create_task(self._listen()))
        query = urlencode({"relay": relay_url, "secret": self._client.secret_key().to_hex()})
        return f"nostr+walletconnect://{self._keys.public_key().to_hex()}?{query}"

    async def _listen(self) -> None:
        async for text in self._socket:
            message = json.loads(text)
            if message[0] == "EVENT":
                self._tasks.append(asyncio.create_task(self._respond(message[2])))

    async def _respond(self, event: Document) -> None:
        secret, client = self._keys.secret_key(), self._client.public_key()
        decrypt = nostr_sdk.nip44_decrypt if self._uses_nip44 else nostr_sdk.nip04_decrypt
        request = json.loads(decrypt(secret, client, event["content"]))
        try:
            body = {"result": await self._wallets.answer(self._name, request["method"], request["params"])}
        except WalletError as error:
            body = {"error": {"code": str(error), "message": "the stand-in refuses"}}
        text = json.dumps({"result_type": request["method"], **body})
        if self._uses_nip44:
            content = nostr_sdk.nip44_encrypt(secret, client, text, nostr_sdk.Nip44Version.V2)
        else:
            content = nostr_sdk.nip04_encrypt(secret, client, text)
        await self._publish(RESPONSE_KIND, content, [["p", client.to_hex()], ["e", event["id"]]])

    async def _publish(self, kind: int, content: str, tags: list[list[str]]) -> None:
        builder = nostr_sdk.EventBuilder(nostr_sdk.Kind(kind), content).tags([nostr_sdk.Tag.parse(tag) for tag in tags])
        await self._socket.send(f'["EVENT",{builder.finalize(self._keys).as_json()}]')
