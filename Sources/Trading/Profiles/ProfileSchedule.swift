import Gossip
import Market

/// Decides when a node signs its profile: after a change, within the rate that peers accept, and before it expires.
public struct ProfileSchedule: Sendable {
  /// The shortest time between two profiles. Changes in between go out together.
  public static let pauseMilliseconds: TimeSpan = 2000
  /// The time between two profiles in the long run.
  public static let intervalMilliseconds: TimeSpan = 600_000
  /// How many profiles may follow each other faster than that.
  public static let burst: Int64 = 8
  /// The age at which an unchanged profile is signed again.
  public static let renewalMilliseconds = GossipParameters.Bulletins.profileLifetimeMilliseconds / 4

  /// What the node wants its profile to say. Its time is zero.
  public private(set) var wanted = Profile()
  /// What the published profile says, with a time of zero.
  private var published = Profile()
  private var publishedAt: Timestamp?
  /// When the node will have its whole burst again.
  private var recoveredAt = Timestamp.zero

  /// The schedule of a node without a profile.
  public init() {}

  /// When to sign the next profile; nil when there is nothing to say.
  public var nextDue: Timestamp? {
    guard let publishedAt else { return wanted == Profile() ? nil : .zero }
    guard wanted != published else { return publishedAt + Self.renewalMilliseconds }
    let allowedByRate = recoveredAt - (Self.burst - 1) * Self.intervalMilliseconds
    return max(publishedAt + Self.pauseMilliseconds, allowedByRate)
  }

  /// Sets what the profile should say.
  public mutating func want(_ profile: Profile) {
    // The time takes up room once it is set.
    var timed = profile
    timed.time = .maximum
    wanted = timed.trimmed()
    wanted.time = .zero
  }

  /// Notes the node's latest profile, which may have come from its store or, after a restore, from a peer.
  public mutating func notePublished(_ profile: Profile) {
    publishedAt = profile.time
    published = profile
    published.time = .zero
  }

  /// The profile to sign now, if one is due.
  public mutating func takeDue(now: Timestamp) -> Profile? {
    guard let due = nextDue, due <= now else { return nil }
    recoveredAt = max(recoveredAt, now) + Self.intervalMilliseconds
    var profile = wanted
    profile.time = now
    notePublished(profile)
    return profile
  }
}
