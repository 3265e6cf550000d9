import EVM
import Leases
import Market
import NodeCore
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Testing
import WalletKeys

@testable import Accounts
@testable import Channels
@testable import Claims
@testable import LeaseFixtures
@testable import Payments

@Suite("Deposits and vouchers in an account")
struct DepositTests {
  private let keys = Books.keys.map { WalletKey(of: $0, network: networkID) }
  private let asset = Asset(chainID: 8453, token: EVMAddress(constant: "0x7000000000000000000000000000000000000001"))
  private let payout = EVMAddress(constant: "0x9999999999999999999999999999999999990001")
  private var books: Books

  init() {
    var policy = MoneyPolicy()
    policy.strangerMicros = 0
    books = Books(policy: policy)
    books.post(.asked(provider.nodeID, opens: false), to: 1)
  }

  private func terms(payout: EVMAddress? = nil) -> ChannelTerms {
    ChannelTerms(asset: asset, payout: payout ?? self.payout, claimant: EVMAddress(of: keys[0]), noticeSeconds: 86_400)
  }

  private func channel(payout: EVMAddress? = nil) -> Channel {
    let salt = ChannelSalt(renter: renter.nodeID, provider: provider.nodeID, openedAt: books.now)
    return Channel(terms: terms(payout: payout), payer: EVMAddress(of: keys[1]), salt: salt)
  }

  /// Has the wallets read a channel's state.
  private mutating func observe(
    _ channel: Channel, _ state: ChannelState, isRetired: Bool = false, on sides: [Int] = [1, 0]
  ) {
    let status = ChannelStatus(id: channel.id, state: state, isRetired: isRetired, changedAt: books.now)
    for side in sides {
      let report = WalletReport(
        key: keys[side], asset: asset, terms: side == 0 ? terms() : nil, coverValidUntil: books.now + 6 * 60 * minute,
        channels: [(channel, status)])
      books.post(.wallet(report), to: side)
      books.settle()
    }
  }

  private mutating func funded(_ micros: Int64 = 10 * dollar) -> Channel {
    let channel = channel()
    observe(channel, ChannelState(balanceMicros: micros))
    return channel
  }

  /// Both nodes learn of an hour's lease at 4 USD, which began when it is now.
  @discardableResult
  private mutating func rentAnHour(number: UInt64 = 0) -> Charge {
    let charge = Charge.lease(makeSale(from: books.now - start, number: number), agreed: 60)
    books.now = charge.sale.terms.end
    books.receive(.charge(charge), from: provider, on: 1)
    books.settle()
    return charge
  }

  private var cover: Int64 { books.accounts(0).coverMicros(of: renter.nodeID) }

  /// Has a renter without gas ask for a deposit, of a provider whose wallet has spent so much on others.
  private mutating func requestDeposit(afterGas spent: Int64) -> DepositAuthorization {
    let signed = DepositAuthorization(
      5 * dollar, into: channel(), holding: 0, expiry: books.now + 5 * minute, token: TypedDataDomain(separator: .zero),
      key: keys[1])
    var sponsor = WalletReport(key: keys[0], asset: asset, terms: terms(), coverValidUntil: .maximum, channels: [])
    sponsor.sponsoringMicros = dollar
    sponsor.unearnedGasMicros = spent
    var asker = WalletReport(key: keys[1], asset: asset, terms: nil, coverValidUntil: .maximum, channels: [])
    asker.authorizations = [signed]
    books.post(.wallet(sponsor), to: 0)
    books.post(.asked(provider.nodeID, opens: false), to: 1)
    books.post(.wallet(asker), to: 1)
    books.settle()
    return signed
  }

  @Test(
    "a provider pays a renter's gas within its budget for strangers, and says so", arguments: [499, 500] as [Int64])
  mutating func sponsoring(spent: Int64) {
    let signed = requestDeposit(afterGas: spent * dollar)
    let hasRoom = spent < 500
    #expect(books.sides[0].core.walletDemand(now: books.now).requestedDeposits == (hasRoom ? [signed] : []))
    #expect(books.accounts(1).paysGas(provider.nodeID) == hasRoom)
    #expect(books.accounts(0).strangerBudget.spentMicros == spent * dollar)
  }

