import Foundation
import Logging
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import NodeFiles
import Settlement
import Store

/// Reads the receipts of a stopped node from its store. That needs no passphrase, because nothing is signed.
package enum OfflineReceipts {
  /// The receipts of the trades in which the node of `dataDirectory` is a party, in the order of their acceptance.
  ///
  /// - Returns: the receipts, and the keys of the node, the newest first.
  package static func read(dataDirectory path: String) throws -> (receipts: [ReceiptDocument], keys: [NodeID]) {
    // SQLite writes beside a store that it reads, and so does the lock.
    guard access(path, W_OK) != 0, access(path, R_OK | X_OK) == 0 else { return try read(writable: path) }
    let copy = FileManager.default.temporaryDirectory.appendingPathComponent("p2pnode-\(UUID().uuidString)").path
    defer { try? FileManager.default.removeItem(atPath: copy) }
    try DataDirectory(path: path).copyForReading(to: copy)
    return try read(writable: copy)
  }

  private static func read(writable path: String) throws -> (receipts: [ReceiptDocument], keys: [NodeID]) {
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
    try store.close()
    let own = core.ledger.sorted.filter {
      $0.state == .settled && (names.contains($0.terms.provider) || names.contains($0.terms.buyer))
    }
    let inOrder = own.sorted { left, right in
      (left.acceptance?.statement.time ?? .zero) < (right.acceptance?.statement.time ?? .zero)
    }
    let receipts = try inOrder.compactMap { try $0.receipt.map { try ReceiptDocument($0, network: genesis.networkID) } }
    return (receipts, names)
  }
}
