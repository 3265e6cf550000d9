import Market
import NodeCrypto
import Testing

@testable import LeaseFixtures
@testable import Leases

@Suite("What is known of a lease")
struct RecordTests {
  private let sale = makeSale()

  /// Documents as two nodes may have made them, one of which has forgotten some.
  private var documents: [LeaseRecord] {
    let ends = [
      sale.end(by: .provider), sale.end(by: .provider, at: start + minute, .renterAbsent, fault: .renter),
      sale.end(by: .renter), sale.end(by: .renter, at: start + 20 * minute, .notAsSold, fault: .provider),
    ]
    let readies = [
      sale.ready(), sale.ready(at: start + minute), sale.ready(at: start + minute, on: makeGPUs(2, from: 2)),
      sale.countersigned(), sale.countersigned(checked: start + 2 * minute), sale.countersigned(at: start - minute),
    ]
    return readies.map { LeaseRecord($0) } + (ends + ends.suffix(2).map(\.agreed)).map { LeaseRecord(nil, $0) }
  }

  @Test("in whatever order and however often documents come, the same is known at the end")
  func merging() {
    let documents = documents
    var chance = SplitMix64(seed: 5)
    var results: Set<LeaseRecord> = []
    for _ in 0..<500 {
      let chosen = documents.shuffled(using: &chance).prefix(Int(chance.next() % 8) + 1)
      var expected = LeaseRecord()
      for document in chosen { expected.merge(document) }
      results.insert(expected)
      // Any number of nodes that pass on what they know, each document at least once.
      var nodes = [LeaseRecord](repeating: LeaseRecord(), count: 3)
      for document in (chosen + chosen).shuffled(using: &chance) + Array(chosen) {
        nodes[Int(chance.next() % 3)].merge(document)
        let heard = nodes[Int(chance.next() % 3)]
        nodes[Int(chance.next() % 3)].merge(heard)
      }
      var all = nodes[2]
      all.merge(nodes[0])
      all.merge(nodes[1])
      #expect(all == expected)
      all.merge(expected)
      #expect(all == expected)
    }
    #expect(results.count > 50)
  }

  @Test("what both have signed counts, and a claim does not change it")
  func agreement() {
    var record = LeaseRecord(sale.countersigned(), sale.end(by: .provider).agreed)
    let before = record
    record.merge(LeaseRecord(sale.ready(at: start + 30 * minute), sale.end(by: .renter, at: start + 40 * minute)))
    #expect(record == before)
  }

  @Test("the state follows from the terms, the documents and the time")
  func states() {
    let claim = sale.end(by: .provider)
    let other = sale.end(by: .renter, .notAsSold, fault: .provider)
    let signed = sale.countersigned()
    let rows: [(LeaseRecord, TimeSpan, LeaseState)] = [
      (LeaseRecord(), -1, .scheduled),
      (LeaseRecord(), 0, .preparing),
      (LeaseRecord(sale.ready()), -1, .preparing),
      (LeaseRecord(signed), -1, .ready),
      (LeaseRecord(signed), 60 * minute - 1, .ready),
      (LeaseRecord(signed), 60 * minute, .ended(.windowOver)),
      (LeaseRecord(sale.ready()), 60 * minute, .failed(.windowOver)),
      (LeaseRecord(nil, claim), -minute, .failed(.claimed(claim.end, by: .provider))),
      (LeaseRecord(signed, other), minute, .ended(.claimed(other.end, by: .renter))),
      (LeaseRecord(signed, claim, other), minute, .ended(.disputed(provider: claim.end, renter: other.end))),
      (LeaseRecord(signed, claim.agreed), 90 * minute, .ended(.agreed(claim.end))),
    ]
    for (record, time, state) in rows { #expect(LeaseState(of: sale, record: record, now: start + time) == state) }
  }
}
