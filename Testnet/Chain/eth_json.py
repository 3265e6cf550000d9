"""Blocks, transactions, receipts and logs as JSON, with geth's field names."""

from blockchain import Block, Receipt
from evm import BASE_FEE_WEI, BLOCK_GAS_LIMIT, EIP_1559_TYPE, Log, Transaction
from wire import JSONObject, to_hex


def block_json(block: Block) -> JSONObject:
    receipts = [block.receipt] if block.receipt else []
    return {
        "number": hex(block.number),
        "hash": to_hex(block.hash),
        "parentHash": to_hex(block.parent_hash),
        "stateRoot": to_hex(block.state_root),
        "timestamp": hex(block.timestamp),
        "baseFeePerGas": hex(BASE_FEE_WEI),
        "gasLimit": hex(BLOCK_GAS_LIMIT),
        "gasUsed": hex(sum(receipt.outcome.gas_used for receipt in receipts)),
        "transactions": [to_hex(receipt.transaction.hash) for receipt in receipts],
    }


def full_block_json(block: Block, chain_id: int) -> JSONObject:
    transactions = [transaction_json(block.receipt.transaction, block, chain_id)] if block.receipt else []
    return block_json(block) | {"transactions": transactions}


def position_json(block: Block | None) -> JSONObject:
    """Where a transaction is. The fields are null while it is in the mempool."""
    if block is None:
        return {"blockHash": None, "blockNumber": None, "transactionIndex": None}
    return {"blockHash": to_hex(block.hash), "blockNumber": hex(block.number), "transactionIndex": "0x0"}


def transaction_json(transaction: Transaction, block: Block | None, chain_id: int) -> JSONObject:
    return position_json(block) | {
        "hash": to_hex(transaction.hash),
        "type": hex(EIP_1559_TYPE),
        "chainId": hex(chain_id),
        "from": to_hex(transaction.call.sender),
        "to": to_hex(transaction.call.to),
        "nonce": hex(transaction.nonce),
        "input": to_hex(transaction.call.data),
        "value": hex(transaction.call.value),
        "gas": hex(transaction.gas),
        "maxFeePerGas": hex(transaction.max_fee),
        "maxPriorityFeePerGas": hex(transaction.priority_fee),
    }


def receipt_json(receipt: Receipt, block: Block) -> JSONObject:
    transaction = receipt.transaction
    outcome = receipt.outcome
    return position_json(block) | {
        "transactionHash": to_hex(transaction.hash),
        "type": hex(EIP_1559_TYPE),
        "from": to_hex(transaction.call.sender),
        "to": to_hex(transaction.call.to),
        "contractAddress": None,
        "status": hex(outcome.succeeded),
        "gasUsed": hex(outcome.gas_used),
        "cumulativeGasUsed": hex(outcome.gas_used),
        "effectiveGasPrice": hex(transaction.gas_price),
        "l1Fee": hex(transaction.data_fee),
        "logs": [log_json(log, index, transaction, block) for index, log in enumerate(outcome.logs)],
    }


def log_json(log: Log, index: int, transaction: Transaction, block: Block) -> JSONObject:
    return position_json(block) | {
        "transactionHash": to_hex(transaction.hash),
        "logIndex": hex(index),
        "address": to_hex(log.address),
        "topics": [to_hex(topic) for topic in log.topics],
        "data": to_hex(log.data),
        "removed": False,
    }
