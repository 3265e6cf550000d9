"""Runs calls and transactions on py-evm. No other module uses its types.

Only its state and its interpreter are used. Its own chain needs a later timestamp for every block, which makes time run
ahead when there are several blocks in a second.
"""

from dataclasses import dataclass

from eth.abc import ComputationAPI
from eth.constants import SECPK1_N
from eth.db.atomic import AtomicDB
from eth.exceptions import Revert
from eth.vm.forks.cancun.state import CancunState
from eth.vm.forks.london.transactions import LondonTypedTransaction
from eth.vm.message import Message
from eth_hash.auto import keccak as keccak_backend
from wire import RPCError

BASE_FEE_WEI = 10_000_000
BLOCK_GAS_LIMIT = 30_000_000
# As on a rollup. It is about 1 % of what a deposit costs.
DATA_FEE_WEI_PER_BYTE = 30_000_000
ZERO_ADDRESS = bytes(20)
EIP_1559_TYPE = 2


def keccak(data: bytes) -> bytes:
    return bytes(keccak_backend(data))


# The root of a trie without entries.
EMPTY_STATE_ROOT = keccak(b"\x80")


@dataclass(frozen=True, slots=True)
class Call:
    sender: bytes
    to: bytes
    data: bytes = b""
    value: int = 0

    @property
    def intrinsic_gas(self) -> int:
        """What a transaction costs before any code runs."""
        zeros = self.data.count(0)
        return 21_000 + 4 * zeros + 16 * (len(self.data) - zeros)


@dataclass(frozen=True, slots=True)
class Transaction:
    """An EIP-1559 transaction. Those of the control methods have no signed bytes and pay no fees."""

    hash: bytes
    call: Call
    nonce: int
    gas: int = BLOCK_GAS_LIMIT
    max_fee: int = 0
    priority_fee: int = 0
    signed_bytes: bytes = b""

    @staticmethod
    def decode(signed_bytes: bytes, chain_id: int) -> "Transaction":
        """Checks everything that does not depend on the state."""
        if signed_bytes[:1] != bytes([EIP_1559_TYPE]):
            raise RPCError("transaction type not supported")
        try:
            signed = LondonTypedTransaction.decode(signed_bytes)
            sender = signed.sender
        except Exception as error:
            # The libraries for RLP and signatures have no common error type.
            raise RPCError(f"invalid transaction: {error}") from error
        if signed.chain_id != chain_id:
            raise RPCError(f"invalid chain id for signer: have {signed.chain_id} want {chain_id}")
        if not signed.to:
            raise RPCError("this chain does not support contract creation")
        if signed.gas < signed.intrinsic_gas:
            raise RPCError(f"intrinsic gas too low: gas {signed.gas}, minimum needed {signed.intrinsic_gas}")
        if signed.gas > BLOCK_GAS_LIMIT:
            raise RPCError("exceeds block gas limit")
        if signed.max_priority_fee_per_gas > signed.max_fee_per_gas:
            raise RPCError("max priority fee per gas higher than max fee per gas")
        if signed.s > SECPK1_N // 2:
            raise RPCError("invalid sender: invalid transaction v, r, s values")
        return Transaction(
            hash=keccak(signed_bytes),
            call=Call(sender, signed.to, signed.data, signed.value),
            nonce=signed.nonce,
            gas=signed.gas,
            max_fee=signed.max_fee_per_gas,
            priority_fee=signed.max_priority_fee_per_gas,
            signed_bytes=signed_bytes,
        )

    @property
    def gas_price(self) -> int:
        return min(self.max_fee, BASE_FEE_WEI + self.priority_fee)

    @property
    def data_fee(self) -> int:
        return len(self.signed_bytes) * DATA_FEE_WEI_PER_BYTE

    @property
    def maximum_cost(self) -> int:
        return self.gas * self.max_fee + self.data_fee + self.call.value


@dataclass(frozen=True, slots=True)
class Log:
    address: bytes
    topics: tuple[bytes, ...]
    data: bytes


