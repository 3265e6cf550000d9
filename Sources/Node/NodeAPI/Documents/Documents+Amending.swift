import Market

/// The changes to one of your open orders, for `PATCH /v1/orders/{id}`. Nil fields keep their values, including those
/// inside `attributes` and `requirements`. `remove` lists what to delete.
public struct AmendRequest: Codable, Hashable, Sendable {
  /// A bid's acceptable classes: ids, or `any` alone.
  public var gpuClasses: [String]?
  /// The GPUs to sell or buy, including those already traded.
  public var gpus: Int64?
  /// The limit in micro-units per GPU-hour.
  public var priceMicros: Int64?
  /// The length of an offer's window, or how long a bid needs the GPUs, in milliseconds. An offer's duration counts
  /// from the start of its window.
  public var durationMs: TimeSpan?
  /// Start of an offer's window, or a bid's earliest start.
  public var startMs: Timestamp?
  /// End of an offer's window (instead of a duration), or a bid's latest end.
  public var endMs: Timestamp?
  /// A bid's latest end as a span from the earliest start, in milliseconds (instead of `end_ms`).
  public var withinMs: TimeSpan?
  /// The fewest GPUs in one trade.
  public var minimumGpus: Int64?
  /// The shortest lease an offer sells, in milliseconds.
  public var minimumMs: TimeSpan?
  /// When the order expires. If nil, an order without an explicit expiry does not gain one.
  public var expiryMs: Timestamp?
  /// `gtc`: as long as the order can be filled; `gtt`: until `expiry_ms`.
  public var timeInForce: String?
  /// Whether the order never takes an existing order. `false` clears the flag.
  public var postOnly: Bool?
  /// Whether the order trades in full or not at all.
  public var allOrNone: Bool?
  /// Whether a bid may be filled in pieces, from several offers.
  public var split: Bool?
  /// Whether the pieces of a split bid may be delivered at different times. Valid only for split bids. Once such a bid
  /// has bought its first piece, the node narrows the window to that piece's hours, and you must set `apart` to move
  /// it.
  public var apart: Bool?
  /// The changes to an offer's machine. A new attribute counts as declared unless you list it in `probed`.
  public var attributes: AttributesDocument?
  /// The changes to a bid's requirements. `providers` and `excluded_providers` replace each other.
  public var requirements: RequirementsDocument?
  /// The attributes or requirements to delete. `driver` is only for offers. `probed`, `providers`,
  /// `excluded_providers`, `trades` and `failures` are only for bids.
  public var remove: [String]?

  /// What an amend can take out of an order.
  public enum Removable: Hashable, Sendable {
    /// What an offer states of its machine, or what a bid demands of it.
    case attribute(Attribute)
    case probed, providers, excludedProviders, trades, failures
  }

  /// An amend that changes nothing yet.
  public init() {}
}

extension AmendRequest.Removable: CaseIterable {
  /// In the order in which errors list them.
  public static let allCases: [Self] =
    Attribute.inCheckingOrder.map(attribute) + [.probed, .providers, .excludedProviders, .trades, .failures]

  /// Its name in ``AmendRequest/remove``.
  public var name: String {
    switch self {
    case .attribute(let attribute): attribute.name
    case .probed: "probed"
    case .providers: "providers"
    case .excludedProviders: "excluded_providers"
    case .trades: "trades"
    case .failures: "failures"
    }
  }
}

extension API {
  /// Changes one of this node's open orders.
  public static let amendOrder = APIRoute<AmendRequest, OrderDocument>(
    .patch, "orders/:id", access: .token, repetition: .atMostOnce)
}
