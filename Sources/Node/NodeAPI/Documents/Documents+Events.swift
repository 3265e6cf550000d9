import Market

/// An event about a change in a class's order book.
public struct BookEventDocument: Codable, Hashable, Sendable {
  /// The class.
  public var gpuClass: String
  /// The order that was added or changed. Nil if an order was removed.
  public var order: OrderDocument?
  /// The id of the order that was removed.
  public var gone: String?

  public init(gpuClass: String, order: OrderDocument) {
    self.gpuClass = gpuClass
    self.order = order
  }

  public init(gpuClass: String, gone: String) {
    self.gpuClass = gpuClass
    self.gone = gone
  }
}

/// An event that says that the peers, or their agreement with this node, have changed.
public struct PeersEventDocument: Codable, Hashable, Sendable {
  /// The number of connected peers.
  public var peers: Int

  public init(peers: Int) {
    self.peers = peers
  }
}

/// An event that says that the owner of open orders has stopped publishing, or has returned.
public struct OwnerEventDocument: Codable, Hashable, Sendable {
  /// The owner's node id.
  public var owner: String
  /// Whether it is silent now.
  public var silent: Bool
  /// The time of the last entry in its feed.
  public var lastEntryMs: Timestamp
  /// Its open orders.
  public var orders: Int
  /// The GPU classes of those orders.
  public var gpuClasses: [String]

  /// An owner that has fallen silent or is back.
  public init(owner: String, silent: Bool, lastEntryMs: Timestamp, orders: Int, gpuClasses: [String]) {
    self.owner = owner
    self.silent = silent
    self.lastEntryMs = lastEntryMs
    self.orders = orders
    self.gpuClasses = gpuClasses
  }
}

extension API {
  /// Server-sent events about the given `topics`.
  public static let events = APIRoute<NoBody, RawContent>(.get, "events", need: .peers)
}
