# pragma version ~=0.4.3
# A stand-in for x402's ERC-3009 collector, for tests only. It takes a deposit that the payer has signed, and passes it
# to the escrow.

interface Token:
    def transfer(receiver: address, amount: uint256) -> bool: nonpayable
    def receiveWithAuthorization(
        sender: address,
        receiver: address,
        amount: uint256,
        validAfter: uint256,
        validBefore: uint256,
        nonce: bytes32,
        signature: Bytes[65],
    ): nonpayable

ESCROW: constant(address) = 0x4020074e9dF2ce1deE5A9C1b5c3f541D02a10003


@external
def collect(payer: address, token: Token, amount: uint256, channelId: bytes32, data: Bytes[512]):
    assert msg.sender == ESCROW
    validAfter: uint256 = 0
    validBefore: uint256 = 0
    salt: uint256 = 0
    signature: Bytes[65] = b""
    validAfter, validBefore, salt, signature = abi_decode(data, (uint256, uint256, uint256, Bytes[65]))
    # The nonce binds the signature to one channel.
    nonce: bytes32 = keccak256(abi_encode(channelId, salt))
    extcall token.receiveWithAuthorization(payer, self, amount, validAfter, validBefore, nonce, signature)
    assert extcall token.transfer(ESCROW, amount)
