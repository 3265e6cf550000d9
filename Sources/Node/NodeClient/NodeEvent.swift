import NodeAPI

/// An event of the node.
public struct NodeEvent: Equatable, Sendable {
  /// What happened.
  public enum News: Equatable, Sendable {
    /// Events are missing, so everything has to be fetched again.
    case reset
    /// A trade is new or changed its state.
    case trade(TradeDocument)
    /// One of our orders is new or changed.
    case order(OrderDocument)
    /// The owner of open orders has fallen silent, or is back.
    case owner(OwnerEventDocument)
    /// One of our leases is new or changed.
    case lease(LeaseDocument)
    /// One of our rentals is new or changed.
    case rental(RentalDocument)
    /// An account is new or changed.
    case account(AccountDocument)
    /// A claim is new or changed.
    case claim(ClaimDocument)
    /// Another event of this topic.
    case other(EventTopic)
  }

  /// The id with which to resume after this event.
  public let id: String
  /// What happened.
  public let news: News
}

extension NodeEvent {

  /// Reads a server-sent event; nil for a kind that this version does not know.
  public init?(_ event: ServerEvent) throws(NodeJSONError) {
    id = event.id
    switch EventTopic(rawValue: event.name) {
    case .trades: news = .trade(try NodeJSON.decode(TradeDocument.self, from: event.data.utf8))
    case .orders: news = .order(try NodeJSON.decode(OrderDocument.self, from: event.data.utf8))
    case .owners: news = .owner(try NodeJSON.decode(OwnerEventDocument.self, from: event.data.utf8))
    case .leases: news = .lease(try NodeJSON.decode(LeaseDocument.self, from: event.data.utf8))
    case .rentals: news = .rental(try NodeJSON.decode(RentalDocument.self, from: event.data.utf8))
    case .accounts: news = .account(try NodeJSON.decode(AccountDocument.self, from: event.data.utf8))
    case .claims: news = .claim(try NodeJSON.decode(ClaimDocument.self, from: event.data.utf8))
    case let topic?: news = .other(topic)
    case nil:
      guard event.name == "reset" else { return nil }
      news = .reset
    }
  }
}
