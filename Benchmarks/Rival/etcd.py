"""etcd with its default settings, used through gRPC. An order is one key, and a trade is two signed ones."""

import os
from pathlib import Path
from typing import Any

import grpc
from cluster import Cluster, free_port, wait_for
from etcd3 import etcdrpc
from nacl.signing import SigningKey

# As in a node's feed: an entry with one order, and the terms of a trade.
ORDER_BYTES = 190
TERMS_BYTES = 300
# An offer among many in one entry.
GROUPED_ORDER_BYTES = 40
PUTS_PER_TRANSACTION = 125


class Etcd(Cluster):
    settling_seconds = 5

    async def start(self) -> None:
        self.revision_count = 0
        self.peers = {folder.name: f"http://127.0.0.1:{free_port()}" for folder in self.folders}
        self.channels: list[grpc.aio.Channel] = []
        for folder in self.folders:
            await self.run(folder, "new")
        await self.wait_for_copies()
        await self.begin_round()

    async def run(self, folder: Path, cluster_state: str) -> None:
        address = f"127.0.0.1:{free_port()}"
        settings = {
            "ETCD_NAME": folder.name,
            "ETCD_DATA_DIR": str(folder),
            "ETCD_INITIAL_CLUSTER": ",".join(f"{name}={url}" for name, url in self.peers.items()),
            "ETCD_INITIAL_CLUSTER_STATE": cluster_state,
            "ETCD_INITIAL_ADVERTISE_PEER_URLS": self.peers[folder.name],
            "ETCD_LISTEN_PEER_URLS": self.peers[folder.name],
            "ETCD_ADVERTISE_CLIENT_URLS": f"http://{address}",
            "ETCD_LISTEN_CLIENT_URLS": f"http://{address}",
        }
        self.launch(folder, [], settings)
        channel = grpc.aio.insecure_channel(address, options=[("grpc.enable_http_proxy", 0)])
        self.channels.append(await self.cleanup.enter_async_context(channel))

    async def statuses(self) -> list[Any]:
        return [await etcdrpc.MaintenanceStub(channel).Status(etcdrpc.StatusRequest()) for channel in self.channels]

    async def begin_round(self) -> None:
        # Requests go to the leader, which is etcd's fastest way.
        for channel, status in zip(self.channels, await self.statuses(), strict=True):
            if status.header.member_id == status.leader:
                self.leader, self.store = channel, etcdrpc.KVStub(channel)

    async def put(self, value: bytes) -> None:
        self.revision_count += 1
        await self.store.Put(etcdrpc.PutRequest(key=b"k%d" % self.revision_count, value=value))

    async def place(self) -> None:
        await self.put(os.urandom(ORDER_BYTES))

    async def wait_for_copies(self) -> None:
        async def has_copies() -> bool:
            statuses = await self.statuses()
            return all(status.leader and status.header.revision > self.revision_count for status in statuses)

        await wait_for(has_copies, grpc.aio.AioRpcError)

    async def fill(self, count: int) -> None:
        for _ in range(count // PUTS_PER_TRANSACTION):
            keys = [os.urandom(32) for _ in range(PUTS_PER_TRANSACTION)]
            puts = [{"key": key, "value": os.urandom(GROUPED_ORDER_BYTES)} for key in keys]
            await self.store.Txn(etcdrpc.TxnRequest(success=[{"request_put": put} for put in puts]))
            self.revision_count += 1

    async def add_newcomer(self) -> None:
        folder = self.new_folder()
        url = self.peers[folder.name] = f"http://127.0.0.1:{free_port()}"

        async def is_added() -> bool:
            return bool(await etcdrpc.ClusterStub(self.leader).MemberAdd(etcdrpc.MemberAddRequest(peerURLs=[url])))

        # It refuses while the last newcomer is still new.
        await wait_for(is_added, grpc.aio.AioRpcError)
        await self.run(folder, "existing")

    async def open_market(self) -> None:
        self.buyer, self.seller = SigningKey.generate(), SigningKey.generate()
        self.watch = etcdrpc.WatchStub(self.leader).Watch()
        await self.watch.write(etcdrpc.WatchRequest(create_request={"key": b"k", "range_end": b"l"}))
        await self.watch.read()

    async def trade(self) -> None:
        statement = os.urandom(TERMS_BYTES)
        for party in (self.buyer, self.seller):
            await self.put(bytes(party.sign(statement)))
            statement = party.verify_key.verify((await self.watch.read()).events[0].kv.value)
