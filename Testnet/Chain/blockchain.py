"""The blocks, their clock, and the state after each of them."""

import time
from dataclasses import dataclass

from evm import EMPTY_STATE_ROOT, BlockContext, Call, Outcome, State, StateDatabase, Transaction, keccak

MAXIMUM_CACHED_CALLS = 2048


@dataclass(frozen=True, slots=True)
class Receipt:
    transaction: Transaction
    outcome: Outcome


@dataclass(frozen=True, slots=True)
class Block:
    """A block has at most one transaction. An empty one shares its parent's state, so it takes about 200 bytes."""

    number: int
    hash: bytes
    parent_hash: bytes
    timestamp: int
    state_root: bytes
    receipt: Receipt | None


class Blockchain:
    def __init__(self, chain_id: int, genesis_code: dict[bytes, bytes]) -> None:
        self.chain_id = chain_id
        self.added_seconds = 0
        self._database = StateDatabase()
        self._blocks_by_transaction: dict[bytes, Block] = {}
        self._cached_calls: dict[tuple[bytes, Call], Outcome] = {}
        # It is hashed into each block, so the blocks after a reorganization differ from those that they replace.
        self._reorganizations = 0

        timestamp = int(time.time())
        state = State(self._database, EMPTY_STATE_ROOT, BlockContext(chain_id, 0, timestamp))
        for address, code in genesis_code.items():
            state.set_code(address, code)
        root = state.commit()
        self.blocks = [Block(0, keccak(root + timestamp.to_bytes(8)), bytes(32), timestamp, root, None)]

    @property
    def head(self) -> Block:
        return self.blocks[-1]

    def block_with(self, transaction_hash: bytes) -> Block | None:
        return self._blocks_by_transaction.get(transaction_hash)

    def state_at(self, block: Block) -> State:
        return State(self._database, block.state_root, BlockContext(self.chain_id, block.number, block.timestamp))

    def simulate(self, call: Call, block: Block) -> Outcome:
        """Runs a call and discards its changes.

        Nodes repeat the same calls at every block. The cache is keyed by the state, which empty blocks do not change.
        """
        key = (block.state_root, call)
        if cached := self._cached_calls.get(key):
            return cached
        state = self.state_at(block)
        outcome = state.run(call)
        if not state.context.was_read:
            if len(self._cached_calls) >= MAXIMUM_CACHED_CALLS:
                self._cached_calls.clear()
            self._cached_calls[key] = outcome
        return outcome

    def next_state(self) -> State:
        """The state on which the next block is built."""
        return State(self._database, self.head.state_root, self._next_context())

    def mine(self, state: State, receipt: Receipt) -> None:
        """Adds the block for a state from `next_state`, on which the receipt's transaction has run."""
        self._append(state.context, state.commit(), receipt)
        self._blocks_by_transaction[receipt.transaction.hash] = self.head

    def mine_empty(self, count: int = 1) -> None:
        for _ in range(count):
            self._append(self._next_context(), self.head.state_root, None)

    def reorganize(self, ancestor: Block) -> None:
        """Replaces the blocks after the ancestor with a longer run of empty ones."""
        dropped = self.blocks[ancestor.number + 1 :]
        del self.blocks[ancestor.number + 1 :]
        for block in dropped:
            if block.receipt is not None:
                del self._blocks_by_transaction[block.receipt.transaction.hash]
        self._reorganizations += 1
        self.mine_empty(len(dropped) + 1)

    def _next_context(self) -> BlockContext:
        # Blocks of the same second share a timestamp, as on Arbitrum, so the chain never runs ahead of the clock.
        timestamp = max(self.head.timestamp, int(time.time()) + self.added_seconds)
        return BlockContext(self.chain_id, len(self.blocks), timestamp)

    def _append(self, context: BlockContext, state_root: bytes, receipt: Receipt | None) -> None:
        parent_hash = self.head.hash
        header = parent_hash + state_root + context.timestamp.to_bytes(8) + self._reorganizations.to_bytes(8)
        block = Block(context.block_number, keccak(header), parent_hash, context.timestamp, state_root, receipt)
        self.blocks.append(block)
