/// Whether other nodes can dial this one, and how they reach it if they cannot.
public struct ReachabilityDocument: Codable, Hashable, Sendable {
  /// What peers have found by dialling the node.
  public enum State: String, OpenEnum {
    /// They can dial it.
    case reachable
    /// They cannot.
    case unreachable
    /// No peer has checked yet.
    case unknown
  }

  /// A relay that the node is connected to.
  public struct Relay: Codable, Hashable, Sendable {
    /// The relay's node id.
    public var node: String
    /// Its `host:port`.
    public var address: String

    /// A relay.
    public init(node: String, address: String) {
      self.node = node
      self.address = address
    }
  }

  /// What peers have found.
  public var state: State
  /// The `host:port` at which they reach the node; nil if it is not known.
  public var address: String?
  /// The relays through which counterparties reach an unreachable node.
  public var relays: [Relay]
  /// What the owner can do to make the node reachable; nil unless it is unreachable.
  public var advice: String?

  /// A node's reachability.
  public init(state: State, address: String? = nil, relays: [Relay] = [], advice: String? = nil) {
    self.state = state
    self.address = address
    self.relays = relays
    self.advice = advice
  }
}

/// What a node relays for others.
public struct RelayingDocument: Codable, Hashable, Sendable {
  /// Whether the owner allows relaying.
  public var enabled: Bool
  /// The open circuits.
  public var circuits: Int
  /// The owner's limit on them.
  public var maximumCircuits: Int
  /// The bytes relayed in this calendar month (UTC).
  public var monthBytes: Int64
  /// The owner's limit on them.
  public var maximumMonthBytes: Int64
  /// Whether streams are relayed. They stop shortly before the monthly limit.
  public var carriesStreams: Bool

  /// A relay's load.
  public init(
    enabled: Bool, circuits: Int, maximumCircuits: Int, monthBytes: Int64, maximumMonthBytes: Int64,
    carriesStreams: Bool
  ) {
    self.enabled = enabled
    self.circuits = circuits
    self.maximumCircuits = maximumCircuits
    self.monthBytes = monthBytes
    self.maximumMonthBytes = maximumMonthBytes
    self.carriesStreams = carriesStreams
  }
}
