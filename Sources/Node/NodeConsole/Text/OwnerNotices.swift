import Market
import NodeAPI

/// Decides of which silent owners to tell a person: of some a minute, since the whole market falls silent for a node that is
/// cut off. That an owner is back is told to whoever was told that it was silent.
public struct OwnerNotices: Sendable {
  /// The most silences that are told in a minute.
  public static let maximumPerMinute = 5

  private var told: Set<String> = []
  private var minute: Int64 = 0
  private var count = 0

  /// Nobody was told anything yet.
  public init() {}

  /// Whether to tell of `event`, which came at `now`.
  public mutating func isNews(_ event: OwnerEventDocument, now: Timestamp) -> Bool {
    guard event.silent else { return told.remove(event.owner) != nil }
    let present = now.sinceEpoch / .minute
    if present != minute { (minute, count) = (present, 0) }
    guard count < Self.maximumPerMinute, told.insert(event.owner).inserted else { return false }
    count += 1
    return true
  }
}
