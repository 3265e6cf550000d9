/// How often a node with something open shows that it is alive, and when it counts as silent.
public struct Liveness: Hashable, Sendable {
  /// Heartbeats are most of a large market's traffic, so they are rare. A purchase asks the provider itself.
  private static let ticksPerHeartbeat: Int64 = 16
  /// The time that a heartbeat has to cross the network.
  private static let ticksOfGrace: Int64 = 4

  /// The longest time between two signs of life.
  public let intervalMilliseconds: TimeSpan
  /// How old the last sign of life may be before the node's orders are not taken.
  public let silenceMilliseconds: TimeSpan

  public init(limits: GenesisLimits) {
    intervalMilliseconds = Self.ticksPerHeartbeat * limits.tickMilliseconds
    silenceMilliseconds = intervalMilliseconds + Self.ticksOfGrace * limits.tickMilliseconds
  }
}
