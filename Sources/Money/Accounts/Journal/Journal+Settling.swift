import Leases
import Market
import NodeCrypto
import Settlement

/// Which claims corrections settle. Both nodes derive the same from the same entries.
extension Journal {
  /// How far the clock of a correction's author may be behind the provider's, in milliseconds.
  static let settlementSkewMilliseconds: Int64 = 60_000

  /// A renter that admits a debt by a correction settles the provider's claims for leases that were over by then, the
  /// oldest first. Otherwise the same time would count twice.
  mutating func settleClaims() {
    let allocation = allocateCorrections(toSold: true).merging(allocateCorrections(toSold: false), uniquingKeysWith: +)
    for trade in Set(settled.keys).union(allocation.keys) where settled[trade] != allocation[trade] {
      repost(trade) { $0.settled[trade] = allocation[trade] }
    }
  }

  private func allocateCorrections(toSold: Bool) -> [TradeID: Int64] {
    let admissions = corrections.filter { isIncoming($0.value) != toSold }
      .sorted { ($0.value.time, $0.key) < ($1.value.time, $1.key) }
    var claims = unsigned.compactMap { charges[$0] }.filter { isSold($0) == toSold }
      .sorted { ($0.stopTime, $0.sale.trade) < ($1.stopTime, $1.sale.trade) }[...]
    var allocation: [TradeID: Int64] = [:]
    for (_, admission) in admissions {
      var left = admission.micros
      while left > 0, let charge = claims.first, charge.stopTime <= admission.time + Self.settlementSkewMilliseconds {
        let open = unwaivedClaim(for: charge) - allocation[charge.sale.trade, default: 0]
        let taken = min(left, open)
        allocation[charge.sale.trade, default: 0] += taken
        left -= taken
        if taken == open { claims.removeFirst() }
      }
    }
    return allocation
  }

  /// The leases for which the provider still claims something, the oldest first.
  public var openClaims: [Charge] {
    unsigned.compactMap { charges[$0] }.filter { claim(for: $0) > 0 }
      .sorted { ($0.stopTime, $0.sale.trade) < ($1.stopTime, $1.sale.trade) }
  }
}
