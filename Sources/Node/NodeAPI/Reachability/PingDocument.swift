import Market

/// The nodes to measure: `POST /v1/ping`.
public struct PingRequest: Codable, Hashable, Sendable {
  /// The maximum number of targets.
  public static let maximumTargets = 16

  /// Ids of nodes or open offers, or their first digits. An offer stands for its provider.
  public var targets: [String]

  public init(targets: [String]) { self.targets = targets }
}

/// The round-trip time between this node and another one.
public struct PingDocument: Codable, Hashable, Sendable {
  /// The path that was measured.
  public enum Path: String, Codable, Hashable, Sendable {
    /// A connection between the two nodes.
    case direct
    /// From this node to a relay, on to the other node, and back.
    case relayed
    /// The other node did not answer.
    case unreachable
  }

  /// The target as the request named it.
  public var target: String
  /// The id of the node that was measured.
  public var node: String
  /// The path that was measured.
  public var path: Path
  /// The shortest of up to three round trips; absent if the node did not answer.
  public var roundTripMs: TimeSpan?
  /// The relay's node id, if the path is relayed.
  public var relay: String?
  /// Why the node was not reached.
  public var problem: String?

  public init(
    target: String, node: String, path: Path, roundTripMs: TimeSpan? = nil, relay: String? = nil, problem: String? = nil
  ) {
    self.target = target
    self.node = node
    self.path = path
    self.roundTripMs = roundTripMs
    self.relay = relay
    self.problem = problem
  }
}

extension API {
  /// Measures the round trip to other nodes.
  public static let ping = APIRoute<PingRequest, [PingDocument]>(.post, "ping", access: .token, need: .book)
}
