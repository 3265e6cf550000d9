import Foundation
import GRDB
import Market
import MarketData
import NodeCrypto

/// Prices and receipts, which outlast the entries that state them.
///
/// A price is kept for ever, so it has only the first eight bytes of each id. That is enough to order trades and to tell
/// their parties apart.
extension EntryStore {
  // MARK: Writing

  static func insertPrice(of trade: SettledTrade, into database: Database) throws {
    try database.run(
      "INSERT OR IGNORE INTO price VALUES (?, ?, ?, ?, ?, ?, ?)",
      [
        trade.gpuClass, trade.time, trade.id.shortened, trade.provider.shortened, trade.buyer.shortened,
        trade.price.micros, trade.gpuSeconds,
      ])
  }

  static func insertReceipt(
    _ bytes: [UInt8], of trade: SettledTrade, expiry: Timestamp?, isRecovered: Bool, into database: Database
  ) throws {
    try database.run(
      """
      INSERT INTO receipt VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
      ON CONFLICT (trade) DO UPDATE SET expiry = NULL, is_recovered = max(is_recovered, excluded.is_recovered)
      WHERE excluded.expiry IS NULL AND (expiry IS NOT NULL OR excluded.is_recovered)
      """,
      [
        trade.id, trade.gpuClass, trade.time, trade.provider, trade.buyer, trade.price.micros, trade.gpuSeconds,
        expiry, isRecovered, Data(bytes),
      ])
  }

  static func delete(_ trade: SettledTrade, from database: Database) throws {
    try database.run(
      "DELETE FROM price WHERE class = ? AND time = ? AND trade = ?", [trade.gpuClass, trade.time, trade.id.shortened])
    try database.run("DELETE FROM receipt WHERE trade = ? AND NOT is_recovered", [trade.id])
  }

  /// Deletes receipts that have expired.
  ///
  /// - Returns: how many; fewer than `maximum` when there are no more.
  public func deleteExpiredReceipts(now: Timestamp, maximum: Int) throws(StoreError) -> Int {
    try writing { database in
      try database.run(
        "DELETE FROM receipt WHERE rowid IN (SELECT rowid FROM receipt WHERE expiry <= ? LIMIT ?)", [now, maximum])
      return database.changesCount
    }
  }

  // MARK: Reading

  /// The trades of a class from `start` up to but not including `end`, with shortened ids, except for `withheld` ones.
  public func prices(
    of gpuClass: String, from start: Timestamp, until end: Timestamp, withheld: some Sequence<TradeID>
  ) throws(StoreError) -> [SettledTrade] {
    let leftOut = Set(withheld.map(\.shortened))
    let sql = "SELECT * FROM price WHERE class = ? AND time >= ? AND time < ?"
    return try read(sql, [gpuClass, start, end]) { row in
      let id: Int64 = try Self.value("trade", of: row)
      guard !leftOut.contains(id) else { return nil }
      return try Self.trade(
        row, id: TradeID(shortened: id), provider: NodeID(shortened: Self.value("provider", of: row)),
        buyer: NodeID(shortened: Self.value("buyer", of: row)))
    }
  }

  /// The trades from `start` on whose receipts are kept, with their whole ids.
  public func recentTrades(since start: Timestamp) throws(StoreError) -> [SettledTrade] {
    let sql = "SELECT trade, class, time, provider, buyer, micros, gpu_seconds FROM receipt WHERE time >= ?"
    return try read(sql, [start]) { row in
      guard let id = TradeID(bytes: try Self.value("trade", of: row) as Data),
        let provider = NodeID(bytes: try Self.value("provider", of: row) as Data),
        let buyer = NodeID(bytes: try Self.value("buyer", of: row) as Data)
      else { return nil }
      return try Self.trade(row, id: id, provider: provider, buyer: buyer)
    }
  }

  /// The encoded receipts that follow a position, by time and then by trade; only those of `party` if it is given.
  public func receipts(
    after time: Timestamp, _ trade: TradeID, of party: NodeID?, limit: Int
  ) throws(StoreError)
    -> [[UInt8]]
  {
    let select = "SELECT time, trade, bytes FROM receipt WHERE time >= ?1 AND (time > ?1 OR trade > ?2)"
    let order = "ORDER BY time, trade LIMIT ?3"
    let position: StatementArguments = [time, trade, limit]
    guard let party else { return try read("\(select) \(order)", position, Self.receipt) }
    let ofParty = "\(select) AND provider = ?4 UNION ALL \(select) AND buyer = ?4 \(order)"
    return try read(ofParty, position + [party], Self.receipt)
  }

  /// The encoded receipts of a class from `start` on, by time.
  public func receipts(of gpuClass: String, since start: Timestamp) throws(StoreError) -> [(Timestamp, [UInt8])] {
    let sql = "SELECT time, bytes FROM receipt WHERE time >= ? AND class = ? ORDER BY time, trade"
    return try read(sql, [start, gpuClass]) { try (Self.value("time", of: $0), Self.receipt($0)) }
  }

  /// The encoded receipts of a provider's sales, as far as they are kept.
  public func receipts(soldBy provider: NodeID) throws(StoreError) -> [[UInt8]] {
    try read("SELECT bytes FROM receipt WHERE provider = ? ORDER BY time", [provider], Self.receipt)
  }

  /// The encoded receipt of a trade; nil if it is not kept.
  public func receipt(of trade: TradeID) throws(StoreError) -> [UInt8]? {
    try read("SELECT bytes FROM receipt WHERE trade = ?", [trade], Self.receipt).first
  }

  /// The encoded receipts of own trades that no held entry states.
  public func recoveredReceipts() throws(StoreError) -> [[UInt8]] {
    try read("SELECT bytes FROM receipt WHERE is_recovered ORDER BY time", [], Self.receipt)
  }

  /// From when on prices are still to be fetched; nil when none are.
  public func pricesMissingSince() throws(StoreError) -> Timestamp? {
    try read("SELECT since FROM missing_prices") { try Self.value("since", of: $0) as Timestamp }.first
  }

  /// The periods whose trades the node may have missed, ascending.
  public func unknownPeriods() throws(StoreError) -> [Range<Timestamp>] {
    try read("SELECT since, until FROM unknown_period ORDER BY since") { row in
      let since: Timestamp = try Self.value("since", of: row)
      let until: Timestamp = try Self.value("until", of: row)
      return since < until ? since..<until : nil
    }
  }

  private static func receipt(_ row: Row) throws -> [UInt8] { Array(try value("bytes", of: row) as Data) }

  private static func trade(_ row: Row, id: TradeID, provider: NodeID, buyer: NodeID) throws -> SettledTrade? {
    SettledTrade(
      id: id, gpuClass: try value("class", of: row), provider: provider, buyer: buyer,
      price: Price(micros: try value("micros", of: row)),
      gpuTime: GPUTime(gpuSeconds: try value("gpu_seconds", of: row)),
      time: try value("time", of: row))
  }
}

extension Identifier {
  /// The first eight bytes, as SQLite holds them.
  fileprivate var shortened: Int64 { Int64(bitPattern: word0) }

  fileprivate init(shortened: Int64) { self.init(word0: UInt64(bitPattern: shortened), word1: 0, word2: 0, word3: 0) }
}