@dataclass(frozen=True, slots=True)
class Outcome:
    """The result of running a call."""

    succeeded: bool
    gas_used: int
    output: bytes
    logs: tuple[Log, ...]
    # A failure other than a revert, such as running out of gas.
    exception: str | None

    def require_success(self) -> "Outcome":
        if self.exception is not None:
            raise RPCError(self.exception)
        if not self.succeeded:
            raise RPCError.reverted(self.output)
        return self


class BlockContext:
    """The fields of py-evm's execution context that the contracts can read.

    It notes whether they have read the number or the time. If not, the result holds for every block with this state.
    """

    coinbase = ZERO_ADDRESS
    base_fee_per_gas = BASE_FEE_WEI
    gas_limit = BLOCK_GAS_LIMIT

    def __init__(self, chain_id: int, number: int, timestamp: int) -> None:
        self.chain_id = chain_id
        self.was_read = False
        self._number = number
        self._timestamp = timestamp

    @property
    def block_number(self) -> int:
        self.was_read = True
        return self._number

    @property
    def timestamp(self) -> int:
        self.was_read = True
        return self._timestamp


class StateDatabase:
    """Every state that has been committed, in memory."""

    def __init__(self) -> None:
        self.nodes = AtomicDB()


class State:
    """A working copy of the accounts. Its changes are lost unless they are committed."""

    def __init__(self, database: StateDatabase, root: bytes, context: BlockContext) -> None:
        self.context = context
        self._state = CancunState(database.nodes, context, root)

    def balance(self, address: bytes) -> int:
        return int(self._state.get_balance(address))

    def nonce(self, address: bytes) -> int:
        return int(self._state.get_nonce(address))

    def add_balance(self, address: bytes, wei: int) -> None:
        self._state.delta_balance(address, wei)

    def set_code(self, address: bytes, code: bytes) -> None:
        self._state.set_code(address, code)

    def commit(self) -> bytes:
        """Stores the state and returns its root."""
        self._state.persist()
        return bytes(self._state.state_root)

    def run(self, call: Call) -> Outcome:
        """Runs a call without fees. The gas is counted before refunds, so it is what a gas limit has to cover."""
        balance = self.balance(call.sender) if call.value > 0 else 0
        if balance < call.value:
            raise RPCError(f"insufficient funds for gas * price + value: have {balance} want {call.value}")
        self._state.increment_nonce(call.sender)
        self._state.mark_address_warm(call.sender)
        self._state.mark_address_warm(call.to)
        message = Message(
            gas=BLOCK_GAS_LIMIT,
            to=call.to,
            sender=call.sender,
            value=call.value,
            data=call.data,
            code=self._state.get_code(call.to),
        )
        origin = self._state.get_transaction_context_class()(gas_price=0, origin=call.sender)
        computation = self._state.computation_class.apply_message(self._state, message, origin)
        return outcome_of(computation, call.intrinsic_gas + computation.get_gas_used())

    def apply(self, transaction: Transaction) -> Outcome:
        """Runs a signed transaction that has the right nonce and enough funds, and charges its fee."""
        computation = self._state.apply_transaction(LondonTypedTransaction.decode(transaction.signed_bytes))
        self.add_balance(transaction.call.sender, -transaction.data_fee)
        gas_before_refund = transaction.gas - computation.get_gas_remaining()
        refund = self._state.transaction_executor_class.calculate_gas_refund(computation, gas_before_refund)
        return outcome_of(computation, gas_before_refund - refund)


def outcome_of(computation: ComputationAPI, gas_used: int) -> Outcome:
    logs = [
        Log(address, tuple(topic.to_bytes(32) for topic in topics), bytes(data))
        for address, topics, data in computation.get_log_entries()
    ]
    has_exception = computation.is_error and not isinstance(computation.error, Revert)
    exception = repr(computation.error) if has_exception else None
    return Outcome(computation.is_success, gas_used, bytes(computation.output), tuple(logs), exception)
