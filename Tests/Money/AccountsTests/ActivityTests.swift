import Leases
import Market
import NodeCrypto
import Settlement
import Testing

@testable import Accounts
@testable import Claims
@testable import LeaseFixtures
@testable import Payments

@Suite("Which leases and claims are live, and which have changed")
struct ActivityTests {
  private var books = Books()
  private var core: LedgerCore { books.sides[0].core }

  @discardableResult
  private mutating func tick() -> LedgerChanges {
    books.post(.timer, to: 0)
    books.post(.tick(connected: []), to: 0)
    books.settle()
    return books.sides[0].core.takeChanges()
  }

  @Test("a lease is live until it is over, which is its last change", arguments: [true, false])
  mutating func lease(hasWorker: Bool) {
    var policy = MoneyPolicy()
    policy.hasWorker = hasWorker
    books = Books(policy: policy)
    let charge = Charge.lease(makeSale(), agreed: 0)
    let trade = charge.sale.trade
    books.post(.traded(charge.sale, charge.receipt), to: 0)
    #expect(tick().leases == [trade])
    #expect(core.liveSales.map(\.trade) == [trade])

    books.now = charge.sale.terms.end + day
    #expect(tick().leases == [trade])
    tick()
    #expect(tick().isEmpty)
    #expect(core.liveSales.isEmpty && core.sales[trade] != nil)
  }

  @Test("a closed claim is put aside until a restore, and the summary never lags behind it")
  mutating func claim() throws {
    let year = Claim.Earnings(period: Period(since: start, until: start + 365 * day), gpuClass: nil)
    let draft = ClaimDraft.share(year, investor: renter.nodeID, basisPoints: 100, capMicros: nil, priceMicros: 0)
    let id = try books.change(0) { core, now, effects in try core.grant(draft, now: now, into: &effects).id }
    #expect(tick().claims == [id])
    #expect(core.accounts.claims.live.map(\.id) == [id])
    #expect(core.accounts.claimSummary(now: books.now)?.promisedBasisPoints == 100)

    try books.change(0) { core, now, effects in try core.perform(.withdraw, on: id, now: now, into: &effects) }
    #expect(core.accounts.claimSummary(now: books.now)?.promisedBasisPoints == 0)
    #expect(tick().claims == [id])
    #expect(tick().isEmpty)
    #expect(core.accounts.claims.live.isEmpty)

    books.post(.restored, to: 0)
    #expect(core.accounts.claims.live.map(\.id) == [id])
  }
}
