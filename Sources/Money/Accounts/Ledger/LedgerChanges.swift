import Claims
import Leases
import Market
import NodeCrypto
import ProviderTerms

/// The leases and claims that may have changed, for programs that show them. Some may have been forgotten since.
public struct LedgerChanges: Sendable {
  /// The trades of the leases.
  public let leases: Set<TradeID>
  public let claims: Set<ClaimID>

  /// Whether nothing has changed.
  public var isEmpty: Bool { leases.isEmpty && claims.isEmpty }
}

extension LedgerCore {
  /// What has changed since the last call.
  public mutating func takeChanges() -> LedgerChanges {
    LedgerChanges(leases: activity.takeChanged(), claims: accounts.claims.activity.takeChanged())
  }

  /// The sales that are not finished or have changed since the last tick, by ascending ids.
  public var liveSales: [Sale] { activity.live.sorted().compactMap { sales[$0] } }

  /// The leases that are not finished or have changed since the last tick, by ascending ids.
  public func liveLeases(as party: Party) -> [LeaseView] { views(of: activity.live, as: party) }

  /// Those of them whose other party has replaced its key. They are looked for every second, and are rare.
  func liveLeasesWithFormerKeys(as party: Party) -> [LeaseView] {
    let trades = accounts.successors.keys.filter(hasReplacedKey).flatMap(leases.trades(with:))
    return views(of: activity.live.intersection(trades), as: party)
  }

  private func views(of candidates: Set<TradeID>, as party: Party) -> [LeaseView] {
    let trades = candidates.filter { leases.counterparty(of: $0, as: party) != nil }
    return trades.sorted().compactMap(leases.lease)
  }

  mutating func retireFinishedLeases(now: Timestamp) {
    let finished = activity.live.filter { trade in
      if let lease = leases.lease(trade) { return lease.isFinished(rules, now: now) }
      return sales[trade].map { $0.terms.end <= now } ?? true
    }
    activity.retire(finished)
  }
}
