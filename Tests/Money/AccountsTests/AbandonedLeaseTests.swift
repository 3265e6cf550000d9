import Leases
import Market
import NodeCrypto
import ProviderTerms
import Records
import Testing

@testable import Accounts
@testable import LeaseFixtures
@testable import Payments

@Suite("Leases whose renter has fallen silent or replaced its key")
struct AbandonedLeaseTests {
  private var shop = Shop()

  @Test("an answer that arrives after the hours were offered again gets no machine and no bill")
  mutating func lateAnswer() {
    let sale = shop.sell(minutes: 60, takerSide: .offer)
    shop.run(to: 10)
    #expect(shop.lease(sale)?.record.providerEndStatement?.end.reason == .unpaid)
    #expect(shop.running.isEmpty)
    #expect(shop.owed(by: renter) == 0)
  }

  @Test("a reading for a renter's former key reaches its new one without another connection")
  func readingForFormerKey() {
    var books = Books()
    let sale = makeSale(minutes: 60)
    let charge = Charge.lease(sale, agreed: 1)
    books.restart(0, with: [charge.row], trades: [charge])
    books.heal()
    books.rotate(1, to: Identity(seed: [UInt8](repeating: 9, count: 32)))
    let later = Charge.lease(sale, agreed: 1, billed: 2)
    books.change(0) { core, now, effects in core.post(AccountEvent.charged(later), now: now, into: &effects) }
    #expect(books.journal(1).creditTaken == later.billedMicros)
  }

  @Test("an end that only the account brings from a renter's former key ends the lease")
  mutating func endOfFormerKey() {
    let sale = shop.sell(from: 60 * minute, minutes: 60)
    let newKey = Identity(seed: [UInt8](repeating: 9, count: 32)).nodeID
    let end = End(trade: sale.trade, time: shop.now, reason: .givenUp, fault: .renter)
    var record = LeaseRecord()
    record.insert(SignedEnd(end, by: renter, as: .renter, network: networkID))
    let charge = Charge(sale, receipt: Charge.lease(sale, agreed: 0).receipt, record: record)

    shop.post(.handedOver(from: renter.nodeID, to: newKey))
    shop.post(.received(.account(AccountMessage(entries: [.charge(charge)]).encoded()), from: newKey))
    #expect(shop.lease(sale)?.earlyEnding?.cause == .released)
  }
}
