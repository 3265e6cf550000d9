/// The part of the market that only a newer version can trade. Nil if there is none.
public struct UnknownOrdersDocument: Codable, Hashable, Sendable {
  /// The orders that are left out of the book.
  public var orders: Int
  /// The nodes that have such orders, or may have placed some in a way that this version cannot read.
  public var owners: Int

  public init(orders: Int, owners: Int) {
    self.orders = orders
    self.owners = owners
  }
}
