import Market
import NodeCrypto

/// The bytes that a relay has forwarded in a month. It is stored, so that a restart does not renew the budget.
public struct RelayUsage: Hashable, Sendable {
  /// The calendar month in UTC.
  public var month: Month
  /// The bytes forwarded in it.
  public var bytes: Int64
  /// The same for the pairs and origins that have used the most.
  public var shares: [String: Int64]

  public init(month: Month, bytes: Int64 = 0, shares: [String: Int64] = [:]) {
    self.month = month
    self.bytes = bytes
    self.shares = shares
  }
}

/// A relay's monthly traffic, and each user's share of it.
package struct RelayBudget: Sendable {
  /// The raw value is the percentage of a budget or a share at which the traffic stops. So each kind leaves a reserve
  /// for the next.
  package enum Traffic: Int64 {
    case transfer = 75
    case shell = 95
    /// Once transfers have stopped. It is also limited to ``reservePercent``, so that it leaves shells their part.
    case lastSave = 99
    case link = 100
  }

  /// Whose shares a circuit uses. Keys are free, so its origin has one too.
  package struct User: Sendable {
    fileprivate let pair: String
    fileprivate let origin: String
    fileprivate var reserve: String { "\(RelayBudget.reserveName) \(pair)" }

    package init(caller: NodeID, target: NodeID, origin: Origin) {
      pair = NodePair(caller, target).name
      self.origin = origin.name
    }
  }

  private static let maximumShares = 1024
  private static let reservePercent: Int64 = 15
  private static let reserveName = "reserve"

  private(set) var usage: RelayUsage

  package init(usage: RelayUsage) { self.usage = usage }

  /// Starts a new month when it is due. A clock that is set back does not renew the budget.
  package mutating func advance(to now: Timestamp) {
    let month = Month(of: now)
    if month > usage.month { usage = RelayUsage(month: month) }
  }

  /// - Parameter user: nil for one that has used nothing.
  package func remainingBytes(for traffic: Traffic, of user: User? = nil, _ limits: RelayLimits) -> Int64 {
    let total = limits.bytesPerMonth / 100 * traffic.rawValue
    let share = pairShare(of: traffic, limits)
    let byPair = user.flatMap { usage.shares[$0.pair] } ?? 0
    let byOrigin = user.flatMap { usage.shares[$0.origin] } ?? 0
    let reserve = traffic == .lastSave ? remainingReserve(of: user, limits) : .max
    return max(0, min(total - usage.bytes, share - byPair, 2 * share - byOrigin, reserve))
  }

  /// How many pairs have used up their share for transfers.
  func limitedPairCount(_ limits: RelayLimits) -> Int {
    usage.shares.count { name, bytes in bytes >= pairShare(of: .transfer, limits) && NodePair.isName(name) }
  }

  private func pairShare(of traffic: Traffic, _ limits: RelayLimits) -> Int64 {
    limits.bytesPerMonth / 100 * traffic.rawValue / 100 * limits.percentPerPair
  }

  private func remainingReserve(of user: User?, _ limits: RelayLimits) -> Int64 {
    let reserve = limits.bytesPerMonth / 100 * Self.reservePercent
    let byPair = user.flatMap { usage.shares[$0.reserve] } ?? 0
    return min(reserve - usage.shares[Self.reserveName, default: 0], reserve / 100 * limits.percentPerPair - byPair)
  }

  package mutating func charge(_ byteCount: Int64, of traffic: Traffic, to user: User) {
    if traffic == .lastSave {
      add(byteCount, toShare: Self.reserveName)
      add(byteCount, toShare: user.reserve)
    }
    usage.bytes += byteCount
    add(byteCount, toShare: user.pair)
    add(byteCount, toShare: user.origin)
    guard usage.shares.count > Self.maximumShares else { return }
    // Dropping half leaves new users the room to grow into the half that stays.
    let ascending = usage.shares.sorted { ($0.value, $0.key) < ($1.value, $1.key) }
    for (name, _) in ascending.prefix(Self.maximumShares / 2) { usage.shares[name] = nil }
  }

  private mutating func add(_ byteCount: Int64, toShare name: String) { usage.shares[name, default: 0] += byteCount }
}
