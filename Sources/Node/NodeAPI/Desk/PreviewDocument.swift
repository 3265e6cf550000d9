import Market

/// What an order would mean, by this node's own book. No other node is asked. Amounts are in micro-units.
public struct PreviewDocument: Codable, Hashable, Sendable {
  /// The start of the hours that it would trade now, or else of its window.
  public var startMs: Timestamp
  /// Their end.
  public var endMs: Timestamp
  /// For how long it wants or offers the GPUs.
  public var durationMs: TimeSpan
  /// All of its hours at its own price.
  public var totalMicros: Int64
  /// The GPUs that would trade now.
  public var tradedGpus: Int64 = 0
  /// The total of those trades.
  public var tradedMicros: Int64 = 0
  /// The GPUs that a bid would get with `split`. Nil unless that is more.
  public var splitGpus: Int64?
  /// Whether a person should confirm it: its total exceeds the setting `confirm_above`, or it may book future hours.
  public var needsTicket: Bool = false

  public init(startMs: Timestamp, endMs: Timestamp, durationMs: TimeSpan, totalMicros: Int64) {
    self.startMs = startMs
    self.endMs = endMs
    self.durationMs = durationMs
    self.totalMicros = totalMicros
  }
}

/// The name in a node's profile. Anybody can take any name, so show it only with the id.
public struct NodeNameDocument: Codable, Hashable, Sendable {
  /// The node's id.
  public var node: String
  /// Its name.
  public var name: String

  public init(node: String, name: String) {
    self.node = node
    self.name = name
  }
}

extension API {
  /// Shows what an order would mean, without placing it.
  public static let preview: APIRoute<OrderRequest, PreviewDocument> = APIRoute(.post, "preview", need: .book)
  /// The other nodes that have names.
  public static let names: APIRoute<NoBody, [NodeNameDocument]> = APIRoute(.get, "names")
}
