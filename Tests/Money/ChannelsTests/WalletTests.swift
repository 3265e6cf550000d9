import EVM
import Market
import NodeCrypto
import ProviderTerms
import Testing
import WalletKeys

@testable import Channels

@Suite("A wallet's keys and decisions")
struct WalletTests {
  private let identity = Identity(seed: [UInt8](repeating: 1, count: 32))
  private let provider = Identity(seed: [UInt8](repeating: 2, count: 32)).nodeID
  private let now = Timestamp(milliseconds: 1_800_000_000_000)
  private let asset = Asset(chainID: 8453, token: EVMAddress(constant: "0x7000000000000000000000000000000000000001"))

  private var key: WalletKey { WalletKey(of: identity, network: network) }

  private func terms(noticeSeconds: Int64 = 86_400) -> ChannelTerms {
    let address = EVMAddress(constant: "0x9999999999999999999999999999999999990001")
    return ChannelTerms(asset: asset, payout: address, claimant: address, noticeSeconds: noticeSeconds)
  }

  private func wallet(
    tokens: Int64 = 1000 * dollar, gas: Wei = 1 << 60, _ change: (inout WalletPolicy) -> Void = { _ in }
  )
    throws -> WalletCore
  {
    var policy = WalletPolicy()
    policy.gasRateMicros = 4000 * dollar
    change(&policy)
    var core = WalletCore(key: key, asset: asset, policy: policy, memory: WalletMemory())
    var snapshot = ChainSnapshot(block: 9, time: now, headTime: now, tokenDomain: TypedDataDomain(separator: .zero))
    snapshot.baseFee = 10_000_000
    snapshot.tokenMicros = tokens
    snapshot.gasBalance = gas
    try core.observe(snapshot, now: now)
    return core
  }

  private func plan(_ core: WalletCore, for micros: Int64, requiresCover: Bool = true, terms: ChannelTerms? = nil)
    -> DepositPlan
  {
    var demand = WalletDemand(node: identity.nodeID)
    demand.add(
      DepositedHours(provider: provider, terms: terms ?? self.terms(), micros: micros, requiresCover: requiresCover))
    return core.plan(for: demand.rentals[0], demand, now: now)
  }

