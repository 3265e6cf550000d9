"""The eth_* methods that a node uses."""

from collections.abc import Callable

from blockchain import Block, Blockchain
from eth_json import block_json, full_block_json, log_json, receipt_json, transaction_json
from evm import ZERO_ADDRESS, Call, Outcome, Transaction
from faults import Faults
from log_filter import LogFilter
from mempool import Mempool
from wire import (
    ErrorCode,
    JSONObject,
    RPCError,
    parse_address,
    parse_boolean,
    parse_data,
    parse_hash,
    parse_object,
    parse_quantity,
    to_hex,
)

# It ignores the fault min_priority_fee, so that a client that follows it gets stuck.
SUGGESTED_TIP_WEI = 1_000_000
LATEST = "latest"


class EthMethods:
    def __init__(self, chain: Blockchain, mempool: Mempool, faults: Faults) -> None:
        self._chain = chain
        self._mempool = mempool
        self._faults = faults

    def by_name(self) -> dict[str, Callable[..., object]]:
        return {
            "eth_blockNumber": lambda: hex(self._head_number),
            "eth_call": self.call,
            "eth_chainId": self.chain_id,
            "eth_estimateGas": self.estimate_gas,
            "eth_getBalance": self.balance,
            "eth_getBlockByNumber": self.block_by_number,
            "eth_getLogs": self.logs,
            "eth_getTransactionByHash": self.transaction_by_hash,
            "eth_getTransactionCount": self.transaction_count,
            "eth_getTransactionReceipt": self.transaction_receipt,
            "eth_maxPriorityFeePerGas": lambda: hex(SUGGESTED_TIP_WEI),
            "eth_sendRawTransaction": self.send_raw_transaction,
        }

    def chain_id(self) -> str:
        return hex(self._chain.chain_id if self._faults.chain_id is None else self._faults.chain_id)

    def block_by_number(self, tag: object, with_transactions: object) -> JSONObject | None:
        number = self._number(tag)
        if number > self._head_number:
            return None
        block = self._chain.blocks[number]
        return full_block_json(block, self._chain.chain_id) if parse_boolean(with_transactions) else block_json(block)

    def balance(self, address: object, tag: object) -> str:
        state = self._chain.state_at(self._block(tag))
        return hex(state.balance(parse_address(address)))

    def transaction_count(self, address: object, tag: object) -> str:
        state = self._chain.state_at(self._block(tag))
        return hex(state.nonce(parse_address(address)))

    def call(self, request: object, tag: object = LATEST) -> str:
        return to_hex(self._simulate(request, tag).output)

    def estimate_gas(self, request: object, tag: object = LATEST) -> str:
        """One execution and a margin, where a real node searches for the lowest limit that works."""
        outcome = self._simulate(request, tag)
        # Each nested call holds back 1/64 of the gas, and a write to storage needs 2,300 to spare.
        return hex(outcome.gas_used + outcome.gas_used // 8)

    def send_raw_transaction(self, signed: object) -> str:
        transaction = Transaction.decode(parse_data(signed), self._chain.chain_id)
        self._mempool.submit(transaction)
        return to_hex(transaction.hash)

    def transaction_by_hash(self, value: object) -> JSONObject | None:
        transaction_hash = parse_hash(value)
        block = self._visible_block_with(transaction_hash)
        transaction = block.receipt.transaction if block and block.receipt else self._mempool.find(transaction_hash)
        return transaction_json(transaction, block, self._chain.chain_id) if transaction else None

    def transaction_receipt(self, value: object) -> JSONObject | None:
        block = self._visible_block_with(parse_hash(value))
        return receipt_json(block.receipt, block) if block and block.receipt else None

    def logs(self, value: object) -> list[JSONObject]:
        query = parse_object(value)
        log_filter = LogFilter(query)
        first = self._number(query.get("fromBlock", LATEST))
        last = self._number(query.get("toBlock", LATEST))
        if first > last:
            raise RPCError("invalid block range params")
        limit = self._faults.max_log_range
        if limit is not None and last - first + 1 > limit:
            raise RPCError(f"block range too large: at most {limit} blocks are allowed", ErrorCode.LIMIT_EXCEEDED)

        # Many servers silently leave out the blocks that they do not have yet, so a client has to cope with that.
        last = min(last, self._head_number)
        return [
            log_json(log, index, block.receipt.transaction, block)
            for block in self._chain.blocks[first : last + 1]
            if block.receipt is not None
            for index, log in enumerate(block.receipt.outcome.logs)
            if log_filter.matches(log)
        ]

    @property
    def _head_number(self) -> int:
        """The newest block that the server admits to having."""
        return max(0, self._chain.head.number - self._faults.lag)

    def _number(self, tag: object) -> int:
        return self._head_number if tag == LATEST else parse_quantity(tag)

    def _block(self, tag: object) -> Block:
        number = self._number(tag)
        if number > self._head_number:
            raise RPCError("header not found")
        if self._faults.kept_states is not None and number <= self._head_number - self._faults.kept_states:
            raise RPCError("missing trie node")
        return self._chain.blocks[number]

    def _visible_block_with(self, transaction_hash: bytes) -> Block | None:
        block = self._chain.block_with(transaction_hash)
        return block if block and block.number <= self._head_number else None

    def _simulate(self, request: object, tag: object) -> Outcome:
        fields = parse_object(request)
        call = Call(
            sender=parse_address(fields["from"]) if "from" in fields else ZERO_ADDRESS,
            to=parse_address(fields.get("to")),
            data=parse_data(fields.get("input", fields.get("data", "0x"))),
            value=parse_quantity(fields.get("value", "0x0")),
        )
        return self._chain.simulate(call, self._block(tag)).require_success()
