"""The test_* methods, with which a test or the testnet controls the chain. Faults do not affect them."""

import re
from collections.abc import Callable

from blockchain import Block, Blockchain, Receipt
from contracts import ISSUER, TOKEN, calldata
from evm import Call, State, Transaction, keccak
from faults import Faults
from mempool import Mempool
from wire import JSONObject, invalid, parse_address, parse_boolean, parse_integer, to_hex

# The account from which test_payLink pays.
LINK_PAYER = bytes.fromhex("1000000000000000000000000000000000000002")
MAXIMUM_BLOCKS = 1_000_000
MAXIMUM_SECONDS = 2**32


class ControlMethods:
    """A method that changes the token mines a block with one transaction, and returns that transaction's hash."""

    def __init__(self, chain: Blockchain, mempool: Mempool, faults: Faults) -> None:
        self._chain = chain
        self._mempool = mempool
        self._faults = faults
        self._snapshots: list[Block] = []

    def by_name(self) -> dict[str, Callable[..., object]]:
        return {
            "test_balances": self.balances,
            "test_fund": self.fund,
            "test_increaseTime": self.increase_time,
            "test_mine": self.mine,
            "test_payLink": self.pay_link,
            "test_reorganize": self.reorganize,
            "test_setBlocked": self.set_blocked,
            "test_setFaults": self.set_faults,
            "test_setPaused": self.set_paused,
            "test_snapshot": self.snapshot,
        }

    def balances(self, address: object) -> JSONObject:
        account = parse_address(address)
        head = self._chain.head
        tokens = self._chain.simulate(Call(ISSUER, TOKEN, calldata("balanceOf(address)", account)), head)
        wei = self._chain.state_at(head).balance(account)
        return {"tokens": int.from_bytes(tokens.output), "wei": str(wei)}

    def fund(self, address: object, token_units: object, wei: object) -> str:
        """Adds to both balances of an address."""
        account = parse_address(address)
        state = self._chain.next_state()
        state.add_balance(account, parse_integer(wei))
        return self._transact(state, mint(account, parse_integer(token_units)))

    def pay_link(self, link: object) -> str:
        """Pays an EIP-681 link for a transfer of the token, as a wallet would."""
        prefix = f"ethereum:{to_hex(TOKEN)}@{self._chain.chain_id}/transfer?"
        found = re.fullmatch(re.escape(prefix) + r"address=(\w+)&uint256=(\d+)", str(link).strip())
        if not found:
            raise invalid(link, f"{prefix}address=ADDRESS&uint256=UNITS")
        receiver = parse_address(found[1])
        units = parse_integer(found[2])
        state = self._chain.next_state()
        state.run(mint(LINK_PAYER, units)).require_success()
        return self._transact(state, Call(LINK_PAYER, TOKEN, calldata("transfer(address,uint256)", receiver, units)))

    def set_paused(self, is_paused: object) -> str:
        data = calldata("setPaused(bool)", parse_boolean(is_paused))
        return self._transact(self._chain.next_state(), Call(ISSUER, TOKEN, data))

    def set_blocked(self, address: object, is_blocked: object) -> str:
        data = calldata("setBlocked(address,bool)", parse_address(address), parse_boolean(is_blocked))
        return self._transact(self._chain.next_state(), Call(ISSUER, TOKEN, data))

    def mine(self, count: object) -> bool:
        self._chain.mine_empty(parse_integer(count, MAXIMUM_BLOCKS))
        return True

    def increase_time(self, seconds: object) -> bool:
        self._chain.added_seconds += parse_integer(seconds, MAXIMUM_SECONDS)
        self._chain.mine_empty()
        return True

    def snapshot(self) -> int:
        self._snapshots.append(self._chain.head)
        return len(self._snapshots) - 1

    def reorganize(self, snapshot_id: object) -> bool:
        """Drops the blocks after a snapshot. Their transactions do not return to the mempool, and the clock stays."""
        index = parse_integer(snapshot_id)
        if index >= len(self._snapshots):
            raise invalid(snapshot_id, "a result of test_snapshot")
        ancestor = self._snapshots[index]
        if self._chain.blocks[ancestor.number] is not ancestor:
            raise invalid(snapshot_id, "a snapshot whose block has not been dropped")
        self._chain.reorganize(ancestor)
        return True

    def set_faults(self, faults: object) -> bool:
        self._faults.replace(faults)
        self._mempool.mine_ready()
        return True

    def _transact(self, state: State, call: Call) -> str:
        """Mines a call as a transaction that needs no signature."""
        transaction = Transaction(keccak(self._chain.head.hash + call.data), call, state.nonce(call.sender))
        outcome = state.run(call).require_success()
        self._chain.mine(state, Receipt(transaction, outcome))
        return to_hex(transaction.hash)


def mint(receiver: bytes, units: int) -> Call:
    return Call(ISSUER, TOKEN, calldata("mint(address,uint256)", receiver, units))
