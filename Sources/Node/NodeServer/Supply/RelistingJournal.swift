import Glibc
import Market
import NodeAPI
import NodeCrypto

/// The leases whose remaining hours have been offered again, in `relisted.json`, so that a restart does not offer them
/// a second time.
struct RelistingJournal: Sendable {
  private let path: String
  /// When each lease's window ends, in milliseconds since the Unix epoch, by the lease's id.
  private var leaseEnds: [String: Int64] = [:]

  /// Reads the journal of a data directory. It is empty if there is no file.
  init(_ directory: DataDirectory) throws {
    path = directory.resolve("relisted.json")
    guard access(path, F_OK) == 0 else { return }
    do {
      leaseEnds = try NodeJSON.decode(from: InputFile.read(path, limit: 64 << 20))
    } catch {
      throw ConfigurationError.unreadable(
        "\(path) is damaged: \(error). Remove it, start the node, and check its offers for duplicates")
    }
  }

  var trades: [TradeID] { leaseEnds.keys.compactMap { TradeID(hex: $0) } }

  func contains(_ trade: TradeID) -> Bool { leaseEnds[trade.hex] != nil }

  /// Adds a lease, forgets those whose windows are over, and writes the file.
  mutating func record(_ trade: TradeID, leaseEnd: Timestamp, now: Timestamp) throws {
    leaseEnds = leaseEnds.filter { $0.value > now.milliseconds }
    leaseEnds[trade.hex] = leaseEnd.milliseconds
    try PrivateFile.write(NodeJSON.text(leaseEnds), to: path)
  }
}
