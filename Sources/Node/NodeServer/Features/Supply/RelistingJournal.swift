import Files
import Market
import NodeCrypto
import NodeFiles

/// The leases whose remaining hours must not be offered again, in `relisted.json`: the owner has cancelled their
/// offer, or an earlier release has given them an offer of their own.
struct RelistingJournal: Sendable {
  private let file: StateFile<[String: Int64]>

  init(_ directory: DataDirectory) {
    let advice = "Remove it, start the node, and check its offers for duplicates"
    file = StateFile(directory.resolve("relisted.json"), version: 1, onDamage: .refuse(advice: advice))
  }

  /// When each lease's window ends; empty if there is no file.
  func load() throws -> [TradeID: Timestamp] {
    Dictionary(hexKeyed: try file.load() ?? [:]).mapValues { Timestamp(milliseconds: $0) }
  }

  func save(_ leaseEnds: [TradeID: Timestamp]) throws { try file.save(leaseEnds.mapValues(\.milliseconds).hexKeyed()) }
}
