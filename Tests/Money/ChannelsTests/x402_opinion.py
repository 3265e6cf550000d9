"""A second opinion on channel ids, signatures, calldata and transactions, from x402's library and eth-account.

x402_opinion.py FILE reads a JSON list of cases and prints a JSON list with one answer for each.
"""

import json
import sys
from pathlib import Path

from eth_account import Account
from eth_utils import to_checksum_address, to_hex
from web3 import Web3
from x402.mechanisms.evm.batch_settlement.abi import BATCH_SETTLEMENT_ABI
from x402.mechanisms.evm.batch_settlement.client.voucher import sign_voucher
from x402.mechanisms.evm.batch_settlement.constants import (
    BATCH_SETTLEMENT_ADDRESS,
    ERC3009_DEPOSIT_COLLECTOR_ADDRESS,
    RECEIVE_AUTHORIZATION_TYPES,
)
from x402.mechanisms.evm.batch_settlement.encoding import build_erc3009_collector_data, build_erc3009_deposit_nonce
from x402.mechanisms.evm.batch_settlement.facilitator.claim import build_voucher_claim_args
from x402.mechanisms.evm.batch_settlement.facilitator.utils import to_contract_channel_config
from x402.mechanisms.evm.batch_settlement.types import ChannelConfig, VoucherClaim
from x402.mechanisms.evm.batch_settlement.utils import coerce_bytes32, compute_channel_id
from x402.mechanisms.evm.eip712 import hash_domain
from x402.mechanisms.evm.signers import EthAccountSigner
from x402.mechanisms.evm.types import TypedDataDomain

# It only encodes calls, and contacts no server.
ESCROW = Web3().eth.contract(abi=BATCH_SETTLEMENT_ABI)


def collector_data(case, signer, channel_id, domain):
    """Repeats the steps of x402's client, whose own function picks a random salt and reads the clock."""
    salt = str(case["authorization_salt"])
    valid_before = int(case["valid_before"])
    authorization = {
        "from": signer.address,
        "to": ERC3009_DEPOSIT_COLLECTOR_ADDRESS,
        "value": int(case["amount"]),
        "validAfter": 0,
        "validBefore": valid_before,
        "nonce": coerce_bytes32(build_erc3009_deposit_nonce(channel_id, salt)),
    }
    signature = signer.sign_typed_data(domain, RECEIVE_AUTHORIZATION_TYPES, "ReceiveWithAuthorization", authorization)
    return build_erc3009_collector_data("0", str(valid_before), salt, to_hex(signature))


def signed_transaction(case, account, calldata):
    fields = {
        "type": 2,
        "chainId": int(case["chain_id"]),
        "nonce": int(case["nonce"]),
        "gas": int(case["gas"]),
        "maxFeePerGas": int(case["max_fee"]),
        "maxPriorityFeePerGas": int(case["priority_fee"]),
        "to": BATCH_SETTLEMENT_ADDRESS,
        "value": 0,
        "data": calldata,
    }
    return to_hex(account.sign_transaction(fields).raw_transaction)


def opinion(case):
    account = Account.from_key(case["private_key"])
    signer = EthAccountSigner(account)
    chain_id = int(case["chain_id"])
    network = f"eip155:{chain_id}"
    amount = int(case["amount"])
    config = ChannelConfig(
        payer=account.address,
        payer_authorizer=account.address,
        receiver=to_checksum_address(case["receiver"]),
        receiver_authorizer=to_checksum_address(case["receiver_authorizer"]),
        token=to_checksum_address(case["token"]),
        withdraw_delay=int(case["withdraw_delay"]),
        salt=case["salt"],
    )
    config_tuple = to_contract_channel_config(config)
    channel_id = compute_channel_id(config, network)
    voucher = sign_voucher(signer, channel_id, amount, network)
    claim = VoucherClaim(config, str(amount), voucher.signature, str(amount))
    domain = TypedDataDomain(name=case["token_name"], version="2", chain_id=chain_id, verifying_contract=config.token)
    authorization = collector_data(case, signer, channel_id, domain)
    deposit = ESCROW.encode_abi("deposit", [config_tuple, amount, ERC3009_DEPOSIT_COLLECTOR_ADDRESS, authorization])
    return {
        "address": account.address,
        "channel_id": channel_id,
        "voucher_signature": voucher.signature,
        "token_domain_separator": to_hex(hash_domain(domain)),
        "deposit": deposit,
        "claim": ESCROW.encode_abi("claim", [build_voucher_claim_args([claim])]),
        "settle": ESCROW.encode_abi("settle", [config.receiver, config.token]),
        "initiate_withdraw": ESCROW.encode_abi("initiateWithdraw", [config_tuple, amount]),
        "finalize_withdraw": ESCROW.encode_abi("finalizeWithdraw", [config_tuple]),
        "refund": ESCROW.encode_abi("refund", [config_tuple, amount]),
        "transaction": signed_transaction(case, account, deposit),
    }


if __name__ == "__main__":
    cases = json.loads(Path(sys.argv[1]).read_text())
    print(json.dumps([opinion(case) for case in cases]))
