import Market
import NodeAPI
import NodeCrypto
import TestIdentifiers

/// Monday 2026-11-23 12:00:00 UTC.
package let noon: Timestamp = Timestamp(milliseconds: 1_795_435_200_000)

extension LeaseDocument {
  /// A lease of an hour from noon on.
  package static func sample(_ state: State, change: (inout LeaseDocument) -> Void = { _ in }) -> LeaseDocument {
    var lease = LeaseDocument(
      id: TradeID(String(repeating: "ab", count: 32)), host: "lease-abab", role: .renter,
      counterparty: NodeID(String(repeating: "aa", count: 32)), state: state, gpuClass: "h100-sxm-80g", gpus: 4,
      startMs: noon, endMs: noon + .hour, priceMicros: 2_100_000, totalMicros: 8_400_000, currency: "USD")
    change(&lease)
    return lease
  }
}
