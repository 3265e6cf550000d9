/// A `book` event of `GET /v1/events`: one change to a class's ladder.
public struct BookEventDocument: Codable, Hashable, Sendable {
  /// The class.
  public var gpuClass: String
  /// An order that came onto the ladder or changed there; nil when one left it.
  public var order: OrderDocument?
  /// The id of the order that left the ladder.
  public var gone: String?

  /// An order that came or changed.
  public init(gpuClass: String, order: OrderDocument) {
    self.gpuClass = gpuClass
    self.order = order
  }

  /// An order that left.
  public init(gpuClass: String, gone: String) {
    self.gpuClass = gpuClass
    self.gone = gone
  }
}

/// A `peers` event of `GET /v1/events`: the set of peers, or whether one agrees, has changed.
public struct PeersEventDocument: Codable, Hashable, Sendable {
  /// How many peers are connected.
  public var peers: Int

  /// An event with the number of peers.
  public init(peers: Int) {
    self.peers = peers
  }
}

/// An `owners` event of `GET /v1/events`: the owner of open orders has fallen silent, so that they are not taken, or it is
/// back.
public struct OwnerEventDocument: Codable, Hashable, Sendable {
  /// The owner's node id.
  public var owner: String
  /// Whether it is silent now.
  public var silent: Bool
  /// The time of the last entry in its feed.
  public var lastEntryMs: Int64
  /// Its open orders.
  public var orders: Int
  /// The classes that they name.
  public var gpuClasses: [String]

  /// An owner that has fallen silent or is back.
  public init(owner: String, silent: Bool, lastEntryMs: Int64, orders: Int, gpuClasses: [String]) {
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
