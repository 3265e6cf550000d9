import Market
import NodeCrypto
import ProviderTerms
import Records
import Settlement

@testable import Leases

let networkID = NetworkID(word0: 1, word1: 2, word2: 3, word3: 4)
let provider = Identity(seed: [UInt8](repeating: 1, count: 32))
let renter = Identity(seed: [UInt8](repeating: 2, count: 32))

/// The start of the first lease.
let start = Timestamp(milliseconds: 1_800_000_000_000)
let second: TimeSpan = 1000
let minute = 60 * second
let day = 24 * 60 * minute
let dollar: Int64 = 1_000_000

/// A sale of GPUs with 80,000 MiB; the number makes the trade differ from others.
func makeSale(
  gpus: Int32 = 2, from: TimeSpan = 0, minutes: Int64 = 60, number: UInt64 = 0
) -> Sale {
  let price = Price(micros: 2_000_000)
  return Sale(
    Terms(
      offer: OrderID(word0: 0, word1: 0, word2: 0, word3: 1), bid: OrderID(word0: 0, word1: 0, word2: 0, word3: 2),
      provider: provider.nodeID, buyer: renter.nodeID, takerSide: .bid, gpuClass: "h100-sxm-80g", gpus: gpus,
      start: start + from, end: start + from + minutes * minute, price: price,
      total: price.total(gpus: Int64(gpus), seconds: minutes * 60) ?? Amount(micros: 0), currency: "USD",
      deadline: start - 10 * minute, makerSequence: 7, makerHead: EntryID(word0: 5, word1: 6, word2: 7, word3: 8),
      nonce: Terms.Nonce(high: 9, low: number)),
    memoryMiB: 80_000)
}

func makeGPUs(_ count: Int, from first: Int = 0, memoryMiB: UInt32 = 79_000) -> [LeasedGPU] {
  (first..<first + count).map { LeasedGPU(id: "GPU-\($0)", name: "Test GPU", memoryMiB: memoryMiB) }
}

extension Sale {
  /// What the renter wants to run.
  func setup(revision: UInt64 = 1, image: String = "") -> SignedSetup {
    SignedSetup(
      Setup(trade: trade, revision: revision, image: image, keys: ["ssh-ed25519 AAAA test"]), by: renter, as: .renter,
      network: networkID)
  }

  /// The provider's ready for this sale.
  func ready(at time: Timestamp = start, on gpus: [LeasedGPU] = makeGPUs(2)) -> SignedReady {
    SignedReady(Ready(trade: trade, time: time, gpus: gpus), by: provider, network: networkID)
  }

  /// The same with the renter's signature.
  func countersigned(at time: Timestamp = start, checked: Timestamp = start + minute) -> SignedReady {
    let claim = ready(at: time)
    return claim.countersigned(
      Check(of: claim.ready, time: checked, found: claim.ready.gpus), by: renter, network: networkID)
  }

  /// An end that one party claims.
  func end(
    by party: Party, at time: Timestamp = start + 10 * minute, _ reason: EndReason = .givenUp, fault: Party? = nil
  ) -> SignedEnd {
    SignedEnd(
      End(trade: trade, time: time, reason: reason, fault: fault ?? party, note: "a test"),
      by: party == .provider ? provider : renter, as: party, network: networkID)
  }
}

extension SignedEnd {
  /// The same with both signatures.
  var agreed: SignedEnd {
    author == .provider
      ? countersigned(by: renter, as: .renter, network: networkID)
      : countersigned(by: provider, as: .provider, network: networkID)
  }
}

extension LeaseRecord {
  init(_ ready: SignedReady?, _ ends: SignedEnd...) {
    self.init()
    if let ready { insert(ready) }
    for end in ends { insert(end) }
  }
}

extension LeaseEvent {
  /// A settled trade of which the renter's setup is known.
  static func sold(_ sale: Sale, kept: LeaseRecord = LeaseRecord()) -> LeaseEvent {
    var record = kept
    record.insert(sale.setup())
    return .settled(sale, kept: record)
  }
}

extension LeaseEffect {
  /// A lease prepared with the setup of ``LeaseEvent/sold(_:kept:)``.
  static func prepare(_ sale: Sale, on gpus: [String]) -> LeaseEffect {
    .prepare(sale, on: gpus, sale.setup().setup, after: nil)
  }
}
