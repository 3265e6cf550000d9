# pragma version ~=0.4.3
# A stand-in for x402's batch settlement contract, for tests only. It answers the calls that a node makes. It has no
# events, no relayed calls and no signatures by contracts, and it reverts without a reason.
from ethereum.ercs import IERC20

interface Collector:
    def collect(payer: address, token: address, amount: uint256, channelId: bytes32, data: Bytes[512]): nonpayable

struct Config:
    payer: address
    payerAuthorizer: address
    receiver: address
    receiverAuthorizer: address
    token: address
    withdrawDelay: uint40
    salt: bytes32

struct Voucher:
    config: Config
    maximum: uint128

struct Claim:
    voucher: Voucher
    signature: Bytes[65]
    total: uint128

struct Funds:
    deposited: uint128
    claimed: uint128

struct Notice:
    amount: uint128
    since: uint40

struct Earnings:
    claimed: uint128
    paid: uint128

# Half the order of secp256k1. A signature with a larger s is the malleable twin of a valid one.
HALF_ORDER: constant(uint256) = 57896044618658097711785492504343953926418782139537452191302581570759080747168
MINIMUM_DELAY_SECONDS: constant(uint40) = 15 * 60
MAXIMUM_DELAY_SECONDS: constant(uint40) = 30 * 86400
# Vyper needs a bound on every array. The real contract has none.
MAXIMUM_CLAIMS: constant(uint256) = 64
MAXIMUM_CALLS: constant(uint256) = 256

channels: public(HashMap[bytes32, Funds])
pendingWithdrawals: public(HashMap[bytes32, Notice])
receivers: public(HashMap[address, HashMap[address, Earnings]])


@external
@view
def getChannelId(config: Config) -> bytes32:
    return self.channelId(config)


@external
def multicall(calls: DynArray[Bytes[68], MAXIMUM_CALLS]) -> DynArray[Bytes[64], MAXIMUM_CALLS]:
    """The sizes fit the three getters: at most two arguments, and two results."""
    results: DynArray[Bytes[64], MAXIMUM_CALLS] = []
    for data: Bytes[68] in calls:
        results.append(raw_call(self, data, max_outsize=64, is_delegate_call=True))
    return results


@external
def deposit(config: Config, amount: uint128, collector: Collector, data: Bytes[512]):
    assert amount > 0
    assert config.withdrawDelay >= MINIMUM_DELAY_SECONDS and config.withdrawDelay <= MAXIMUM_DELAY_SECONDS
    assert empty(address) not in [config.payer, config.receiver, config.receiverAuthorizer]
    id: bytes32 = self.channelId(config)
    self.channels[id].deposited += amount
    expected: uint256 = staticcall IERC20(config.token).balanceOf(self) + convert(amount, uint256)
    extcall collector.collect(config.payer, config.token, convert(amount, uint256), id, data)
    assert staticcall IERC20(config.token).balanceOf(self) == expected


@external
def claim(claims: DynArray[Claim, MAXIMUM_CLAIMS]):
    assert len(claims) > 0
    for entry: Claim in claims:
        config: Config = entry.voucher.config
        assert msg.sender in [config.receiver, config.receiverAuthorizer]
        id: bytes32 = self.channelId(config)
        funds: Funds = self.channels[id]
        if entry.total <= funds.claimed:
            continue
        assert entry.total <= min(entry.voucher.maximum, funds.deposited)
        signer: address = config.payer if config.payerAuthorizer == empty(address) else config.payerAuthorizer
        assert signer == self.voucherSigner(id, entry.voucher.maximum, entry.signature)
        self.channels[id].claimed = entry.total
        self.receivers[config.receiver][config.token].claimed += entry.total - funds.claimed


@external
def settle(receiver: address, token: address):
    earnings: Earnings = self.receivers[receiver][token]
    self.receivers[receiver][token].paid = earnings.claimed
    self.pay(token, receiver, earnings.claimed - earnings.paid)


@external
def initiateWithdraw(config: Config, amount: uint128):
    id: bytes32 = self.channelId(config)
    assert msg.sender in [config.payer, config.payerAuthorizer]
    assert self.pendingWithdrawals[id].since == 0
    assert amount > 0 and amount <= self.unclaimed(id)
    self.pendingWithdrawals[id] = Notice(amount=amount, since=convert(block.timestamp, uint40))


@external
def finalizeWithdraw(config: Config):
    id: bytes32 = self.channelId(config)
    notice: Notice = self.pendingWithdrawals[id]
    assert msg.sender in [config.payer, config.payerAuthorizer]
    assert notice.since != 0
    assert block.timestamp >= convert(notice.since + config.withdrawDelay, uint256)
    self.pendingWithdrawals[id] = empty(Notice)
    self.returnToPayer(config, id, notice.amount)


@external
def refund(config: Config, amount: uint128):
    id: bytes32 = self.channelId(config)
    assert msg.sender in [config.receiver, config.receiverAuthorizer]
    assert amount > 0
    returned: uint128 = self.returnToPayer(config, id, amount)
    if returned < self.pendingWithdrawals[id].amount:
        self.pendingWithdrawals[id].amount -= returned
    else:
        self.pendingWithdrawals[id] = empty(Notice)


@internal
def returnToPayer(config: Config, id: bytes32, maximum: uint128) -> uint128:
    amount: uint128 = min(maximum, self.unclaimed(id))
    self.channels[id].deposited -= amount
    self.pay(config.token, config.payer, amount)
    return amount


@internal
def pay(token: address, receiver: address, amount: uint128):
    if amount > 0:
        assert extcall IERC20(token).transfer(receiver, convert(amount, uint256))


@internal
@view
def unclaimed(id: bytes32) -> uint128:
    return self.channels[id].deposited - self.channels[id].claimed


@internal
@view
def voucherSigner(id: bytes32, maximum: uint128, signature: Bytes[65]) -> address:
    typeHash: bytes32 = keccak256("Voucher(bytes32 channelId,uint128 maxClaimableAmount)")
    digest: bytes32 = self.typedDigest(keccak256(abi_encode(typeHash, id, maximum)))
    r: bytes32 = extract32(signature, 0)
    s: bytes32 = extract32(signature, 32)
    v: uint8 = convert(slice(signature, 64, 1), uint8)
    assert convert(s, uint256) <= HALF_ORDER
    return ecrecover(digest, v, r, s)


@internal
@view
def channelId(config: Config) -> bytes32:
    typeHash: bytes32 = keccak256(
        "ChannelConfig(address payer,address payerAuthorizer,address receiver,address receiverAuthorizer,address token,uint40 withdrawDelay,bytes32 salt)"
    )
    return self.typedDigest(keccak256(abi_encode(typeHash, config)))


@internal
@view
def typedDigest(message: bytes32) -> bytes32:
    typeHash: bytes32 = keccak256("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)")
    name: bytes32 = keccak256("x402 Batch Settlement")
    domain: bytes32 = keccak256(abi_encode(typeHash, name, keccak256("1"), chain.id, self))
    return keccak256(concat(b"\x19\x01", domain, message))
