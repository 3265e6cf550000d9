"""Accepts transactions by geth's rules and with its messages, and mines each one as soon as it can."""

from blockchain import Blockchain, Receipt
from evm import BASE_FEE_WEI, Transaction
from faults import Faults
from wire import RPCError

REPLACEMENT_PERCENT = 110


class Mempool:
    """A transaction waits here while its fees are too low or an earlier nonce is missing."""

    def __init__(self, chain: Blockchain, faults: Faults) -> None:
        self._chain = chain
        self._faults = faults
        self._by_sender_and_nonce: dict[tuple[bytes, int], Transaction] = {}

    def find(self, transaction_hash: bytes) -> Transaction | None:
        waiting = self._by_sender_and_nonce.values()
        return next((transaction for transaction in waiting if transaction.hash == transaction_hash), None)

    def submit(self, transaction: Transaction) -> None:
        if self.find(transaction.hash):
            raise RPCError("already known")
        sender = transaction.call.sender
        state = self._chain.state_at(self._chain.head)
        next_nonce = state.nonce(sender)
        if transaction.nonce < next_nonce:
            raise RPCError(f"nonce too low: next nonce {next_nonce}, tx nonce {transaction.nonce}")
        balance = state.balance(sender)
        cost = transaction.maximum_cost
        if balance < cost:
            raise RPCError(f"insufficient funds for gas * price + value: balance {balance}, tx cost {cost}")
        earlier = self._by_sender_and_nonce.get((sender, transaction.nonce))
        if earlier is not None and not outbids(transaction, earlier):
            raise RPCError("replacement transaction underpriced")
        self._by_sender_and_nonce[sender, transaction.nonce] = transaction
        self.mine_ready()

    def mine_ready(self) -> None:
        """Mines every transaction that no longer has to wait. One pass suffices, because it goes by nonce."""
        for (sender, nonce), transaction in sorted(self._by_sender_and_nonce.items()):
            tip = transaction.gas_price - BASE_FEE_WEI
            if tip < self._faults.min_priority_fee:
                continue
            state = self._chain.next_state()
            if nonce != state.nonce(sender):
                continue
            del self._by_sender_and_nonce[sender, nonce]
            # An earlier transaction or a reorganization may have taken the funds. Then geth drops it too.
            if state.balance(sender) >= transaction.maximum_cost:
                outcome = state.apply(transaction)
                self._chain.mine(state, Receipt(transaction, outcome))


def outbids(new: Transaction, old: Transaction) -> bool:
    fees = [(new.max_fee, old.max_fee), (new.priority_fee, old.priority_fee)]
    return all(offered > before and offered * 100 >= before * REPLACEMENT_PERCENT for offered, before in fees)
