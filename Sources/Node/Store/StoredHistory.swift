import Foundation
import GRDB
import Market
import MarketData
import NodeCrypto

/// A change of what the store keeps besides the live feeds. It is made after the entries of its transaction.
public enum StoredHistory: Sendable {
  /// Moves a feed to the archive.
  case archive(StoredArchive)
  /// Deletes the entries and the proofs of an author.
  case discard(NodeID)
  /// Notes since when a key has been new; nil when it is established.
  case newKey(NodeID, since: Timestamp?)
  /// Keeps the price of a trade for ever.
  case price(SettledTrade)
  /// Keeps the encoded receipt of a trade until `expiry`, or for ever.
  case receipt(SettledTrade, bytes: [UInt8], expiry: Timestamp?, isRecovered: Bool)
  /// Keeps a receipt for ever, if it is there.
  case pinReceipt(TradeID)
  /// Deletes the price and the receipt of a trade.
  case dropTrade(SettledTrade)
  /// Notes from when on prices are still to be fetched; nil when none are.
  case pricesMissing(since: Timestamp?)
  /// Replaces the periods whose trades the node may have missed.
  case unknownPeriods([Range<Timestamp>])
  /// Adds to the log of activity.
  case activity(StoredActivity)
  /// Keeps the label of one of our orders.
  case label(OrderLabel, of: OrderID)
}

extension EntryStore {
  static func apply(_ change: StoredHistory, to database: Database) throws {
    switch change {
    case .archive(let feed): try archive(feed, in: database)
    case .discard(let author):
      try deleteLiveFeed(of: author, in: database)
      try deleteProofs(against: author, in: database)
    case .newKey(let author, let since): try noteNewKey(author, since: since, in: database)
    case .price(let trade): try insertPrice(of: trade, into: database)
    case .receipt(let trade, let bytes, let expiry, let isRecovered):
      try insertReceipt(bytes, of: trade, expiry: expiry, isRecovered: isRecovered, into: database)
    case .pinReceipt(let trade):
      try database.run("UPDATE receipt SET expiry = NULL WHERE trade = ? AND expiry IS NOT NULL", [trade])
    case .dropTrade(let trade): try delete(trade, from: database)
    case .pricesMissing(let since?):
      try database.run("INSERT OR REPLACE INTO missing_prices VALUES (1, ?)", [since])
    case .activity(let activity): try insert(activity, into: database)
    case .label(let label, let order): try insert(label, of: order, into: database)
    case .pricesMissing(nil): try database.run("DELETE FROM missing_prices", [])
    case .unknownPeriods(let periods):
      try database.run("DELETE FROM unknown_period", [])
      for period in periods {
        try database.run(
          "INSERT INTO unknown_period VALUES (?, ?)", [period.lowerBound, period.upperBound])
      }
    }
  }
}

extension Database {
  /// Runs a statement that is prepared only once. History changes by the thousand after an upgrade.
  func run(_ sql: String, _ arguments: StatementArguments) throws {
    try cachedStatement(sql: sql).execute(arguments: arguments)
  }

  /// The rows of such a statement.
  func rows(_ sql: String, _ arguments: StatementArguments) throws -> [Row] {
    try Row.fetchAll(cachedStatement(sql: sql), arguments: arguments)
  }
}
