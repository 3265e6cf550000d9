import Leases
import Market
import NodeCrypto
import Records
import Settlement
import Testing

@testable import Accounts
@testable import Claims
@testable import LeaseFixtures
@testable import Payments

@Suite("Revenue, and what is paid of it")
struct RevenueTests {
  private static let investor = Identity(seed: [UInt8](repeating: 3, count: 32))
  /// On consecutive days, for 4 USD each.
  private let leases = (0..<3).map { Charge.lease(makeSale(from: Int64($0) * day, number: $0), agreed: 60) }
  private var books = Books()

  private mutating func trade(_ charges: [Charge], now: Timestamp = start + 5 * day) {
    books.now = now
    for side in 0...1 {
      books.restart(side, with: books.sides[side].disk.values + charges.filter(\.isLease).map(\.row), trades: charges)
    }
    books.heal()
  }

  private mutating func enter(_ kind: Payment.Kind, _ dollars: Int64, by side: Int) throws {
    let other = Books.keys[1 - side].nodeID
    let payment = books.accounts(side).draft(kind, with: other, micros: dollars * dollar, now: books.now)
    try books.note(payment, by: side)
    try books.perform(.answer(payment, wasReceived: true), by: 1 - side)
    books.heal()
  }

  private func expect(_ charges: [Charge], earned: [Int64], paid: [Int64], at line: SourceLocation = #_sourceLocation) {
    for side in 0...1 {
      let revenue = books.accounts(side).revenue(with: Books.keys[1 - side].nodeID, by: side == 0 ? .own : .other)
      #expect(charges.map { revenue[$0.sale.trade].micros } == earned.map { $0 * dollar }, sourceLocation: line)
      #expect(charges.map { revenue[$0.sale.trade].paidMicros } == paid.map { $0 * dollar }, sourceLocation: line)
    }
    #expect(Income(of: books.accounts(0)).sales.sum(\.micros) == earned.sum { $0 * dollar }, sourceLocation: line)
  }

  /// The row in which a provider and a party keep a claim that is in force.
  private func row(of claim: Claim, by grantor: Identity, party: NodeID, postings: [ClaimPosting] = []) -> StoredRow {
    let signed = claim.signed(by: grantor, network: networkID)
    var status = ClaimFile(signed).firstStatus(refusal: nil, now: start)
    status.revision = 1
    status.offeredAt = start
    status.acceptedAt = start
    status.activatedAt = start
    let documents: [ClaimRecord] =
      [.claim(signed), .status(status.signed(by: provider, network: networkID))]
      + postings.filter { $0.party == party }.map { .posting($0.signed(by: provider, network: networkID)) }
    let entries = documents.map {
      AccountEntry.claim(ClaimEntry(provider: provider.nodeID, party: party, document: $0))
    }
    return StoredRow(.account, key: party.bytes, bytes: AccountMessage(entries: entries).encoded())
  }

  private mutating func shareHalf() {
    let year = Claim.Earnings(period: Period(since: start, until: start + 365 * day), gpuClass: nil)
    let claim = Claim(
      provider: provider.nodeID, grantor: provider.nodeID, beneficiary: Self.investor.nodeID, time: start,
      scope: .earnings(year), basisPoints: 5000)
    books.restart(0, with: [row(of: claim, by: provider, party: Self.investor.nodeID)])
  }

  private var creditedMicros: Int64 { books.accounts(0).journal(of: Self.investor.nodeID).agreed.payable }

  @Test("a discount lowers revenue and pays nothing, until the buyer reverses it")
  mutating func discount() throws {
    trade(leases)
    try enter(.payment, 5, by: 1)
    try enter(.correction, 6, by: 0)
    expect(leases, earned: [4, 2, 0], paid: [4, 1, 0])
    try enter(.correction, 6, by: 1)
    expect(leases, earned: [4, 4, 4], paid: [4, 1, 0])
  }

  @Test("a refund returns the advance first, and never changes revenue")
  mutating func refund() throws {
    trade(leases)
    try enter(.payment, 30, by: 1)
    try enter(.refund, 18, by: 0)
    expect(leases, earned: [4, 4, 4], paid: [4, 4, 4])
    try enter(.refund, 1, by: 0)
    expect(leases, earned: [4, 4, 4], paid: [4, 4, 3])
  }

