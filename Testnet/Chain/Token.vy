# pragma version ~=0.4.3
# A stand-in for USDC, for tests only: six decimals, EIP-3009, and an issuer who can pause it and block addresses.
# It has no constructor, because the chain puts its runtime code into the first block.

event Transfer:
    sender: indexed(address)
    receiver: indexed(address)
    amount: uint256

# The same as ISSUER in contracts.py.
ISSUER: constant(address) = 0x1000000000000000000000000000000000000001
# Half the order of secp256k1. A signature with a larger s is the malleable twin of a valid one.
HALF_ORDER: constant(uint256) = 57896044618658097711785492504343953926418782139537452191302581570759080747168

name: public(constant(String[9])) = "Test Coin"
version: public(constant(String[1])) = "2"
decimals: public(constant(uint8)) = 6
balanceOf: public(HashMap[address, uint256])
blocked: public(HashMap[address, bool])
paused: public(bool)
authorizationState: public(HashMap[address, HashMap[bytes32, bool]])


@external
@view
def DOMAIN_SEPARATOR() -> bytes32:
    return self.domainSeparator()


@external
def mint(receiver: address, amount: uint256):
    assert msg.sender == ISSUER, "not the issuer"
    self.balanceOf[receiver] += amount
    log Transfer(sender=empty(address), receiver=receiver, amount=amount)


@external
def setBlocked(account: address, isBlocked: bool):
    assert msg.sender == ISSUER, "not the issuer"
    self.blocked[account] = isBlocked


@external
def setPaused(isPaused: bool):
    assert msg.sender == ISSUER, "not the issuer"
    self.paused = isPaused


@external
def transfer(receiver: address, amount: uint256) -> bool:
    self.move(msg.sender, receiver, amount)
    return True


@external
def receiveWithAuthorization(
    sender: address,
    receiver: address,
    amount: uint256,
    validAfter: uint256,
    validBefore: uint256,
    nonce: bytes32,
    signature: Bytes[65],
):
    """EIP-3009: a transfer that the sender has signed and the receiver submits."""
    assert msg.sender == receiver, "not the receiver"
    assert validAfter < block.timestamp, "authorization not yet valid"
    assert block.timestamp < validBefore, "authorization expired"
    assert not self.authorizationState[sender][nonce], "authorization already used"
    self.authorizationState[sender][nonce] = True

    typeHash: bytes32 = keccak256(
        "ReceiveWithAuthorization(address from,address to,uint256 value,uint256 validAfter,uint256 validBefore,bytes32 nonce)"
    )
    message: bytes32 = keccak256(abi_encode(typeHash, sender, receiver, amount, validAfter, validBefore, nonce))
    digest: bytes32 = keccak256(concat(b"\x19\x01", self.domainSeparator(), message))
    r: bytes32 = extract32(signature, 0)
    s: bytes32 = extract32(signature, 32)
    v: uint8 = convert(slice(signature, 64, 1), uint8)
    assert convert(s, uint256) <= HALF_ORDER, "invalid signature"
    assert sender != empty(address) and sender == ecrecover(digest, v, r, s), "invalid signature"
    self.move(sender, receiver, amount)


@internal
def move(sender: address, receiver: address, amount: uint256):
    assert not self.paused, "token paused"
    assert not self.blocked[sender] and not self.blocked[receiver], "address blocked"
    assert receiver != empty(address), "no receiver"
    assert amount <= self.balanceOf[sender], "balance too low"
    self.balanceOf[sender] -= amount
    self.balanceOf[receiver] += amount
    log Transfer(sender=sender, receiver=receiver, amount=amount)


@internal
@view
def domainSeparator() -> bytes32:
    typeHash: bytes32 = keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)")
    return keccak256(abi_encode(typeHash, keccak256(name), keccak256(version), chain.id, self))
