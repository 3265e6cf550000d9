import Accounts
import Coordination
import Foundation
import Leases
import Logging
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import Settlement
import Store

/// The receipts of a stopped node, from its store. Reading them needs no passphrase, because nothing is signed.
package struct OfflineReceipts {
  /// The receipts of the trades in which the node is a party, in the order of their acceptance.
  package let receipts: [ReceiptDocument]
  /// The keys of the node, the newest first.
  package let keys: [NodeID]
  private let core: NodeCore
  private let trades: [Trade]
  private let ledgerRows: [StoredRow]

  /// The charges that the node would report if it ran.
  package func charges(now: Timestamp) -> [ChargeDocument] {
    let sales = trades.compactMap { trade in trade.receipt.map { (sale: Sale(trade.terms, memoryMiB: 0), receipt: $0) }
    }
    // The effects are dropped, so any key will do, with the node's own as its predecessors.
    var ledger = LedgerCore(
      identity: .generate(), formerKeys: keys, network: core.genesis.networkID, currency: core.genesis.currency,
      policy: MoneyPolicy(), rows: ledgerRows, trades: sales, now: now)
    var effects: [LedgerEffect] = []
    // A correction under a later key can settle what was claimed under an earlier one.
    for handover in ledger.accounts.watchedKeys.flatMap(core.handovers(of:)) {
      ledger.handle(handover, now: now, into: &effects)
    }
    return ledger.accounts.chargeDocuments(of: ledger.accounts.billedTrades, rentalIDs: ledger.rentalIDs, now: now)
  }

  /// Reads the store in a data directory.
  package static func read(dataDirectory path: String) throws -> OfflineReceipts {
    // SQLite writes beside a store that it reads, and so does the lock.
    guard access(path, W_OK) != 0, access(path, R_OK | X_OK) == 0 else { return try read(writable: path) }
    let copy = FileManager.default.temporaryDirectory.appendingPathComponent("p2pnode-\(UUID().uuidString)").path
    defer { try? FileManager.default.removeItem(atPath: copy) }
    try DataDirectory(path: path).copyForReading(to: copy)
    return try read(writable: copy)
  }

  private static func read(writable path: String) throws -> OfflineReceipts {
    let directory = DataDirectory(path: path)
    // Refuses another user's directory before anything is written to it.
    _ = try IdentityFile.nodeID(inDirectory: path)
    let lock = try DirectoryLock(directory: path)
    defer { withExtendedLifetime(lock) {} }
    let genesis = try directory.genesis()
    let store = try KeyRotation.openStore(of: directory, genesis: genesis)
    let names = try KeyRotation.names(of: try IdentityFile.nodeID(inDirectory: path), in: store, genesis: genesis)
    // A core computes the trades from the feeds. It never writes, so any key will do.
    var core = NodeCore(
      NodeConfiguration(
        genesis: genesis, identity: .generate(), agent: "", listenPort: 0, advertisedHost: nil, bootstrap: [], seed: 0),
      now: .zero)
    try store.restore(
      into: &core, now: .maximum, cutsDamage: false, logger: Logger(label: "receipts") { _ in SwiftLogNoOpLogHandler() }
    )
    let ledgerRows = try store.ledgerRows().compactMap { row in
      StoredRow.Kind(rawValue: row.kind).map { StoredRow($0, key: row.key, bytes: row.bytes) }
    }
    try store.close()
    let own = core.tradeTable.sorted.filter {
      $0.state == .settled && (names.contains($0.terms.provider) || names.contains($0.terms.buyer))
    }
    let inOrder = own.sorted { left, right in
      (left.acceptance?.statement.time ?? .zero) < (right.acceptance?.statement.time ?? .zero)
    }
    let receipts = try inOrder.compactMap { try $0.receipt.map { try ReceiptDocument($0, network: genesis.networkID) } }
    return OfflineReceipts(receipts: receipts, keys: names, core: core, trades: inOrder, ledgerRows: ledgerRows)
  }
}
