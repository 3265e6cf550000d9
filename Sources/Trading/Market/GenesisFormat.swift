/// The formats of a genesis file. One core serves all of them, and they differ only in the rules below.
public enum GenesisFormat: String, CaseIterable, Sendable {
  /// The id is the hash of the file's bytes, and the file lists all GPU classes.
  case v1 = "p2pnode-network-v1"
  /// The id is the hash of the rules in canonical form, and GPU classes come from the ``GPUCatalogue``.
  case v2 = "p2pnode-network-v2"
  /// The second format's file, for a market that later versions can extend.
  case v3 = "p2pnode-network-v3"

  /// Whether GPU classes come from the ``GPUCatalogue``, so that updates add more.
  public var hasCatalogue: Bool { self != .v1 }

  /// Whether nodes carry what they cannot read, instead of rejecting it.
  public var isExtensible: Bool { self == .v3 }

  /// Whether nodes show that they are alive by heartbeats outside of their feeds, instead of by ticks in them.
  public var hasHeartbeats: Bool { self == .v3 }
}

/// How often a node with something open shows that it is alive, and when it counts as silent.
public struct Liveness: Hashable, Sendable {
  /// Heartbeats are most of a large market's traffic, so they are rare. A purchase asks the provider itself.
  private static let ticksPerHeartbeat: Int64 = 16
  /// The time that a heartbeat has to cross the network.
  private static let ticksOfGrace: Int64 = 4

  /// The longest time between two signs of life.
  public let intervalMilliseconds: Int64
  /// How old the last sign of life may be before the node's orders are not taken.
  public let silenceMilliseconds: Int64

  /// The liveness in a market with this format and these limits.
  public init(format: GenesisFormat, limits: GenesisLimits) {
    let tick = limits.tickMilliseconds
    if format.hasHeartbeats {
      intervalMilliseconds = Self.ticksPerHeartbeat * tick
      silenceMilliseconds = intervalMilliseconds + Self.ticksOfGrace * tick
    } else {
      intervalMilliseconds = tick
      silenceMilliseconds = limits.staleMilliseconds
    }
  }
}
