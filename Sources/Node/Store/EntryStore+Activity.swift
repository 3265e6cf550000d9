import GRDB
import Market
import NodeCrypto

/// A row of the log of what has happened to the node's own orders, bookings and accounts.
public struct StoredActivity: Sendable {
  /// What has happened.
  public enum Kind: String, Sendable {
    case placed, amended, cancelled, expired, filled, ended, notice
  }

  /// The terms of an order or a fill.
  public struct Terms: Sendable {
    /// The side of our order.
    public let side: Side
    /// The class's id.
    public let gpuClass: String
    /// The number of GPUs.
    public let gpus: Int64
    /// The price per GPU-hour.
    public let price: Price
    /// The window, or the hours that were traded.
    public let hours: Range<Timestamp>

    public init(side: Side, gpuClass: String, gpus: Int64, price: Price, hours: Range<Timestamp>) {
      self.side = side
      self.gpuClass = gpuClass
      self.gpus = gpus
      self.price = price
      self.hours = hours
    }
  }

  /// What has happened.
  public let kind: Kind
  /// When it happened.
  public let time: Timestamp
  /// Keeps an event out of the log if it is found a second time.
  public var uniqueName: String?
  /// Our order that it concerns.
  public var order: OrderID?
  /// Nil for a notice.
  public var terms: Terms?
  /// The trade that it concerns.
  public var trade: TradeID?
  /// The other party.
  public var counterparty: NodeID?
  /// The sum that it concerns.
  public var amountMicros: Int64?
  /// The kind and the text of a notice.
  public var notice: (kind: String, message: String)?

  /// An event without details.
  public init(_ kind: Kind, at time: Timestamp) {
    self.kind = kind
    self.time = time
  }

  /// The owner knows of its own commands. Standing offers expire all the time, and running leases often end early.
  var isNews: Bool {
    switch kind {
    case .filled, .notice: true
    case .expired: terms?.side == .bid
    case .ended: terms.map { $0.side == .offer && time < $0.hours.lowerBound } == true
    case .placed, .amended, .cancelled: false
    }
  }
}

/// The log of activity, whose rows are numbered in the order of their commits.
extension EntryStore {
  /// A row and its number.
  public typealias NumberedActivity = (number: Int64, activity: StoredActivity)

  /// Fills and their ends are kept for ever, and other rows until so many have followed.
  private static let keptActivityCount: Int64 = 200_000

  static func insert(_ activity: StoredActivity, into database: Database) throws {
    let terms = activity.terms
    let values: [(any DatabaseValueConvertible)?] = [
      activity.uniqueName, activity.kind.rawValue, activity.time, activity.order, activity.isNews,
      terms.map { $0.side == .bid }, terms?.gpuClass, terms?.gpus, terms?.price.micros, terms?.hours.lowerBound,
      terms?.hours.upperBound, activity.trade, activity.counterparty, activity.amountMicros, activity.notice?.kind,
      activity.notice?.message,
    ]
    try database.run(
      "INSERT OR IGNORE INTO activity VALUES (NULL, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
      StatementArguments(values))
    guard database.changesCount > 0, database.lastInsertedRowID > keptActivityCount else { return }
    try database.run(
      "DELETE FROM activity WHERE number = ? AND kind NOT IN ('filled', 'ended')",
      [database.lastInsertedRowID - keptActivityCount])
  }

  /// The first rows after a number, or else the latest ones. The oldest comes first.
  ///
  /// - Parameter label: selects the orders of a token or a tag, without any notices.
  public func activity(after number: Int64?, of order: OrderID?, with label: OrderLabel? = nil, limit: Int)
    throws(StoreError) -> [NumberedActivity]
  {
    let isLabelled = """
      kind != 'notice' AND EXISTS (SELECT 1 FROM order_label
        WHERE order_id = activity.order_id AND token IS ?4 AND (?5 IS NULL OR tag = ?5))
      """
    let sql = """
      SELECT * FROM activity WHERE number > ?1 AND \(order == nil ? "?2 IS NULL" : "order_id = ?2")
      AND \(label == nil ? "?4 IS NULL AND ?5 IS NULL" : isLabelled)
      ORDER BY number \(number == nil ? "DESC" : "ASC") LIMIT ?3
      """
    return try read(sql, [number ?? 0, order, limit, label?.token, label?.tag], Self.activity)
      .sorted { $0.number < $1.number }
  }

  /// Tells this log's numbers from those that it had before a restore.
  public func activityLogID() throws(StoreError) -> String {
    try read("SELECT id FROM activity_log") { try Self.value("id", of: $0) as String }.first ?? ""
  }

  /// Gives the log a new id.
  public func renewActivityLogID() throws(StoreError) {
    try writing { try $0.run("UPDATE activity_log SET id = lower(hex(randomblob(6)))", []) }
  }

  /// The first news that have not been read. What happened before the log began is none.
  public func unreadNews(limit: Int) throws(StoreError) -> [NumberedActivity] {
    let sql = """
      SELECT * FROM activity WHERE is_news AND number > (SELECT number FROM news_mark)
      AND time >= (SELECT since FROM news_mark) ORDER BY number LIMIT ?
      """
    return try read(sql, [limit], Self.activity)
  }

  /// Marks the news up to a number as read, but none that are still to come.
  public func markNewsRead(through number: Int64) throws(StoreError) {
    let sql = "UPDATE news_mark SET number = max(number, min(?, (SELECT ifnull(max(number), 0) FROM activity)))"
    try writing { try $0.run(sql, [number]) }
  }

  private static func activity(_ row: Row) throws -> NumberedActivity? {
    guard let kind = StoredActivity.Kind(rawValue: try value("kind", of: row)) else { return nil }
    var activity = StoredActivity(kind, at: try value("time", of: row))
    activity.order = OrderID.fromDatabaseValue(row["order_id"])
    activity.trade = TradeID.fromDatabaseValue(row["trade"])
    activity.counterparty = NodeID.fromDatabaseValue(row["counterparty"])
    activity.amountMicros = Int64.fromDatabaseValue(row["amount"])
    if kind == .notice {
      activity.notice = (try value("notice", of: row), try value("message", of: row))
    } else {
      let start: Timestamp = try value("start", of: row)
      activity.terms = StoredActivity.Terms(
        side: try value("is_bid", of: row) ? .bid : .offer, gpuClass: try value("class", of: row),
        gpus: try value("gpus", of: row), price: Price(micros: try value("price", of: row)),
        hours: start..<max(start, try value("finish", of: row)))
    }
    return (try value("number", of: row), activity)
  }
}
