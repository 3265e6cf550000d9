/// What looks like a mistake in an order that is not placed yet: the answer to `POST /v1/check`, and for a
/// change to `POST /v1/orders/{id}/check`.
public struct OrderCheckDocument: Codable, Hashable, Sendable {
  /// A sentence about each thing; empty when there is none.
  public var warnings: [String]
  /// Those of the warnings that are about the order itself or an incomplete book, and not about providers or other offers.
  public var doubts: [String]?

  /// The doubts come first among the warnings.
  public init(doubts: [String] = [], warnings: [String]) {
    self.doubts = doubts
    self.warnings = doubts + warnings
  }
}

extension API {
  /// Looks for mistakes in an order, without placing it.
  public static let checkOrder = APIRoute<OrderRequest, OrderCheckDocument>(.post, "check", need: .book)
  /// Looks for mistakes in a change, without making it.
  public static let checkAmendment = APIRoute<AmendRequest, OrderCheckDocument>(.post, "orders/:id/check", need: .book)
}
