import Foundation
import GRDB
import Market
import NodeCrypto

/// A feed on its way to the archive.
public struct StoredArchive: Sendable {
  /// The worth of a feed that is never deleted.
  public static let establishedWorth = 3

  let author: NodeID
  let first: UInt64
  let head: UInt64
  let worth: Int
  let bulletins: [[UInt8]]

  /// - Parameters:
  ///   - first: the first entry to keep.
  ///   - worth: from 0 to ``establishedWorth``; the lowest are deleted first.
  public init(
    author: NodeID, first: UInt64, head: UInt64, worth: Int, bulletins: [[UInt8]]
  ) {
    self.author = author
    self.first = first
    self.head = head
    self.worth = worth
    self.bulletins = bulletins
  }
}

/// All that the store has of one author.
public struct StoredFeed: Sendable {
  /// Its entries from the feed's base on, ascending.
  public let entries: [StoredEntry]
  /// The proofs against it.
  public let proofs: [StoredProof]
  /// The bulletins that were archived with it.
  public let bulletins: [[UInt8]]
  /// Whether its key is established.
  public let isEstablished: Bool
}

/// The feeds that have left the live market. Each is one row of a table of its own, so that a start reads none of them.
extension EntryStore {
  /// What a row takes besides its blobs.
  private static let rowOverheadBytes = 160

  // MARK: Writing

  static func archive(_ feed: StoredArchive, in database: Database) throws {
    let entries = try liveEntries(of: feed.author, from: feed.first, in: database)
    let packedEntries = pack(entries.map { $0.signature + $0.bytes })
    let packedBulletins = pack(feed.bulletins)
    let proofBytes = try database.rows("SELECT total(length(bytes)) FROM fraud_entry WHERE author = ?", [feed.author])
    let size =
      packedEntries.count + packedBulletins.count + Int(proofBytes.first?[0] as Double? ?? 0)
      + rowOverheadBytes
    try database.run(
      "INSERT OR REPLACE INTO archive VALUES (?, ?, ?, ?, ?, ?, ?)",
      [
        feed.author, Int64(entries.first?.sequence ?? 1), Int64(feed.head), feed.worth, size, packedEntries,
        packedBulletins,
      ])
    try deleteLiveFeed(of: feed.author, in: database)
  }

  static func deleteLiveFeed(of author: NodeID, in database: Database) throws {
    for table in ["entry", "base", "new_key"] {
      try database.run("DELETE FROM \(table) WHERE author = ?", [author])
    }
  }

  static func noteNewKey(_ author: NodeID, since: Timestamp?, in database: Database) throws {
    guard let since else { return try database.run("DELETE FROM new_key WHERE author = ?", [author]) }
    try database.run("INSERT OR REPLACE INTO new_key VALUES (?, ?)", [author, since])
  }

  private static func deleteArchived(_ author: NodeID, in database: Database) throws {
    try database.run("DELETE FROM archive WHERE author = ?", [author])
  }

  /// Reads a feed, after moving it back among the live ones if it is archived.
  ///
  /// - Parameter now: when its probation begins again, if its key is not established.
  public func load(_ author: NodeID, now: Timestamp) throws(StoreError) -> StoredFeed {
    try writing { database in
      var bulletins: [[UInt8]] = []
      if let row = try database.rows("SELECT * FROM archive WHERE author = ?", [author]).first {
        try Self.insert(Self.entries(inArchived: row), into: database)
        bulletins = Self.unpack(try Self.value("bulletins", of: row))
        let isEstablished = try Self.value("worth", of: row) == StoredArchive.establishedWorth
        try Self.noteNewKey(author, since: isEstablished ? nil : now, in: database)
        try Self.deleteArchived(author, in: database)
      }
      let base = try database.rows("SELECT sequence FROM base WHERE author = ?", [author]).first.map(Self.sequence)
      return StoredFeed(
        entries: try Self.liveEntries(of: author, from: base ?? 1, in: database),
        proofs: try Self.proofs(where: "author = ?", [author], in: database), bulletins: bulletins,
        isEstablished: try database.rows("SELECT 1 FROM new_key WHERE author = ?", [author]).isEmpty)
    }
  }

