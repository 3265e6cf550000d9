import Market
import NodeCrypto

/// Gives up on providers that a bid keeps waiting for, so that one cheap offer that never sells cannot stop the wallet
/// from making a deposit with the next provider.
public struct SlowProviders: Sendable {
  private static let timeoutMilliseconds: TimeSpan = 120_000
  /// After a gap this long, waiting starts again from zero.
  private static let gapMilliseconds: TimeSpan = 60_000
  private static let skipMilliseconds: TimeSpan = 3_600_000

  private var waits: [NodeID: (since: Timestamp, latest: Timestamp)] = [:]
  private var skippedUntil: [NodeID: Timestamp] = [:]

  /// Skips no provider.
  public init() {}

  /// The providers with which no deposit is made for now.
  public func skipped(now: Timestamp) -> Set<NodeID> { Set(skippedUntil.filter { now < $0.value }.keys) }

  /// Notes that a bid is waiting for a provider to acknowledge a deposit, or to sell.
  public mutating func noteWaiting(for provider: NodeID, now: Timestamp) {
    waits = waits.filter { now < $0.value.latest + Self.gapMilliseconds }
    skippedUntil = skippedUntil.filter { now < $0.value }
    let since = waits[provider]?.since ?? now
    waits[provider] = (since, now)
    if now >= since + Self.timeoutMilliseconds { skippedUntil[provider] = now + Self.skipMilliseconds }
  }

  /// Notes that a provider has sold to this node.
  public mutating func noteSale(by provider: NodeID) {
    waits[provider] = nil
    skippedUntil[provider] = nil
  }
}
