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

    public init(node: String, address: String) {
      self.node = node
      self.address = address
    }
  }

  /// What peers found when they dialled the node.
  public var state: State
  /// The `host:port` at which they reach the node; nil if it is not known.
  public var address: String?
  /// The relays through which counterparties reach an unreachable node.
  public var relays: [Relay]
  /// What the owner can do to make an unreachable node reachable.
  public var advice: String?
  /// The outcome of asking the router to open the port; nil unless `port_mapping` is on.
  public var portMapping: PortMappingDocument?

  public init(state: State, address: String? = nil, relays: [Relay] = [], advice: String? = nil) {
    self.state = state
    self.address = address
    self.relays = relays
    self.advice = advice
  }
}

/// The outcome of the latest request to the router. It is empty until that has ended.
public struct PortMappingDocument: Codable, Hashable, Sendable {
  public enum Method: String, OpenEnum {
    case natPMP = "nat_pmp"
    case upnp, unknown
  }

  /// How the port was opened.
  public var method: Method?
  /// The router's port, if another machine has the one on which the node listens.
  public var port: UInt16?
  /// Why it was not.
  public var problem: String?

  public init(method: Method? = nil, problem: String? = nil) {
    self.method = method
    self.problem = problem
  }

  public var text: String {
    if let problem { return "your router has not opened the port: \(problem)" }
    guard let method else { return "asking your router to open the port" }
    let opened = port.map { "port \($0)" } ?? "the port"
    return "your router has opened \(opened) by \(method == .natPMP ? "NAT-PMP" : "UPnP")"
  }
}

/// What the node relays for others.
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
  /// Whether they may be faster than a shell.
  public var carriesTransfers: Bool?
  /// How many pairs of nodes have used up their share for transfers.
  public var limitedPairs: Int?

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
