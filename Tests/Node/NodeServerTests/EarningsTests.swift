import Leases
import Market
import NodeAPI
import NodeCrypto
import Records
import Settlement
import Store
import Testing

@testable import Accounts
@testable import NodeServer
@testable import Payments

@Suite("Earnings")
struct EarningsTests {
  @Test("a lease over the turn of the year earns in January, and is idle time in neither month")
  func months() throws {
    let (hour, turn) = (TimeSpan(3_600_000), try #require(Month("2026-12")).times.upperBound)
    let (key, network) = (Identity.generate(), NetworkID(word0: 1, word1: 2, word2: 3, word3: 4))
    let sale = Sale(
      Terms(
        offer: Blake2b.hash([1]), bid: Blake2b.hash([2]), provider: key.nodeID, buyer: Blake2b.hash([3]),
        takerSide: .bid, gpuClass: "h100", gpus: 1,
        start: turn - hour, end: turn + 2 * hour, price: Price(micros: 2_000_000), total: Amount(micros: 6_000_000),
        currency: "USD",
        deadline: .zero, makerSequence: 1, makerHead: Blake2b.hash([4]), nonce: .init(high: 0, low: 0)), memoryMiB: 0)
    var reading = Reading(trade: sale.trade, number: 1, time: sale.terms.end, gpuSeconds: 10_800)
    reading.evidence = Evidence(source: "nvml", joules: 500 * 10_800, loadPercent: 90, memoryMiB: 1)
    var record = LeaseRecord()
    record.insert(
      SignedReady(
        Ready(trade: sale.trade, time: turn, gpus: [LeasedGPU(id: "G", name: "H", memoryMiB: 1)]), by: key,
        network: network))
    record.insert(
      SignedReading(reading, by: key, as: .provider, network: network).countersigned(
        by: key, as: .renter, network: network))
    let signature = sale.terms.signed(by: key, network: network).signature
    let receipt = Receipt(termsBytes: [], takerSignature: signature, acceptanceBytes: [], makerSignature: signature)
    var log = ServiceLog([])
    // The last report comes after a day without the worker.
    for time in (-600...600).map({ TimeSpan($0 * 30_000) }) + [hour * 30] {
      _ = log.note(["h100": ["G"]], machine: "rack", nowMs: (turn + time))
    }
    let rows = log.earnings([SalesEntry(.lease(Charge(sale, receipt: receipt, record: record)), taxBasisPoints: 2000)])
    #expect(rows.map { "\($0.month) \($0.machine)" } == ["2027-01 rack", "2026-12 rack"])
    #expect(rows.map(\.idleGpuSeconds) == [10_800, 14_400] && rows.map(\.agreedMicros) == [6_000_000, 0])
    #expect(rows.map(\.taxMicros) == [1_000_000, 0])
    #expect(rows.map(\.perKwhMicros) == [4_000_000, nil])
  }

  @Test("passed-on proceeds are deducted with their tax, and interest has a row of its own")
  func adjustments() {
    let passedOn = Income.Adjustment(kind: .passedOn, time: .zero, micros: -1190, taxMicros: -190)
    let interest = Income.Adjustment(kind: .interest, time: .zero, micros: 300)
    let rows = ServiceLog([]).earnings([], adjustments: [interest, passedOn, passedOn])
    #expect(rows.map(\.source) == [.passedOn, .interest])
    #expect(rows.map(\.agreedMicros) == [-2380, 300] && rows.map(\.taxMicros) == [-380, 0])
  }
}