  @Test("a deposit is cover, each charge is paid from it at once, and a restart counts nothing twice")
  mutating func paying() {
    #expect(!books.accounts(0).creditStatus(of: renter.nodeID).sells)
    let channel = funded()
    #expect(cover == 10 * dollar && books.accounts(0).creditStatus(of: renter.nodeID).sells)
    rentAnHour()
    for side in 0...1 { books.restart(side) }
    #expect(books.balances == [0, 0] && books.journal(0).agreed.received == 4 * dollar)
    observe(channel, ChannelState(balanceMicros: 10 * dollar, claimedMicros: 4 * dollar))
    #expect(books.balances == [0, 0] && books.journal(1).agreed.paid == 4 * dollar && cover == 6 * dollar)
  }

  @Test("a deposit stays cover while its renter keeps back what the provider's own unsigned readings have used")
  mutating func twoWayAdvance() throws {
    _ = funded()
    let advance = books.accounts(0).draft(.payment, with: renter.nodeID, micros: 3 * dollar, now: books.now)
    try books.note(advance, by: 0)
    try books.perform(.answer(advance, wasReceived: true), by: 1)
    var terms = makeSale(number: 9).terms
    (terms.provider, terms.buyer) = (terms.buyer, terms.provider)
    books.receive(.charge(.lease(Sale(terms, memoryMiB: 80_000), agreed: 0, billed: 15)), from: renter, on: 0)
    rentAnHour()
    for _ in 0..<2 { books.heal() }
    #expect(books.journal(0).unconfirmed.bought == dollar && books.journal(0).agreed.net == dollar)
    #expect(
      cover > 0
        && books.accounts(0).fundsMicros(of: renter.nodeID) == books.accounts(1).fundsMicros(at: provider.nodeID))
  }

  @Test("an unattended lease is paid ahead, and only once")
  mutating func unattended() {
    _ = funded()
    let sale = makeSale()
    books.sides[1].core.accounts.accounts[provider.nodeID]?.unattendedLeases[sale.trade] = (sale.terms.end, 4 * dollar)
    for minutes: Int64 in [15, 30] {
      books.now = start + minutes * minute
      books.receive(.charge(Charge.lease(sale, agreed: minutes)), from: provider, on: 1)
      books.settle()
      #expect(books.journal(0).agreed.received == 4 * dollar)
    }
    #expect(books.balances == [-2 * dollar, 2 * dollar])
    rentAnHour(number: 1)
    #expect(books.journal(0).agreed.received == 6 * dollar, "what was not used pays for the next lease")
  }

  /// A deposit of 10 USD pays 4 ahead for a lease that is over after it has cost 1.
  private mutating func leaveAdvance(billedMinutes: Int64 = 15) -> Channel {
    let channel = funded()
    let sale = makeSale()
    books.sides[1].core.accounts.accounts[provider.nodeID]?.unattendedLeases[sale.trade] = (sale.terms.end, 4 * dollar)
    books.now = start + billedMinutes * minute
    books.receive(.charge(Charge.lease(sale, agreed: 15, billed: billedMinutes)), from: provider, on: 1)
    books.settle()
    books.now = sale.terms.end
    books.heal()
    return channel
  }

  private func demand(_ side: Int) -> WalletDemand { books.sides[side].core.walletDemand(now: books.now) }
  private func advances(in channel: Channel) -> [Int64?] {
    [0, 1].map { demand($0).channels[channel.id]?.advanceMicros }
  }
  private var unused: [UnusedAdvance] { books.sides.flatMap { $0.core.unusedAdvances(now: books.now) } }

  @Test("a refund of the advance evens both ledgers, both owners are told, and a reorganisation undoes it")
  mutating func returnedAdvance() {
    let channel = leaveAdvance()
    #expect(advances(in: channel) == [3 * dollar, 3 * dollar] && unused == [])
    #expect(demand(0).rentals.isEmpty, "the provider's own wallet does not pay it back as well")
    observe(channel, ChannelState(balanceMicros: dollar, claimedMicros: dollar), isRetired: true)
    for side in 0...1 { books.restart(side) }
    #expect(books.balances == [0, 0] && advances(in: channel) == [0, 0])
    #expect(unused.map(\.micros) == [3 * dollar, 3 * dollar])
    #expect(unused.allSatisfy { $0.outcome == .returned(channel.id) })
    observe(channel, ChannelState(balanceMicros: 10 * dollar, claimedMicros: dollar))
    #expect(advances(in: channel) == [3 * dollar, 3 * dollar])
  }

  @Test("readings that an absent renter has not signed earn the advance")
  mutating func unsignedReadings() {
    let channel = leaveAdvance(billedMinutes: 45)
    #expect(advances(in: channel) == [dollar, dollar])
    #expect(demand(0).rentals.isEmpty, "the provider's wallet does not pay the earned part back")
  }

  @Test("an advance that is being withdrawn covers nothing, in the eyes of both nodes")
  mutating func withdrawnAdvance() {
    let channel = leaveAdvance()
    for (micros, covering) in [(6 * dollar, 3 * dollar), (9 * dollar, 0)] {
      let notice = ChannelState.Withdrawal(micros: micros, time: books.now)
      observe(channel, ChannelState(balanceMicros: 10 * dollar, withdrawal: notice))
      #expect(books.accounts(0).creditStatus(of: renter.nodeID).sells == (covering > 0))
      #expect(demand(1).rentals.map(\.owedMicros) == [-covering])
    }
  }

  @Test("an advance that the provider has collected is owed back")
  mutating func collectedAdvance() {
    let channel = leaveAdvance()
    observe(channel, ChannelState(balanceMicros: 10 * dollar, claimedMicros: 4 * dollar))
    #expect(advances(in: channel) == [0, 0] && unused.map(\.micros) == [3 * dollar, 3 * dollar])
    #expect(unused.allSatisfy { $0.outcome == .owed(after: makeSale().trade) })
  }

  @Test("an advance that is being refunded by hand is not returned through the channel as well")
  mutating func refundByHand() throws {
    let channel = leaveAdvance()
    try books.note(books.accounts(0).draft(.refund, with: renter.nodeID, micros: 2 * dollar, now: books.now), by: 0)
    #expect(advances(in: channel)[0] == dollar)
  }

  @Test("both owners are told what a lease has left of a payment by hand")
  mutating func advanceByHand() throws {
    let payment = books.payment(10 * dollar)
    try books.note(payment)
    try books.answer(payment)
    #expect(unused == [])
    rentAnHour()
    #expect(unused.map(\.micros) == [6 * dollar, 6 * dollar] && unused.map(\.own) == [.provider, .renter])
  }

  @Test(
    "a restored renter leaves an absent provider what its trades can have cost, until the owner accepts the balance")
  mutating func restoredAlone() throws {
    let channel = funded()
    let charge = rentAnHour()
    books.isConnected = false
    books.restart(1, with: [], trades: [charge], isRestored: true)
    observe(channel, ChannelState(balanceMicros: 10 * dollar, claimedMicros: dollar), on: [1])
    #expect(demand(1).channels[channel.id]?.possibleDebtMicros == 3 * dollar)
    try books.perform(.acceptBalance(provider.nodeID), by: 1)
    #expect(demand(1).channels[channel.id]?.possibleDebtMicros == 0)
  }

  @Test("a purchase counts against a budget in full, and in the end with its bill")
  mutating func purchaseCost() {
    let charge = Charge.lease(makeSale(), agreed: 15, billed: 30)
    books.restart(1, with: [charge.row], trades: [charge])
    let costs = [30 * minute, 30 * day].map { elapsed in
      books.now = start + elapsed
      books.restart(1, trades: [charge])
      return books.sides[1].core.cost(ofPurchase: charge.sale.terms, now: books.now)
    }
    #expect(costs.map(\.micros) == [4 * dollar, 2 * dollar] && costs.map(\.isFinal) == [false, true])
  }

  @Test("a notice ends the cover although the channel is topped up, and a voucher that is withdrawn is a debt again")
  mutating func withdrawing() {
    let channel = funded()
    rentAnHour()
    let notice = ChannelState.Withdrawal(micros: 10 * dollar, time: books.now)
    observe(channel, ChannelState(balanceMicros: 13 * dollar, withdrawal: notice))
    #expect(cover == 0 && books.balances == [0, 0])
    observe(channel, ChannelState(balanceMicros: 3 * dollar))
    #expect(cover == 0 && books.balances == [dollar, -dollar])
  }

  @Test("a deposit stops being cover when the vouchers stop, or when the chain has not been read for hours")
  mutating func lapsing() {
    let channel = funded()
    books.post(.walletsClosed, to: 1)
    rentAnHour()
    #expect(cover == 10 * dollar)
    books.heal()
    #expect(cover == 0 && books.accounts(1).unattendedMicros == 10 * dollar)
    observe(channel, ChannelState(balanceMicros: 10 * dollar))
    books.heal()
    #expect(cover == 6 * dollar)
    books.now = books.now + 6 * 60 * minute
    books.heal()
    #expect(cover == 0 && books.balances == [0, 0])
  }

  @Test("both nodes stop counting a deposit while a running lease has unsigned time, and count it again afterwards")
  mutating func unsignedTime() {
    _ = funded()
    let sale = makeSale()
    func read(agreed: Int64) -> [Int64] {
      books.receive(.charge(Charge.lease(sale, agreed: agreed, billed: 30)), from: provider, on: 1)
      books.heal()
      return [books.accounts(0).fundsMicros(of: renter.nodeID), books.accounts(1).fundsMicros(at: provider.nodeID)]
    }
    books.now = start + 30 * minute
    #expect(read(agreed: 15) == [-dollar, -dollar])
    #expect(read(agreed: 30) == [8 * dollar, 8 * dollar])
  }

  @Test("what a provider has paid its renter ahead is no arrears, so the renter's deposit stays cover")
  mutating func ownAdvance() {
    _ = payRenterAhead()
    #expect(books.journal(0).agreed.paid == 10 * dollar)
    #expect(cover == 10 * dollar)
  }

  @Test("the same holds for what it has paid ahead by hand")
  mutating func ownAdvanceByHand() throws {
    books.post(.asked(renter.nodeID, opens: true), to: 0)
    _ = funded()
    books.post(.walletsClosed, to: 1)
    let advance = books.accounts(0).draft(.payment, with: renter.nodeID, micros: 3 * dollar, now: books.now)
    try books.note(advance, by: 0)
    try books.perform(.answer(advance, wasReceived: true), by: 1)
    for _ in 0..<2 { books.heal() }
    #expect(books.balances == [3 * dollar, -3 * dollar] && cover == 10 * dollar)
    rentAnHour()
    books.heal()
    #expect(cover == 0, "its own lease still needs a voucher")
  }

  @Test("a restored renter may pay again what its provider has sent back, once that is collected")
  mutating func returnedAfterRestore() {
    books.restart(1, with: [], isRestored: true)
    books.now = books.now + minute
    let returnChannel = payRenterAhead()
    #expect(books.journal(1).channels.paid == 0)
    observe(returnChannel, ChannelState(balanceMicros: 10 * dollar, claimedMicros: 3 * dollar), on: [1])
    #expect(books.journal(1).channels.paid == 3 * dollar)
  }

  /// Both nodes deposit 10 USD, and the provider pays all of its deposit ahead. Returns the provider's channel.
  private mutating func payRenterAhead() -> Channel {
    let deposit = channel()
    let returnTerms = ChannelTerms(
      asset: asset, payout: payout, claimant: EVMAddress(of: keys[1]), noticeSeconds: 86_400)
    let salt = ChannelSalt(renter: provider.nodeID, provider: renter.nodeID, openedAt: books.now)
    let returnChannel = Channel(terms: returnTerms, payer: EVMAddress(of: keys[0]), salt: salt)
    let state = ChannelState(balanceMicros: 10 * dollar)
    let statuses = [deposit, returnChannel].map {
      ($0, ChannelStatus(id: $0.id, state: state, isRetired: false, changedAt: books.now))
    }
    books.post(.asked(renter.nodeID, opens: true), to: 0)
    books.settle()
    books.sides[0].core.accounts.accounts[renter.nodeID]?.unattendedLeases[makeSale().trade] = (
      start + day, 900 * dollar
    )
    for side in [1, 0, 1] {
      let report = WalletReport(
        key: keys[side], asset: asset, terms: side == 0 ? terms() : returnTerms, coverValidUntil: start + day,
        channels: statuses)
      books.post(.wallet(report), to: side)
      books.settle()
    }
    for _ in 0..<2 { books.heal() }
    return returnChannel
  }

  @Test("a payment that was refunded does not lower an investor's later vouchers")
  mutating func refundBeforeClaim() throws {
    let advance = books.payment(3 * dollar)
    try books.note(advance)
    try books.answer(advance)
    let refund = books.accounts(0).draft(.refund, with: renter.nodeID, micros: 3 * dollar, now: books.now)
    try books.note(refund, by: 0)
    try books.perform(.answer(refund, wasReceived: true), by: 1)
    let channel = funded()

    let year = Claim.Earnings(period: Period(since: start, until: start + 365 * day), gpuClass: "a100")
    let draft = ClaimDraft.share(
      year, investor: renter.nodeID, basisPoints: 100, capMicros: nil, priceMicros: 5 * dollar)
    let id = try books.change(0) { core, now, effects in try core.grant(draft, now: now, into: &effects).id }
    try books.change(1) { core, now, effects in try core.perform(.accept, on: id, now: now, into: &effects) }
    books.heal()
    #expect(books.journal(1).channels.channels[channel.id]?.spentMicros == 5 * dollar)
    #expect(books.balances == [0, 0])
  }

  @Test("a channel that pays out to the renter's own address is neither watched nor counted")
  mutating func otherPayout() {
    let channel = channel(payout: EVMAddress(of: keys[1]))
    observe(channel, ChannelState(balanceMicros: 10 * dollar, claimedMicros: 5 * dollar))
    #expect(books.journal(0).channels.channels.count == 1)
    #expect(books.sides[0].core.walletDemand(now: books.now).channels.isEmpty)
    #expect(cover == 0 && books.journal(0).agreed.received == 0)
  }

  @Test("a voucher that another wallet has signed is refused, and a stranger's vouchers are limited in number")
  mutating func forgeries() {
    func voucher(key: WalletKey) -> AccountEntry {
      let voucher = Voucher(
        channel: channel(), provider: provider.nodeID, totalMicros: 0, depositMicros: dollar, time: start, key: key)
      return .voucher(voucher.signed(by: renter, network: networkID))
    }
    let forged = voucher(key: keys[0])
    books.receive(forged)
    #expect(books.refusals == 1)
    for _ in 0..<100 {
      books.now = books.now + 1
      let entry = voucher(key: keys[1])
      books.receive(entry)
    }
    #expect(books.accounts(0).accounts[renter.nodeID]?.record.voucherCount == 32)
  }

  @Test(
    "a crowd of tiny channels does not keep a large one from being watched, and one that is not watched covers nothing")
  mutating func crowd() {
    let large = funded()
    for _ in 0..<510 {
      books.now = books.now + 10_000
      _ = funded(1)
    }
    let watched = books.sides[0].core.walletDemand(now: books.now).channels
    #expect(watched.count == 500 && watched[large.id] != nil)
    #expect(cover == 1, "the last report had only one channel")
  }

  @Test("each month keeps what was paid in it")
  mutating func months() throws {
    let channel = funded()
    rentAnHour()
    books.now = books.now + 40 * day
    observe(channel, ChannelState(balanceMicros: 10 * dollar))
    rentAnHour(number: 1)
    let payments = try #require(books.journal(0).channels.channels[channel.id]).payments
    #expect(
      payments.map(\.micros) == [4 * dollar, 4 * dollar] && payments.map(\.provenMicros) == payments.map(\.micros))
    #expect(Set(payments.map(\.id)).count == 2)
  }

  @Test("a provider that keeps the vouchers from a restored renter is not paid twice")
  mutating func withheldVouchers() {
    let old = funded()
    let charge = rentAnHour()
    books.now = books.now + 2 * day
    books.restart(0, with: [charge.row], trades: [charge])
    books.restart(1, with: [], trades: [charge], isRestored: true)
    books.settle()
    #expect(books.balances == [4 * dollar, -4 * dollar])

    let new = funded()
    #expect(books.journal(1).channels.channels[new.id]?.spentMicros == 0, "new money pays no old lease")
    #expect(books.sides[1].core.walletDemand(now: books.now).rentals.map(\.owedMicros) == [0])
    observe(old, ChannelState(balanceMicros: 10 * dollar), on: [1])
    #expect(books.journal(1).channels.channels[old.id]?.spentMicros == 4 * dollar, "the same total as before")
    #expect(books.journal(1).agreed.net == 0)
  }

  @Test("a restored renter pays a new lease from a new channel, and not from one that it is withdrawing")
  mutating func channelUnderNotice() {
    let old = funded()
    let leaving = ChannelState(balanceMicros: 10 * dollar, withdrawal: .init(micros: 10 * dollar, time: books.now))
    books.now = books.now + minute
    books.restart(1, with: [], isRestored: true)
    books.post(.asked(provider.nodeID, opens: true), to: 1)
    observe(old, leaving, isRetired: true)
    books.now = books.now + minute
    let new = funded()
    rentAnHour()
    #expect(books.journal(1).channels.channels[old.id]?.spentMicros == 0)
    #expect(books.journal(1).channels.channels[new.id]?.spentMicros == 4 * dollar)
  }

  @Test("a restored renter still pays an unattended lease ahead")
  mutating func advanceAfterRestore() {
    books.restart(1, with: [], isRestored: true)
    books.post(.asked(provider.nodeID, opens: true), to: 1)
    books.settle()
    books.now = books.now + minute
    let channel = funded()
    let sale = makeSale()
    books.sides[1].core.accounts.accounts[provider.nodeID]?.unattendedLeases[sale.trade] = (sale.terms.end, 4 * dollar)
    books.now = start + 15 * minute
    books.receive(.charge(Charge.lease(sale, agreed: 15)), from: provider, on: 1)
    books.settle()
    #expect(books.journal(1).channels.channels[channel.id]?.spentMicros == 4 * dollar)
  }

  @Test("a restored renter pays nothing into a channel that its provider does not accept")
  mutating func refusedChannel() {
    let refused = channel(payout: EVMAddress(of: keys[1]))
    observe(refused, ChannelState(balanceMicros: 10 * dollar))
    books.now = books.now + minute
    let accepted = funded()
    books.now = books.now + minute
    books.restart(1, with: Array(books.sides[1].disk.values), isRestored: true)
    observe(accepted, ChannelState(balanceMicros: 10 * dollar))
    rentAnHour()
    #expect(books.journal(1).channels.channels[refused.id]?.spentMicros == 0)
    #expect(books.balances == [0, 0])
  }

  @Test("a restored renter takes back a voucher for which its provider will never sign a receipt")
  mutating func uncollectibleVoucher() throws {
    let channel = channel()
    observe(channel, ChannelState(balanceMicros: 10 * dollar), on: [1])
    books.now = books.now + minute
    books.restart(1, with: Array(books.sides[1].disk.values), isRestored: true)
    observe(channel, ChannelState(balanceMicros: 10 * dollar), on: [1])
    rentAnHour()
    try #require(books.balances == [4 * dollar, 0])
    #expect(books.sides[1].core.walletDemand(now: books.now).channels[channel.id]?.advanceMicros == 0)

    let changed = terms(payout: EVMAddress(of: keys[0]))
    let report = WalletReport(key: keys[0], asset: asset, terms: changed, coverValidUntil: .maximum, channels: [])
    books.post(.wallet(report), to: 0)
    books.post(.asked(renter.nodeID, opens: false), to: 0)
    books.settle()
    #expect(books.sides[1].core.walletDemand(now: books.now).channels[channel.id]?.advanceMicros == 4 * dollar)
    observe(channel, ChannelState(balanceMicros: 0), on: [1])
    #expect(books.balances == [4 * dollar, -4 * dollar])
  }

  @Test("a renter that stays away delays the emptying of a restored provider's wallet for a day")
  mutating func absentAfterRestore() {
    let channel = funded()
    books.isConnected = false
    books.restart(0, with: Array(books.sides[0].disk.values), isRestored: true)
    let withdrawing = WalletReport(key: keys[0], asset: asset, terms: nil, coverValidUntil: .maximum, channels: nil)
    books.post(.wallet(withdrawing), to: 0)
    let core = books.sides[0].core
    #expect(core.walletDemand(now: books.now).channels[channel.id]?.hasOpenLease == true)
    #expect(core.walletDemand(now: books.now + day).channels[channel.id]?.hasOpenLease == false)
  }

  @Test("a restored renter does not count the vouchers of a deposit that a reorganisation has undone")
  mutating func undoneDeposit() {
    let channel = funded()
    let charge = rentAnHour()
    observe(channel, ChannelState(balanceMicros: 0))
    books.restart(1, with: [], trades: [charge], isRestored: true)
    books.settle()
    #expect(books.journal(1).channels.channels[channel.id] != nil, "the provider has returned the vouchers")
    observe(channel, ChannelState(balanceMicros: 0), on: [1])
    #expect(books.balances == [4 * dollar, -4 * dollar])
  }
}
