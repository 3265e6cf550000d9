import Accounts
import Channels
import NodeAPI
import ProviderTerms

/// What a node stores besides the feeds.
struct Disk {
  var wallets: [EVMAddress: WalletMemory] = [:]
  var supply = SupplyDriver.Files()
  /// By idempotency key.
  var requests: [Int: Repetition.History] = [:]
  var keyedBids: [String: PurchaseDriver.KeyedBid] = [:]
  var runners = RunnerFiles()
  private var ledger: [[UInt8]: StoredRow] = [:]

  /// The ledger's rows, in the order in which a store returns them.
  var rows: [StoredRow] { ledger.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value) }

  mutating func write(_ rows: [StoredRow]) {
    for row in rows { ledger[[UInt8(row.kind.rawValue)] + row.key] = row.bytes == nil ? nil : row }
  }
}
