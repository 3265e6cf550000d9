import Foundation
import GRDB
import NodeCrypto

/// Whether the pieces of an own split bid may be delivered at different times. No entry says it, so it is stored in the same
/// transaction as the entry that places or amends the bid.
public struct StoredPieces: Hashable, Sendable {
  /// The bid.
  public var order: OrderID
  /// Whether they may.
  public var mayLieApart: Bool

  /// What is to be noted of a bid.
  public init(order: OrderID, mayLieApart: Bool) {
    self.order = order
    self.mayLieApart = mayLieApart
  }
}

/// Bids whose pieces may lie apart.
extension EntryStore {
  /// Notes a bid whose pieces may lie apart, or forgets it when they no longer may. Like our entries, a note is kept for
  /// ever.
  static func note(_ bid: StoredPieces, in database: Database) throws {
    let sql =
      bid.mayLieApart
      ? "INSERT OR IGNORE INTO apart_bid (order_id) VALUES (?)" : "DELETE FROM apart_bid WHERE order_id = ?"
    try database.run(sql, [bid.order])
  }

  /// The bids whose pieces may lie apart, ascending. The pieces of all others belong together.
  public func apartBids() throws(StoreError) -> [OrderID] {
    try read("SELECT order_id FROM apart_bid ORDER BY order_id") { row in
      OrderID(bytes: try Self.value("order_id", of: row) as Data)
    }
  }
}
