import Market

/// Changes to an own open order: `PATCH /v1/orders/{id}`. A field that is left out stays as it is, also within
/// `attributes` and `requirements`; `remove` names what the order no longer says or demands.
public struct AmendRequest: Codable, Hashable, Sendable {
  /// A bid's acceptable classes: ids, or ``OrderRequest/anyClass`` alone.
  public var gpuClasses: [String]?
  /// GPUs for sale or wanted, including those already traded.
  public var gpus: Int64?
  /// The limit in micro-units per GPU-hour.
  public var priceMicros: Int64?
  /// The length of an offer's window from its start on, or the run that a bid wants, in milliseconds.
  public var durationMs: Int64?
  /// Start of an offer's window, or a bid's earliest start.
  public var startMs: Int64?
  /// End of an offer's window (instead of a duration), or a bid's latest end.
  public var endMs: Int64?
  /// A bid's latest end as a span from the earliest start, in milliseconds (instead of `endMs`).
  public var withinMs: Int64?
  /// The fewest GPUs in one trade.
  public var minimumGpus: Int64?
  /// The shortest lease an offer sells, in milliseconds.
  public var minimumMs: Int64?
  /// When the order expires. An order without an expiry of its own keeps none when this is left out.
  public var expiryMs: Int64?
  /// `gtc`: as long as the order can be filled; `gtt`: until `expiryMs`.
  public var timeInForce: String?
  /// Whether the order only waits to be taken.
  public var postOnly: Bool?
  /// Whether the whole order is traded at once or not at all.
  public var allOrNone: Bool?
  /// Whether a bid may be filled in pieces, from several offers.
  public var split: Bool?
  /// Whether the pieces of a split bid may be delivered at different times.
  public var apart: Bool?
  /// Changes to what an offer says of its machine.
  public var attributes: AttributesDocument?
  /// Changes to a bid's demands.
  public var requirements: RequirementsDocument?
  /// What to take out of the order, by the names of ``Removable``.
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
  public static let amendOrder = APIRoute<AmendRequest, OrderDocument>(.patch, "orders/:id", repetition: .atMostOnce)
}
