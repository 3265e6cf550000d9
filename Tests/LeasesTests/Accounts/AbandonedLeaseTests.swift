import Leases
import Market
import NodeCrypto
import Records
import Testing

@testable import Accounts

@Suite("Leases whose renter has fallen silent or replaced its key")
struct AbandonedLeaseTests {
  private var shop = Shop()

  @Test("an answer that arrives after the hours were offered again gets no machine and no bill")
  mutating func lateAnswer() {
    let sale = shop.sell(minutes: 60, takerSide: .offer)
    shop.run(to: 10)
    #expect(shop.lease(sale)?.record.providerClaim?.end.reason == .unpaid)
    #expect(shop.running.isEmpty)
    #expect(shop.owed(by: renter) == 0)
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
    #expect(shop.lease(sale)?.earlyEnding?.cause == .left)
  }
}