  /// Deletes archived feeds of keys that were never established, until they fit into `byteCount`: those of the least
  /// worth first, and of them the largest.
  ///
  /// - Returns: how many were deleted; fewer than `maximum` when the rest fits.
  public func trimArchive(to byteCount: Int, maximum: Int) throws(StoreError) -> Int {
    try writing { database in
      let total = try database.rows("SELECT total(size) FROM archive WHERE worth < 3", [])
      var excess = Int(total.first?[0] as Double? ?? 0) - byteCount
      guard excess > 0 else { return 0 }
      let candidates = try database.rows(
        "SELECT author, size FROM archive WHERE worth < 3 ORDER BY worth, size DESC LIMIT ?", [maximum])
      var count = 0
      for row in candidates where excess > 0 {
        try Self.deleteArchived(Self.author(of: row), in: database)
        try Self.deleteProofs(against: Self.author(of: row), in: database)
        excess -= try Self.value("size", of: row) as Int
        count += 1
      }
      return count
    }
  }

  // MARK: Reading

  /// Whether any feed is archived.
  public func hasArchive() throws(StoreError) -> Bool {
    try reading { try !$0.rows("SELECT 1 FROM archive LIMIT 1", []).isEmpty }
  }

  /// Where the archived feeds of these authors end, and whether their keys are established. Others are left out.
  public func archivedHeads(of authors: [NodeID]) throws(StoreError) -> [NodeID: (head: UInt64, isEstablished: Bool)] {
    try reading { database in
      var heads: [NodeID: (head: UInt64, isEstablished: Bool)] = [:]
      for author in authors {
        let sql = "SELECT head AS sequence, worth FROM archive WHERE author = ?"
        guard let row = try database.rows(sql, [author]).first else { continue }
        let worth: Int = try Self.value("worth", of: row)
        heads[author] = (try Self.sequence(of: row), worth == StoredArchive.establishedWorth)
      }
      return heads
    }
  }

  /// The first archived authors from `lowest` on, ascending.
  public func archivedAuthors(from lowest: NodeID, limit: Int) throws(StoreError) -> [NodeID] {
    try read("SELECT author FROM archive WHERE author >= ? ORDER BY author LIMIT ?", [lowest, limit], Self.author)
  }

  /// The keys that are not established, in the order in which they arrived.
  public func newKeys() throws(StoreError) -> [(author: NodeID, since: Timestamp)] {
    try read("SELECT author, since FROM new_key ORDER BY rowid") { row in
      (try Self.author(of: row), try Self.value("since", of: row))
    }
  }

  private static func liveEntries(of author: NodeID, from first: UInt64, in database: Database) throws -> [StoredEntry]
  {
    let sql =
      "SELECT author, sequence, bytes, signature FROM entry WHERE author = ? AND sequence >= ? ORDER BY sequence"
    return try database.rows(sql, [author, Int64(clamping: first)]).map(entry)
  }

  private static func entries(inArchived row: Row) throws -> [StoredEntry] {
    let author = try author(of: row)
    let first = UInt64(clamping: try value("first", of: row) as Int64)
    return unpack(try value("entries", of: row)).enumerated().map { index, piece in
      StoredEntry(
        author: author, sequence: first + UInt64(index), bytes: Array(piece.dropFirst(Signature.byteCount)),
        signature: Array(piece.prefix(Signature.byteCount)))
    }
  }

  // MARK: Blobs

  /// Joins byte strings, each after its length in four bytes, big-endian.
  private static func pack(_ pieces: [[UInt8]]) -> Data {
    var packed = Data()
    for piece in pieces {
      withUnsafeBytes(of: UInt32(piece.count).bigEndian) { packed.append(contentsOf: $0) }
      packed.append(contentsOf: piece)
    }
    return packed
  }

  /// Splits them again. A damaged blob gives damaged pieces, which their signatures reveal.
  private static func unpack(_ packed: Data) -> [[UInt8]] {
    var rest = Array(packed)[...]
    var pieces: [[UInt8]] = []
    while rest.count > 4 {
      let length = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      pieces.append(Array(rest.dropFirst(4).prefix(length)))
      rest = rest.dropFirst(4 + length)
    }
    return pieces
  }
}
