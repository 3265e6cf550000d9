import Leases
import Market

/// Promise 3, for a path that fails while both nodes are online. ``DeliveryAudit`` checks the bill for the lockouts that
/// this records.
struct PathAudit {
  /// The longest time between two attempts of a node that keeps trying.
  private static let retryMilliseconds: TimeSpan = 15_000
  /// A provider continues a lease with its first report after the attempts have stopped for two minutes.
  private static let pauseMilliseconds: TimeSpan = 3 * .minute

  let deal: Deal

  private var world: World { deal.provider.world }

  /// The renter has seen the machine unreachable for the whole time between two such attempts.
  func noteBlockedAttempt() {
    deal.pathPauses.extend(by: Period(since: world.time, until: world.time + Self.pauseMilliseconds))
    let previous = exchange(&deal.blockedAt, with: world.time)
    guard let previous, world.time - previous <= Self.retryMilliseconds,
      deal.renter.openLease(deal)?.state(now: previous) == .ready
    else { return }
    world.count(.pathBlocked)
    deal.lockouts.extend(by: Period(since: previous, until: world.time))
  }

  /// Checks an end that the provider has just made.
  func check(_ lease: LeaseView) {
    guard world.paths != nil, let end = lease.record.endStatement(of: .provider)?.end else { return }
    if end.isPathFailure { world.count(.pathFailure) }
    let isUnsigned = end.reason == .unpaid && lease.record.reading?.pause?.reason == .unsigned
    let blamesSilence = end.reason == .renterAbsent || (isUnsigned && end.note.contains("not signed"))
    let wasTrying = deal.blockedAt.map { (0...Self.retryMilliseconds).contains(end.time - $0) } ?? false
    world.require(!(blamesSilence && wasTrying), .pathBlamed, "\(deal) has ended as \(end.reason)")
  }
}

extension [Period] {
  fileprivate mutating func extend(by period: Period) {
    guard let last, last.until >= period.since else { return append(period) }
    self[count - 1].until = Swift.max(last.until, period.until)
  }
}