  @Test("money that is held against an unsigned reading does not make paid proceeds unpaid")
  mutating func disputedAdvance() throws {
    let resold = leases[1].sale
    let hours = Claim.LeaseHours(
      lease: resold.trade, timetable: resold.hours, ask: resold.terms.price, gpuClass: resold.terms.gpuClass)
    let claim = Claim(
      provider: provider.nodeID, grantor: renter.nodeID, beneficiary: renter.nodeID, time: start, scope: .hours(hours),
      basisPoints: Claim.whole)
    let sale = ReportedSale(leases[2], paidMicros: 4 * dollar, passedOnBasisPoints: Claim.whole)
    let file = ClaimFile(claim.signed(by: renter, network: networkID))
    let postings = file.missingProceeds(of: sale, hasAllPostings: true)
    let proceeds = row(of: claim, by: renter, party: renter.nodeID, postings: postings)
    for side in 0...1 { books.sides[side].disk[[0]] = proceeds }
    trade([Charge.lease(makeSale(), agreed: 15, billed: 60)])
    try enter(.payment, 3, by: 1)
    try enter(.payment, 4, by: 0)
    for side in 0...1 {
      let revenue = books.accounts(side).revenue(with: Books.keys[1 - side].nodeID, by: side == 1 ? .own : .other)
      #expect(revenue.billableItems.map(\.dueMicros) == [0])
    }
  }

  @Test("a lease stays paid while an older one keeps running")
  mutating func staysPaid() throws {
    trade([leases[1]])
    try enter(.payment, 4, by: 1)
    let charges = [Charge.lease(makeSale(minutes: 10 * 24 * 60), agreed: 120), leases[1]]
    trade(charges, now: books.now)
    expect(charges, earned: [8, 4], paid: [0, 4])
  }

  @Test("a share gets its part of a sale without a worker, once that is paid")
  mutating func unmetered() throws {
    shareHalf()
    let byHand = Charge(leases[0].sale, receipt: leases[0].receipt, record: nil)
    trade([byHand])
    try enter(.correction, 4, by: 1)
    #expect(creditedMicros == 0)
    try enter(.payment, 4, by: 1)
    expect([byHand], earned: [4], paid: [4])
    #expect(creditedMicros == 2 * dollar)
    #expect(Income(of: books.accounts(0)).netMicros(in: start..<books.now) == 2 * dollar)
  }

  @Test("a refunded sale is reported to a share, and set off against its next credits")
  mutating func setOff() throws {
    shareHalf()
    trade([leases[0]], now: start + day / 2)
    try enter(.payment, 4, by: 1)
    try enter(.correction, 4, by: 0)
    try enter(.refund, 4, by: 0)
    #expect(books.accounts(0).claims.all.map(\.earnedMicros) == [0] && creditedMicros == 2 * dollar)

    trade(leases)
    try enter(.payment, 8, by: 1)
    expect(leases, earned: [0, 4, 4], paid: [0, 4, 4])
    #expect(creditedMicros == 4 * dollar)
    let file = try #require(books.accounts(0).claims.all.first)
    #expect(ClaimAudit(of: file, for: [Self.investor.nodeID], now: books.now).findings == [])
  }

  @Test("foreclosed hours are the borrower's sale, and the lender earns only untaxed interest")
  mutating func foreclosure() {
    let lender = Self.investor
    let pledged = leases[1].sale
    let hours = Claim.LeaseHours(
      lease: pledged.trade, timetable: pledged.hours, ask: pledged.terms.price, gpuClass: pledged.terms.gpuClass)
    let claim = Claim(
      provider: provider.nodeID, grantor: renter.nodeID, beneficiary: lender.nodeID, time: start, scope: .hours(hours),
      basisPoints: Claim.whole, capMicros: 3_300_000, priceMicros: 3 * dollar,
      loan: Claim.Loan(dueTime: start + minute, warningBasisPoints: 12_000))
    let sale = ReportedSale(leases[2], paidMicros: 4 * dollar, passedOnBasisPoints: Claim.whole)
    let postings = ClaimFile(claim.signed(by: renter, network: networkID)).missingProceeds(
      of: sale, hasAllPostings: true)
    var policy = MoneyPolicy()
    policy.invoicing.taxBasisPoints = 2500
    books.policies[1] = policy
    trade([leases[0]])
    func income(of owner: Identity, with parties: [Identity], rows: [StoredRow] = []) -> Income {
      let claims = parties.map { row(of: claim, by: renter, party: $0.nodeID, postings: postings) }
      let core = LedgerCore(
        identity: owner, network: networkID, currency: "USD", policy: policy, rows: rows + claims, trades: [],
        now: start)
      return Income(of: core.accounts)
    }

    let lent = income(of: lender, with: [lender])
    #expect(lent.sales.isEmpty && lent.netMicros(in: start..<books.now) == 300_000)
    let borrowed = income(of: renter, with: [renter])
    #expect(borrowed.sales.map(\.micros) == [4 * dollar] && borrowed.adjustments.map(\.micros) == [-300_000])
    #expect(borrowed.netMicros(in: start..<start + day) == 0)
    let passedOn = income(of: provider, with: [renter, lender], rows: Array(books.sides[0].disk.values)).adjustments
    #expect(passedOn.map(\.micros) == [-4 * dollar] && passedOn.map(\.taxMicros) == [-800_000])
  }
}
