import Foundation
import GRDB
import Market
import NodeCrypto

/// Whose an order is among the users of one node. Peers never see it.
public struct OrderLabel: Hashable, Sendable {
  /// The API token that has placed the order; nil for the owner.
  public let token: String?
  /// The tag that it was placed with.
  public let tag: String?
  /// Of an offer that the node has placed for the hours of another: the one that the user has placed.
  public let original: OrderID?

  public init(token: String?, tag: String?, original: OrderID? = nil) {
    self.token = token
    self.tag = tag
    self.original = original
  }
}

/// The labels of orders, and the time limits of tags.
extension EntryStore {
  static func insert(_ label: OrderLabel, of order: OrderID, into database: Database) throws {
    try database.run(
      "INSERT OR REPLACE INTO order_label VALUES (?, ?, ?, ?)", [order, label.token, label.tag, label.original])
  }

  public func orderLabels() throws(StoreError) -> [(order: OrderID, label: OrderLabel)] {
    try read("SELECT * FROM order_label") { row in
      guard let order = OrderID(bytes: try Self.value("order_id", of: row) as Data) else { return nil }
      return (order, Self.label(in: row, original: OrderID.fromDatabaseValue(row["original"])))
    }
  }

  /// After how long a silence the orders with each label are cancelled.
  public func tagTimeouts() throws(StoreError) -> [(label: OrderLabel, milliseconds: TimeSpan)] {
    try read("SELECT * FROM tag_timeout") { row in
      (Self.label(in: row, original: nil), TimeSpan(try Self.value("milliseconds", of: row) as Int64))
    }
  }

  /// Sets a label's time limit, or with nil removes it.
  public func setTimeout(of label: OrderLabel, to milliseconds: TimeSpan?) throws(StoreError) {
    try writing { database in
      try database.run("DELETE FROM tag_timeout WHERE token IS ? AND tag IS ?", [label.token, label.tag])
      guard let milliseconds else { return }
      try database.run("INSERT INTO tag_timeout VALUES (?, ?, ?)", [label.token, label.tag, Int64(milliseconds)])
    }
  }

  private static func label(in row: Row, original: OrderID?) -> OrderLabel {
    OrderLabel(
      token: String.fromDatabaseValue(row["token"]), tag: String.fromDatabaseValue(row["tag"]), original: original)
  }
}
