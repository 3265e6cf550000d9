import Files
import Market
import NodeCrypto
import NodeFiles

/// The leases whose remaining hours have been offered again, in `relisted.json`, so that a restart does not offer them
/// a second time.
struct RelistingJournal: Sendable {
  private let file: StateFile<[String: Int64]>
  /// When each lease's window ends, in milliseconds since the Unix epoch, by the lease's id.
  private var leaseEnds: [String: Int64]

  /// Reads the journal of a data directory. It is empty if there is no file.
  init(_ directory: DataDirectory) throws {
    let advice = "Remove it, start the node, and check its offers for duplicates"
    file = StateFile(directory.resolve("relisted.json"), version: 1, onDamage: .refuse(advice: advice))
    leaseEnds = try file.load() ?? [:]
  }

  var trades: [TradeID] { leaseEnds.keys.compactMap { TradeID(hex: $0) } }

  func contains(_ trade: TradeID) -> Bool { leaseEnds[trade.hex] != nil }

  /// Adds a lease, forgets those whose windows are over, and writes the file.
  mutating func record(_ trade: TradeID, leaseEnd: Timestamp, now: Timestamp) throws {
    leaseEnds = leaseEnds.filter { $0.value > now.milliseconds }
    leaseEnds[trade.hex] = leaseEnd.milliseconds
    try file.save(leaseEnds)
  }
}