  @Test("the wallet follows from the identity and the market, and only the successor opens a sealed one")
  func keys() throws {
    #expect(
      EVMAddress(of: key).description == "0x343C2D2fB03B9296bbDfF940E9FE99932427B9e2", "by hashlib and eth-account")
    #expect(WalletKey(of: identity, network: Blake2b.hash([1])).addressBytes != key.addressBytes)
    let successor = Identity.generate()
    var box = try #require(key.sealed(for: successor.nodeID))
    #expect(WalletKey(sealed: box, for: successor)?.addressBytes == key.addressBytes)
    #expect(WalletKey(sealed: box, for: identity) == nil)
    box[40] ^= 1
    #expect(WalletKey(sealed: box, for: successor) == nil)
  }

  @Test("without a plan the wallet locks nothing, and pays the exact debt after the lease")
  func unplanned() throws {
    var rental = ProviderDues(provider: provider, keys: [provider])
    rental.terms = terms()
    rental.isConnected = true
    rental.isUnplanned = true
    rental.owedMicros = dollar
    var demand = WalletDemand(node: identity.nodeID)
    demand.rentals = [rental]
    #expect(try wallet().dueDeposits(demand, now: now).map(\.micros) == [dollar])
    demand.rentals[0].bookedMicros = dollar
    #expect(try wallet().dueDeposits(demand, now: now).isEmpty)
  }

  @Test("the other form of a signature, which the contract refuses, is refused")
  func malleability() throws {
    let digest = Word(hashing: [1])
    let signature = ContractSignature.sign(digest, with: key)
    let order = try #require(Hex.decode("fffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141"))
    var negated = [UInt8](repeating: 0, count: 32)
    var borrow = 0
    for index in (0..<32).reversed() {
      let difference = Int(order[index]) - Int(signature[32 + index]) - borrow
      negated[index] = UInt8(truncatingIfNeeded: difference)
      borrow = difference < 0 ? 1 : 0
    }
    #expect(ContractSignature.signer(of: digest, signature) == EVMAddress(of: key))
    #expect(ContractSignature.signer(of: digest, signature[..<32] + negated + [55 - signature[64]]) == nil)
    #expect(ContractSignature.signer(of: digest, signature[..<64] + [signature[64] - 27]) == nil)
  }

  @Test("a deposit stays within the balance and the owner's limits, and says which one it would exceed")
  func limits() throws {
    #expect(plan(try wallet(), for: dollar) == .deposit(5 * dollar))
    #expect(plan(try wallet(), for: 100 * dollar) == .deposit(110 * dollar))
    #expect(plan(try wallet(tokens: 2 * dollar), for: dollar) == .deposit(2 * dollar))
    #expect(plan(try wallet(tokens: dollar - 1), for: dollar) == .refused(.balance(dollar)))
    #expect(plan(try wallet(), for: 201 * dollar) == .refused(.providerLimit(201 * dollar)))
    #expect(plan(try wallet { $0.maxLockedMicros = dollar }, for: 2 * dollar) == .refused(.totalLimit(2 * dollar)))
    #expect(plan(try wallet(), for: 900 * dollar, requiresCover: false) == .deposit(200 * dollar), "paid as it goes")
    #expect(plan(try wallet(gas: 4_000_000_000_000), for: dollar) == .refused(.gas), "it could not take it back")
    #expect(plan(try wallet(), for: dollar, terms: terms(noticeSeconds: 604_801)) == .refused(.longNotice))
  }

  @Test("no transaction costs more than the owner allows, unless a claim is about to be lost")
  func gasLimit() throws {
    var core = try wallet { $0.maxGasMicros = 1000 }
    let snapshot = try #require(core.snapshot)
    let channel = Channel(terms: terms(), payer: core.address, salt: ChannelSalt(.zero))
    let voucher = Voucher(
      channel: channel, provider: provider, totalMicros: dollar, depositMicros: dollar, time: now, key: key)
    func claim(isUrgent: Bool) -> WalletCall {
      let redemption = Redemption(voucher: voucher, totalMicros: dollar, addedMicros: dollar, isUrgent: isUrgent)
      return core.call(for: .claim([redemption]), snapshot)
    }
    let (usual, urgent) = (claim(isUrgent: false), claim(isUrgent: true))
    #expect(throws: Obstacle.Cause.tooExpensive) { try core.sign(usual, estimatedGas: 80_000, snapshot, now: now) }
    #expect(try core.sign(urgent, estimatedGas: 80_000, snapshot, now: now).fees.maximum == 20_000_000)
  }

  /// A wallet with a closing channel of 10 USD, of which vouchers have paid 4.
  private func closing(isIncoming: Bool, claimed: Int64) throws -> (WalletCore, WalletDemand, Channel) {
    var core = try wallet()
    let channel = Channel(terms: terms(), payer: core.address, salt: ChannelSalt(.zero))
    var record = ChannelRecord(channel, isIncoming: isIncoming, now: now)
    record.state = ChannelState(balanceMicros: 10 * dollar, claimedMicros: claimed)
    record.isRetired = true
    core.memory.channels = [record]
    let voucher = Voucher(
      channel: channel, provider: provider, totalMicros: 4 * dollar, depositMicros: 10 * dollar, time: now, key: key)
    var use = ChannelUse(voucher: voucher, node: provider, isIncoming: isIncoming)
    use.acknowledgedMicros = 10 * dollar
    use.isRetired = true
    var demand = WalletDemand(node: identity.nodeID)
    demand.channels[channel.id] = use
    return (core, demand, channel)
  }

  @Test("a renter leaves in the channel what its vouchers have paid, although nothing is claimed")
  func noticeLeavesVouchers() throws {
    let (core, demand, channel) = try closing(isIncoming: false, claimed: 0)
    #expect(core.withdrawals(demand, chainTime: now) == [.notice(channel, micros: 6 * dollar)])
  }

  @Test("a renter does not complete a withdrawal of money that it has spent since its notice")
  func spentUnderNotice() throws {
    var (core, demand, channel) = try closing(isIncoming: false, claimed: 0)
    core.memory.channels[0].state?.withdrawal = ChannelState.Withdrawal(micros: 4 * dollar, time: now)
    #expect(core.withdrawals(demand, chainTime: now + 25 * hour) == [.withdrawal(channel, micros: 4 * dollar)])
    core.memory.channels[0].state?.balanceMicros = 4 * dollar
    #expect(core.withdrawals(demand, chainTime: now + 25 * hour) == [])
  }

  @Test("a restored renter also leaves what its lost vouchers may have paid")
  func noticeAfterRestore() throws {
    let (core, known, channel) = try closing(isIncoming: false, claimed: 0)
    var demand = known
    demand.channels[channel.id]?.possibleDebtMicros = 5 * dollar
    #expect(core.withdrawals(demand, chainTime: now) == [.notice(channel, micros: dollar)])
  }

  @Test("under notice, a running lease's advance is collected hourly as it is earned, and at once near the deadline")
  func advanceUnderNotice() throws {
    var (core, demand, channel) = try closing(isIncoming: true, claimed: dollar)
    core.memory.channels[0].state?.withdrawal = ChannelState.Withdrawal(micros: 9 * dollar, time: now)
    demand.channels[channel.id]?.advanceMicros = 2 * dollar
    demand.channels[channel.id]?.hasOpenLease = true
    func totals(at time: Timestamp, sinceLastCollection: TimeSpan) -> [Int64] {
      core.memory.channels[0].claimedAt = time - sinceLastCollection
      return core.redemptions(demand, chainTime: time, now: time).map(\.totalMicros)
    }
    #expect(totals(at: now + 2 * hour, sinceLastCollection: 60_000) == [])
    #expect(totals(at: now + 2 * hour, sinceLastCollection: hour) == [2 * dollar])
    #expect(totals(at: now + 23 * hour, sinceLastCollection: 60_000) == [2 * dollar])
  }

  @Test("a provider refunds a deposit only after it has claimed its vouchers")
  func refundAfterClaim() throws {
    let (unclaimed, demand, channel) = try closing(isIncoming: true, claimed: 0)
    #expect(unclaimed.refunds(demand, now: now) == [])
    let (claimed, _, _) = try closing(isIncoming: true, claimed: 4 * dollar)
    #expect(claimed.refunds(demand, now: now) == [.refund(channel, micros: 6 * dollar)])
  }

  @Test("a renter in debt gets time to sign for a top-up before it is refunded")
  func refundAfterTopUp() throws {
    var (core, demand, channel) = try closing(isIncoming: true, claimed: 4 * dollar)
    core.memory.channels[0].changedAt = now
    demand.channels[channel.id]?.isRenterInDebt = true
    #expect(core.refunds(demand, now: now + 15_000) == [])
    #expect(core.refunds(demand, now: now + hour) == [.refund(channel, micros: 6 * dollar)])
  }

  @Test("a provider is warned while it still has gas, and stops taking deposits before it has none")
  func lowGas() throws {
    let transaction: Wei = 150_000 * 10_000_000
    let demand = WalletDemand(node: identity.nodeID)
    let wallets = try [20, 19, 3].map { try wallet(gas: $0 * transaction) { $0.payout = terms().payout } }
    #expect(
      wallets.map { $0.problems(demand, now: now) } == [[], [.lowGas(transactions: 19)], [.lowGas(transactions: 3)]])
    #expect(wallets.map { $0.publishedTerms != nil } == [true, true, false])
    #expect(wallets.map { $0.sponsoringMicros != nil } == [true, false, false])
    #expect(try wallet().sponsoringMicros == nil, "a node that only rents pays nobody's gas")
  }

  @Test("a provider invites deposits only while it can read the chain")
  func blindProvider() throws {
    var core = try wallet { $0.payout = terms().payout }
    let unread = WalletCore(key: key, asset: asset, policy: core.policy, memory: WalletMemory())
    #expect(unread.publishedTerms == nil)
    core.outage = Outage(.rateLimited, continuing: nil, now: now)
    core.noteRound(now: now + 30_000)
    #expect(core.publishedTerms != nil)
    core.noteRound(now: now + 60_000)
    #expect(core.publishedTerms == nil)
  }

  @Test("the gas of transactions that are no longer listed stays in the earnings")
  func oldGas() {
    var memory = WalletMemory()
    for nonce in 0..<Int64(1200) {
      var record = TransactionRecord(
        hash: Word(nonce), nonce: nonce, subject: .init(kind: .claim, target: .zero), micros: 1,
        time: now + nonce * 4 * hour,
        fees: GasFees(maximum: 1, priority: 1), gasMicros: 10, funded: nil, claims: [:])
      record.state = .confirmed
      memory.add(record)
    }
    #expect(memory.transactions.count == 1000 && memory.earlierGasCosts?.count == 2)
    #expect(memory.gasCosts.reduce(0) { $0 + $1.micros } == 12_000)
  }

  @Test("a withdrawal waits for the money of a replaced key")
  func withdrawalAfterRotation() throws {
    var core = try wallet(tokens: 0, gas: 0)
    core.withdraw(to: terms().payout, now: now)
    var demand = WalletDemand(node: identity.nodeID)
    #expect(core.isEmptied(demand))
    demand.awaitsHandover = true
    #expect(!core.isEmptied(demand))
  }

  @Test("a withdrawal does not wait for ever for a transaction that was dropped", arguments: [0, hour])
  func droppedTransaction(age: TimeSpan) throws {
    var core = try wallet(tokens: 0, gas: 0)
    core.withdraw(to: terms().payout, now: now)
    core.memory.add(
      TransactionRecord(
        hash: .zero, nonce: 0, subject: .init(kind: .transfer, target: .zero), micros: 1, time: now - age,
        fees: GasFees(maximum: 1, priority: 1), gasMicros: 0, funded: nil, claims: [:]))
    #expect(core.isEmptied(WalletDemand(node: identity.nodeID)) == (age > 0))
  }

  @Test("a withdrawal that a backup remembers is not taken up again")
  func withdrawalInBackup() throws {
    var core = try wallet()
    var demand = WalletDemand(node: identity.nodeID)
    core.withdraw(to: terms().payout, now: now)
    core.follow(demand, now: now + 1)
    #expect(core.destination != nil)
    demand.restoredAt = now + hour
    core.follow(demand, now: now + hour)
    #expect(core.destination == nil)
  }

  @Test("a provider that keeps a bid waiting is passed over for an hour")
  func skipsSlowProviders() {
    var slowProviders = SlowProviders()
    for second in stride(from: Int64(0), through: 115, by: 5) {
      slowProviders.noteWaiting(for: provider, now: now + second * 1000)
    }
    #expect(slowProviders.skipped(now: now + 115_000).isEmpty)
    slowProviders.noteWaiting(for: provider, now: now + 120_000)
    #expect(slowProviders.skipped(now: now + hour) == [provider])
    #expect(slowProviders.skipped(now: now + 120_000 + hour).isEmpty)
  }

  @Test("answers that are cut short or point outside of themselves are refused")
  func malformedAnswers() {
    let answers = [Word(7).bytes + Word(3).bytes, Word(4).bytes + Word(1000).bytes]
    let result = ABIValue.tuple([.array(answers.map(ABIValue.bytes))]).encoded
    let notice = ChannelState.Withdrawal(micros: 4, time: .zero + 1_000_000)
    #expect(Escrow.channelStates(in: result) == [ChannelState(balanceMicros: 7, claimedMicros: 3, withdrawal: notice)])
    for count in 0..<result.count { #expect(Escrow.channelStates(in: Array(result.prefix(count))) == nil) }
    for offsetOrLength in [0, 1, 2, 3, 4, 7] {
      var damaged = result
      damaged[offsetOrLength * 32 + 20] = 0xff
      #expect(Escrow.channelStates(in: damaged) == nil)
    }
  }
}
