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

@Suite("Revenue shares, and a provider that cheats the parties of its claims")
struct ShareTests {
  private var books = Books()
  private let year = Claim.Earnings(period: Period(since: start, until: start + 365 * day), gpuClass: nil)

  private mutating func offer(_ basisPoints: Int64, of earnings: Claim.Earnings? = nil, price: Int64 = 0) throws
    -> ClaimID
  {
    books.now = books.now + 1
    let draft = ClaimDraft.share(
      earnings ?? year, investor: renter.nodeID, basisPoints: basisPoints, capMicros: nil, priceMicros: price)
    return try books.change(0) { core, now, effects in try core.grant(draft, now: now, into: &effects).id }
  }

  private mutating func perform(_ action: ClaimAction, on claim: ClaimID, by side: Int = 1) throws {
    try books.change(side) { core, now, effects in try core.perform(action, on: claim, now: now, into: &effects) }
  }

  private func file(_ claim: ClaimID) throws -> ClaimFile { try #require(books.accounts(1).claims[claim]) }

  private func entry(_ posting: ClaimPosting) -> AccountEntry {
    let document = ClaimRecord.posting(posting.signed(by: provider, network: networkID))
    return .claim(ClaimEntry(provider: provider.nodeID, party: renter.nodeID, document: document))
  }

  @Test("no more than all earnings of a class and a time can be promised, and the investor sees what is")
  mutating func promised() throws {
    let first = try offer(6000)
    let refusal = #expect(throws: ClaimRefusal.self) { try offer(4001) }
    #expect(refusal?.description == "60% of these earnings are already promised, so at most 40% are left")
    let second = try offer(4000, of: Claim.Earnings(period: year.period, gpuClass: "h100"))
    #expect(try file(second).status?.promisedBasisPoints == 6000)
    _ = try offer(4000, of: Claim.Earnings(period: year.period, gpuClass: "a100"))
    _ = try offer(
      10_000, of: Claim.Earnings(period: Period(since: year.period.until, until: start + 400 * day), gpuClass: nil))
    #expect(throws: ClaimRefusal.self) { try offer(1) }
    try perform(.decline, on: first)
    _ = try offer(6000)
  }

  @Test("a share of one machine counts only that machine's sales, and leaves the others free to be promised")
  mutating func oneMachine() throws {
    let first = Claim.Earnings(period: year.period, gpuClass: nil, machine: MachineName("gpu1"))
    let second = Claim.Earnings(period: year.period, gpuClass: nil, machine: MachineName("gpu2"))
    let claim = try offer(8000, of: first)
    #expect(try file(claim).claim.earnings == first)
    _ = try offer(8000, of: second)
    #expect(throws: ClaimRefusal.self) { try offer(2001) }
    #expect(throws: ClaimRefusal.self) { try offer(2001, of: first) }

    let sale = makeSale(from: 60 * minute, number: 1)
    let record = LeaseRecord(sale.ready(on: [LeasedGPU(id: "gpu1/0", name: "Test GPU", memoryMiB: 79_000)]))
    let charge = Charge(sale, receipt: Charge.lease(sale, agreed: 0).receipt, record: record)
    #expect([first, second, year].map { $0.includes(charge) } == [true, false, true])
  }

  @Test("a share is in force once its price is paid, and a price that is not paid in time is refunded")
  mutating func price() throws {
    let paid = try offer(1000, price: 40 * dollar)
    try perform(.accept, on: paid)
    #expect(try file(paid).status?.stage == .accepted && books.balances == [40 * dollar, -40 * dollar])
    let payment = books.payment(40 * dollar)
    try books.note(payment)
    try books.answer(payment)
    #expect(try file(paid).status?.stage == .active && books.balances == [0, 0])

    let unpaid = try offer(1000, price: 5 * dollar)
    try perform(.accept, on: unpaid)
    books.now = books.now + 7 * day
    books.heal()
    #expect(try file(unpaid).status?.outcome == .expired && books.balances == [0, 0])
  }

  @Test("a transfer stays declined if the node that was offered it has declined under a new key")
  mutating func declinedTransfer() throws {
    let claim = try offer(1000)
    try perform(.accept, on: claim)
    let oldKey = Identity(seed: [UInt8](repeating: 7, count: 32))
    let newKey = Identity(seed: [UInt8](repeating: 8, count: 32))
    books.post(.handedOver(from: oldKey.nodeID, to: newKey.nodeID), to: 0)

    var file = try file(claim)
    let transfer = ClaimInstruction(
      claim: claim, action: .transfer(to: oldKey.nodeID), time: books.now + 1, transferCount: 0)
    let refusal = ClaimInstruction(claim: claim, action: .cancel, time: books.now + 2, transferCount: 0)
    file.insert(.instruction(transfer.signed(by: renter, network: networkID)))
    file.insert(.instruction(refusal.signed(by: newKey, network: networkID)))

    let facts = books.sides[0].core.claimOutlook.observer.facts(about: file, now: books.now + 3)
    let status = try #require(file.status)
    #expect(status.stage == .active)
    #expect(file.advanced(status, by: facts).transferee == nil)
  }

  @Test("the amount to pay counts on an advance only if no lease needs it", arguments: [(60, 30), (6000, 40)])
  mutating func payable(bookedMinutes: Int64, expected: Int64) throws {
    let lease = Charge.lease(makeSale(minutes: bookedMinutes), agreed: 15)
    for side in 0...1 { books.restart(side, with: [lease.row], trades: [lease]) }
    books.settle()
    let advance = books.payment(11 * dollar)
    try books.note(advance)
    try books.answer(advance)
    let claim = try offer(1000, price: 40 * dollar)
    try perform(.accept, on: claim)
    #expect(books.accounts(1).payableMicros(for: try file(claim), now: books.now) == expected * dollar)
    #expect(books.accounts(1).suggestedPaymentMicros(to: provider.nodeID, now: books.now) == expected * dollar)
  }

  @Test("one payment settles two claims, whatever a lease has cost in the meantime", arguments: [false, true])
  mutating func twoClaims(isReversed: Bool) throws {
    books.policies[0].strangerMicros = 0
    let sale = makeSale()
    let lease = Charge.lease(sale, agreed: 0)
    for side in 0...1 { books.restart(side, with: [lease.row], trades: [lease]) }
    books.settle()
    let advance = books.payment(5 * dollar)
    try books.note(advance)
    try books.answer(advance)
    let claims = [try offer(1000, price: 10 * dollar), try offer(1000, price: 10 * dollar)]
    for claim in isReversed ? claims.reversed() : claims {
      books.now = books.now + 1
      try perform(.accept, on: claim)
    }
    books.now = start + 15 * minute
    books.receive(.charge(.lease(sale, agreed: 15)))
    let payment = books.payment(15 * dollar)
    try books.note(payment)
    try books.answer(payment)
    books.heal()
    #expect(books.balances[0] == dollar)
    #expect(try claims.map { try file($0).status?.stage } == [.active, .active])
  }

  @Test("a node takes no charge that it has not signed for")
  mutating func unauthorisedCharges() throws {
    let claim = try offer(1000, price: 40 * dollar)
    func charge(_ kind: ClaimPosting.Kind, _ micros: Int64) -> AccountEntry {
      let lease = kind == .hours ? makeSale().trade : nil
      return entry(
        ClaimPosting(claim: claim, party: renter.nodeID, kind: kind, time: start, micros: micros, lease: lease))
    }
    books.receive(charge(.price, 40 * dollar), from: provider, on: 1)
    books.settle()
    #expect(books.balances == [0, 0])
    try perform(.accept, on: claim)
    for kind in [ClaimPosting.Kind.price, .repayment, .hours] {
      books.receive(charge(kind, 41 * dollar), from: provider, on: 1)
      books.settle()
    }
    #expect(books.balances == [40 * dollar, -40 * dollar])
  }

  @Test("hours that are charged under several claims cost no more than their lease")
  func repeatedCharges() {
    let sale = makeSale()
    var journal = books.journal(1)
    journal.post(.charge(.lease(sale, agreed: 15)))
    for (number, expected) in [(UInt8(1), 3), (2, 4), (3, 4)] {
      let posting = ClaimPosting(
        claim: Blake2b.hash([number]), party: renter.nodeID, kind: .hours, time: start, micros: 2 * dollar,
        lease: sale.trade)
      journal.post(entry(posting))
      #expect(journal.agreed.bought == Int64(expected) * dollar)
    }
    journal.post(.charge(.lease(sale, agreed: 60)))
    #expect(journal.agreed.bought == 4 * dollar)
  }

  @Test("the investor finds a sale that is left out, a credit that is too small and a missing statement")
  mutating func audit() throws {
    let claim = try offer(3000)
    try perform(.accept, on: claim)
    let reported = makeSale(from: 60 * minute, number: 1)
    let hidden = makeSale(from: 120 * minute, number: 2)
    var file = try file(claim)
    let sale = ReportedSale(.lease(reported, agreed: 60), paidMicros: 4 * dollar, passedOnBasisPoints: 0)
    let posting = ClaimPosting(
      claim: claim, party: renter.nodeID, kind: .proceeds, time: sale.charge.time, micros: dollar, sale: sale)
    file.insert(.posting(posting.signed(by: provider, network: networkID)))
    func findings(after milliseconds: TimeSpan, published: Int64 = 3000) -> [ClaimFinding] {
      var audit = ClaimAudit(of: file, for: [renter.nodeID], now: start + milliseconds)
      audit.publicSales = [reported, hidden]
      audit.publishedBasisPoints = published
      return audit.findings
    }
    let short = ClaimFinding.shortCredit(reported.trade, missingMicros: 200_000)
    #expect(findings(after: day) == [short])
    #expect(findings(after: day, published: 0) == [short, .unpublished])
    #expect(findings(after: day, published: 10_001) == [short, .overpromised])
    #expect(findings(after: 2 * day) == [.missingSale(hidden.trade), short])
    #expect(findings(after: 25 * day) == [.missingSale(hidden.trade), .missingStatement(Month(of: start)), short])
  }
}
