import Market
import NodeCrypto

/// How a lease that this node has rented turned out.
public struct DeliveryOutcome: Hashable, Sendable {
  /// How a provider has failed.
  public enum Failure: Sendable {
    case neverReady, notAsSold, endedEarly
  }

  /// Who was to deliver.
  public let provider: NodeID
  /// When the lease became ready, or failed.
  public let time: Timestamp
  /// Nil if the machine works.
  public let failure: Failure?

  public init(provider: NodeID, time: Timestamp, failure: Failure?) {
    self.provider = provider
    self.time = time
    self.failure = failure
  }
}

/// The latest outcome with each provider. A failure counts for a day, or until that provider delivers.
struct DeliveryHistory: Sendable {
  private static let memoryMilliseconds: TimeSpan = 86_400_000

  private var latest: [NodeID: DeliveryOutcome] = [:]

  mutating func note(_ outcome: DeliveryOutcome, now: Timestamp) {
    guard outcome.time >= latest[outcome.provider]?.time ?? .zero else { return }
    latest[outcome.provider] = outcome
    latest = latest.filter { now - $0.value.time < Self.memoryMilliseconds }
  }

  func failure(of provider: NodeID, now: Timestamp) -> DeliveryOutcome.Failure? {
    latest[provider].flatMap { now - $0.time < Self.memoryMilliseconds ? $0.failure : nil }
  }

  /// In no order.
  func failedProviders(now: Timestamp) -> [NodeID] { latest.keys.filter { failure(of: $0, now: now) != nil } }
}
