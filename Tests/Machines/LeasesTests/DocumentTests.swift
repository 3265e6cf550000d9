import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement
import Testing
import Wire

@testable import LeaseFixtures
@testable import Leases

@Suite("The documents of a lease")
struct DocumentTests {
  private let sale = makeSale()

  private func error(_ check: () throws(DocumentError) -> Void) -> String? {
    do throws(DocumentError) { try check() } catch { return error.description }
    return nil
  }

  private func verify(_ record: LeaseRecord, _ sale: Sale? = nil, network: NetworkID = networkID) -> String? {
    error { () throws(DocumentError) in try record.verify(sale ?? self.sale, network: network) }
  }

  @Test("what both have signed is valid for its sale and network, and for no other")
  func valid() {
    let record = LeaseRecord(sale.countersigned(), sale.end(by: .provider).agreed)
    #expect(verify(record) == nil)
    #expect(verify(record, makeSale(number: 1))?.hasPrefix("trade is ") == true)
    let other = verify(record, network: NetworkID(word0: 9, word1: 9, word2: 9, word3: 9))
    #expect(
      other == "the provider's signature is not valid for node \(provider.nodeID), this ready and this market")
  }

  @Test("an error names the field, its value and what is allowed")
  func errors() {
    #expect(
      verify(LeaseRecord(sale.ready(at: start + 60 * minute)))
        == "time_ms is 1800003600000; allowed: 1799996400000 to 1800003599999, the lease and as long before it")
    #expect(
      verify(LeaseRecord(nil, sale.end(by: .renter, at: start + 60 * minute)))
        == "time_ms is 1800003600000; allowed: at most 1800003599999, before the lease ends by itself")
    let ready = sale.ready()
    let other = Check(of: sale.ready(at: start + 1).ready, time: start, found: makeGPUs(2))
    let mixed = verify(LeaseRecord(ready.countersigned(other, by: renter, network: networkID)))
    let digest: Digest = Blake2b.hash(ready.ready.encoded())
    #expect(mixed == "ready is \(other.ready); allowed: \(digest)")
  }

  @Test("a party cannot sign for the other")
  func forged() {
    let ready = sale.ready()
    let forged = ready.countersigned(
      Check(of: ready.ready, time: start, found: makeGPUs(2)), by: provider, network: networkID)
    #expect(verify(LeaseRecord(forged))?.hasPrefix("the renter's signature") == true)
    let end = sale.end(by: .provider).countersigned(by: provider, as: .renter, network: networkID)
    #expect(verify(LeaseRecord(nil, end))?.hasPrefix("the renter's signature") == true)
  }

  @Test("fields with values that no node writes are refused by name")
  func fields() {
    func read(_ ready: Ready) -> String? {
      let message = LeaseMessage(
        trade: sale.trade, record: LeaseRecord(SignedReady(ready, by: provider, network: networkID)))
      return error { () throws(DocumentError) in _ = try LeaseMessage(decoding: message.encoded()) }
    }
    #expect(read(Ready(trade: sale.trade, time: start, gpus: [])) == "gpus is 0; allowed: 1 or more")
    #expect(
      read(Ready(trade: sale.trade, time: start, gpus: makeGPUs(1) + makeGPUs(1)))
        == "gpus.id is GPU-0; allowed: one after GPU-0: ascending, each once")
    #expect(
      read(Ready(trade: sale.trade, time: start, gpus: [LeasedGPU(id: "ü", name: "a", memoryMiB: 1)]))
        == "gpus.id is text with the byte 195; allowed: the bytes 32 to 126")
    let wrong = sale.end(by: .renter, .renterAbsent, fault: .provider)
    let message = LeaseMessage(trade: sale.trade, record: LeaseRecord(nil, wrong))
    #expect(
      error { () throws(DocumentError) in _ = try LeaseMessage(decoding: message.encoded()) }
        == "fault is 1; allowed: 2 (renter) with the reason 1")
  }

  @Test("names and notes of this machine are cut to what other nodes take")
  func texts() {
    let gpu = LeasedGPU(id: "a", name: String(repeating: "ü", count: 100), memoryMiB: 1)
    #expect(gpu.name == String(repeating: "?", count: 64))
    let end = End(trade: sale.trade, time: start, reason: .notPrepared, fault: .provider, note: "no\u{1B}[2J image")
    #expect(end.note == "no?[2J image")
  }

  @Test("a booking is cancelled by its renter, and not by a failed path")
  func cancelled() {
    func record(note: String) -> LeaseRecord {
      let end = End(trade: sale.trade, time: start, reason: .givenUp, fault: .renter, note: note)
      return LeaseRecord(nil, SignedEnd(end, by: renter, as: .renter, network: networkID).agreed)
    }
    #expect(record(note: "").isCancelled)
    #expect(!record(note: End.pathFailureNote).isCancelled)
  }

  @Test("what is read has one encoding: bytes changed, doubled or left out are refused or say something else")
  func canonical() throws {
    let records = [
      LeaseRecord(), LeaseRecord(sale.countersigned()),
      LeaseRecord(sale.ready(), sale.end(by: .provider), sale.end(by: .renter)),
      LeaseRecord(nil, sale.end(by: .renter).agreed),
    ]
    let samples = records.map { LeaseMessage(trade: sale.trade, asks: true, record: $0).encoded() }
    for (record, sample) in zip(records, samples) {
      #expect(try LeaseMessage(decoding: sample) == LeaseMessage(trade: sale.trade, asks: true, record: record))
    }
    var chance = SplitMix64(seed: 3)
    var taken = 0
    for _ in 0..<20_000 {
      var bytes = samples[Int(chance.next() % 4)]
      let index = Int(chance.next() % UInt64(bytes.count))
      switch chance.next() % 5 {
      case 0: bytes[index] ^= 1 << UInt8(chance.next() % 8)
      case 1: bytes.remove(at: index)
      case 2: bytes.insert(UInt8(truncatingIfNeeded: chance.next()), at: index)
      case 3: bytes += bytes.suffix(index)
      default: bytes = Array(bytes.prefix(index))
      }
      guard let message = try? LeaseMessage(decoding: bytes) else { continue }
      taken += 1
      #expect(message.encoded() == bytes)
    }
    #expect(taken > 1000)
  }

  @Test("two ends of one party, or in the other order, are refused")
  func ends() {
    let (first, second) = (sale.end(by: .provider), sale.end(by: .renter))
    for ends in [[first, first], [second, first], [first.agreed, second]] {
      var wire = WireLease()
      wire.trade = .init(sale.trade.bytes)
      wire.ends = ends.map(\.wire)
      let encoded = wire.encoded()
      #expect(
        error { () throws(DocumentError) in _ = try LeaseMessage(decoding: encoded) }?.hasPrefix("ends is 2") == true)
    }
  }
}
