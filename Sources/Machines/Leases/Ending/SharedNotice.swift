import Market
import NodeCrypto

/// One notice for the leases that use a container in turn. It is as long as the longest that any of them was sold with.
struct SharedNotice {
  private(set) var period: Period
  /// The present lease, and the extensions that start during the notice.
  private(set) var trades: Set<TradeID> = []

  /// - Parameter chain: the present lease and its extensions, in the order in which they run.
  init(for chain: [Lease], atLeast milliseconds: TimeSpan, now: Timestamp) {
    period = Period(since: now, until: now + milliseconds)
    for lease in chain where trades.isEmpty || lease.sale.terms.start < period.until {
      trades.insert(lease.sale.trade)
      period = Period(since: now, until: max(period.until, now + lease.interruptionNoticeMilliseconds))
    }
  }
}
