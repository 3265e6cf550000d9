/// What a client can be told of by `GET /v1/events`.
public enum EventTopic: String, CaseIterable, Sendable {
  /// Orders that come, change and leave the book.
  case book
  /// Trades that are new or change their state, of all nodes.
  case trades
  /// This node's orders.
  case orders
  /// The connected peers and their agreement.
  case peers
  /// The node at a glance.
  case status
  /// Owners with open orders that fall silent or are back.
  case owners
  /// This node's leases.
  case leases
  /// This node's rentals.
  case rentals
  /// This node's accounts.
  case accounts
  /// The resales, shares and pledges in which this node has a part.
  case claims
}
