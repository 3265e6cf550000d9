import Claims
import Leases
import Market
import Profiles

/// The summaries of a provider's claims that it keeps at hand.
struct ClaimSummaries: Sendable {
  /// The summary in the node's latest profile, which after a restore comes from a peer.
  fileprivate var published: (summary: ClaimSummary, time: Timestamp)?
  fileprivate var cached: (version: Int, summary: ClaimSummary?) = (0, nil)
}

/// What a provider has promised, and whether it still knows all of that.
extension AccountCore {
  /// For how long after a restore a provider waits for the claims in its profile. Their holders call several times a day.
  static let claimRecoveryMilliseconds: TimeSpan = 7 * 86_400_000

  /// This node's shares that are offered or in force.
  var openShares: [ClaimFile] { claims.shares.filter { provides($0.claim) && $0.status != nil && $0.isOpen } }

  /// The most that this node's open shares take of some earnings at any one time, in hundredths of a percent.
  public func promisedBasisPoints(of earnings: Claim.Earnings) -> Int64 {
    let shares = openShares.compactMap { file in file.claim.earnings.map { (part: file.claim.basisPoints, of: $0) } }
    let classes = earnings.gpuClass.map { [$0] } ?? Array(Set(shares.map(\.of.gpuClass)))
    let machines = earnings.machine.map { [$0] } ?? Array(Set(shares.map(\.of.machine)))
    var peak: Int64 = 0
    for gpuClass in classes {
      let ofClass = shares.filter { $0.of.gpuClass == nil || $0.of.gpuClass == gpuClass }
      for machine in machines {
        let applicable = ofClass.filter { $0.of.machine == nil || $0.of.machine == machine }
        // The sum only rises where a share begins.
        let moments = [earnings.period.since] + applicable.map(\.of.period.since).filter(earnings.period.contains)
        for moment in moments { peak = max(peak, applicable.filter { $0.of.period.contains(moment) }.sum(\.part)) }
      }
    }
    return peak
  }

  /// What this node's profile has to say about its claims; nil if it has never recorded one.
  ///
  /// - Complexity: O(claims) if one has changed since the last tick, and in the week after a restore; otherwise O(1).
  public func claimSummary(now: Timestamp) -> ClaimSummary? {
    guard hasAllClaims(now: now) else { return summaries.published?.summary }
    return presentSummary
  }

  mutating func cacheClaimSummary() { summaries.cached = (claims.version, presentSummary) }

  private var presentSummary: ClaimSummary? {
    guard summaries.cached.version != claims.version else { return summaries.cached.summary }
    let registered = registeredClaims
    let times = registered.flatMap { [$0.status.registeredAt, $0.status.closedAt ?? .zero] }
    return times.max().map { summary(of: registered, at: $0) }
  }

  /// Whether this node knows every claim that its profile listed when it was restored.
  public func hasAllClaims(now: Timestamp) -> Bool {
    guard let restore, now < restore.time + Self.claimRecoveryMilliseconds else { return true }
    guard let published = summaries.published?.summary else { return true }
    return summary(of: registeredClaims, at: published.time).digest == published.digest
  }

  /// Notes one of this node's own profiles.
  mutating func notePublished(_ profile: Profile) {
    guard let summary = profile.claims, profile.time >= summaries.published?.time ?? .zero else { return }
    summaries.published = (summary, profile.time)
  }

  private var registeredClaims: [(file: ClaimFile, status: ClaimStatus)] {
    claims.files.values.compactMap { file in
      guard provides(file.claim), let status = file.status, status.outcome != .refused else { return nil }
      return (file, status)
    }
  }

  /// The summary of the claims that were binding at a moment. One whose hours were sold binds until those are over.
  private func summary(of registered: [(file: ClaimFile, status: ClaimStatus)], at time: Timestamp) -> ClaimSummary {
    let binding = registered.filter { file, status in
      let hasSalesAhead = status.salesCount > 0 && time < file.claim.end
      return status.registeredAt <= time && (status.closedAt ?? .maximum > time || hasSalesAhead)
    }
    let future = Claim.Earnings(period: Period(since: time, until: .maximum), gpuClass: nil)
    return ClaimSummary(of: binding.map(\.file.id), time: time, promisedBasisPoints: promisedBasisPoints(of: future))
  }
}

extension Period {
  fileprivate func contains(_ time: Timestamp) -> Bool { since <= time && time < until }
}
