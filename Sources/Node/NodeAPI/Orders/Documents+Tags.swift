import Market

/// Which open orders to cancel. Without any field, it is all of yours.
public struct CancelRequest: Codable, Hashable, Sendable {
  /// Only the orders that you have placed with this tag.
  public var tag: String?
  /// Only bids, or only offers.
  public var side: OrderDocument.Side?
  /// Only the orders for this class.
  public var gpuClass: String?

  /// A request for the orders of a side, or with nil of both.
  public init(side: OrderDocument.Side? = nil) { self.side = side }
}

/// How long the orders with a tag outlive their program.
public struct TagTimeoutDocument: Codable, Hashable, Sendable {
  /// They are cancelled if neither this request nor an order with the tag arrives for so long, and when the node starts.
  /// From 100 ms to a day. Leave it out to remove the limit.
  public var cancelAfterMs: TimeSpan?

  /// A limit, or with nil none.
  public init(cancelAfterMs: TimeSpan?) { self.cancelAfterMs = cancelAfterMs }
}

extension API {
  /// Cancels several orders. The answer has each of them, with a warning if it stays open.
  public static let cancelOrders: APIRoute<CancelRequest, [OrderDocument]> = APIRoute(
    .post, "cancel", access: .token, repetition: .restartable)
  /// Sets or renews the time limit of a tag.
  public static let setTagTimeout: APIRoute<TagTimeoutDocument, TagTimeoutDocument> = APIRoute(
    .put, "tags/:tag", access: .token, need: .nothing)
}
