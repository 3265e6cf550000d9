import Leases
import Market
import NodeCrypto
import Settlement

/// Which claims corrections settle, and which charges payments settle. Both nodes derive the same from the same entries.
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

  /// What is unpaid of each lease, in micro-units. Payments settle the oldest charges first, so the balance consists of
  /// the newest ones.
  ///
  /// - Complexity: O(n log n) in the account's entries.
  public func unpaidLeases() -> [TradeID: Int64] {
    var left = abs(agreed.net)
    var unpaid: [TradeID: Int64] = [:]
    for debt in debts(owedToUs: agreed.net > 0).reversed() {
      let open = min(left, debt.micros)
      if let trade = debt.trade, open > 0 { unpaid[trade] = open }
      left -= open
    }
    return unpaid
  }

  /// Everything that one of the two nodes has been charged, in the order in which payments settle it.
  func debts(owedToUs isOwedToUs: Bool) -> [(trade: TradeID?, micros: Int64)] {
    var debts: [(time: Timestamp, key: Digest, trade: TradeID?, micros: Int64)] = []
    for (trade, charge) in charges where isSold(charge) == isOwedToUs {
      debts.append((charge.sale.terms.start, AccountEntry.key(ofCharge: trade), trade, cost(of: charge)))
    }
    for (key, correction) in corrections where isIncoming(correction) != isOwedToUs {
      debts.append((correction.time, key, nil, correction.micros))
    }
    for posting in claimPostings.values.map(\.statement) where posting.lease == nil && isIncoming(posting) == isOwedToUs
    {
      debts.append((posting.time, posting.id, nil, posting.micros))
    }
    return debts.sorted { ($0.time, $0.key) < ($1.time, $1.key) }.map { ($0.trade, $0.micros) }
  }
}
