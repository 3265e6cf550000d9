import Foundation
import GRDB
import NodeCrypto

/// Proofs of fraud on disk.
extension EntryStore {
  /// Keeps a proof, unless there is one with the same author and sequence, which is that of the latest entry in it.
  static func insert(_ proof: StoredProof, into database: Database) throws {
    guard let last = proof.entries.max(by: { $0.sequence < $1.sequence }) else { return }
    try database.execute(
      sql: """
        INSERT OR IGNORE INTO fraud (author, sequence, kind, statement, statement_signature) VALUES (?, ?, ?, ?, ?)
        """,
      arguments: [
        last.author, Int64(last.sequence), Int64(proof.kind), Data(proof.statement), Data(proof.statementSignature),
      ])
    guard database.changesCount == 1 else { return }
    for (index, entry) in proof.entries.enumerated() {
      try database.execute(
        sql: "INSERT INTO fraud_entry (author, fraud, place, sequence, bytes, signature) VALUES (?, ?, ?, ?, ?, ?)",
        arguments: [
          last.author, Int64(last.sequence), index, Int64(entry.sequence), Data(entry.bytes), Data(entry.signature),
        ])
    }
  }

  static func deleteProofs(against author: NodeID, in database: Database) throws {
    for table in ["fraud", "fraud_entry"] {
      try database.run("DELETE FROM \(table) WHERE author = ?", [author])
    }
  }

  /// The proofs against the authors of live feeds, or of archived ones, ascending by author and sequence.
  public func proofs(areArchived: Bool = false) throws(StoreError) -> [StoredProof] {
    let condition = "EXISTS (SELECT 1 FROM archive WHERE archive.author = fraud.author) = ?"
    return try reading { try Self.proofs(where: condition, [areArchived], in: $0) }
  }

  static func proofs(where condition: String, _ arguments: StatementArguments, in database: Database) throws
    -> [StoredProof]
  {
    try database.rows("SELECT * FROM fraud WHERE \(condition) ORDER BY author, sequence", arguments).map { row in
      StoredProof(
        kind: UInt8(clamping: try value("kind", of: row) as Int64),
        entries: try entries(of: try value("author", of: row), at: try value("sequence", of: row), database),
        statement: Array(try value("statement", of: row) as Data),
        statementSignature: Array(try value("statement_signature", of: row) as Data))
    }
  }

  private static func entries(of author: Data, at sequence: Int64, _ database: Database) throws -> [StoredEntry] {
    let sql = "SELECT author, sequence, bytes, signature FROM fraud_entry WHERE author = ? AND fraud = ? ORDER BY place"
    return try Row.fetchAll(database, sql: sql, arguments: [author, sequence]).map(entry)
  }
}
