/// The part of a market that only a later version can use: `unknown_orders` in ``StatusDocument``.
public struct UnknownOrdersDocument: Codable, Hashable, Sendable {
  /// The orders that are left out of the book.
  public var orders: Int
  /// The nodes that have such orders, or may have placed some in a way that this version cannot read.
  public var owners: Int

  /// The given counts.
  public init(orders: Int, owners: Int) {
    self.orders = orders
    self.owners = owners
  }
}
