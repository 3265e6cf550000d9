import Gossip
import Market
import NodeCore
import NodeCrypto
import NodeFiles
import Settlement
import Store

/// Finishes the replacement of a key on disk. The last entry of the old feed decides whether a handover took place, so
/// it can be finished after a crash at any moment.
enum KeyRotation {
  /// The handover in a stored entry; nil when it contains none or a signature is invalid.
  static func handover(in stored: StoredEntry, genesis: Genesis) -> Signed<Handover>? {
    guard let entry = try? SignedEntry(stored: stored, maximumBytes: genesis.limits.entryBytes),
      case .rotate(let signed)? = try? OperationCodec(genesis: genesis).operations(of: entry).first,
      entry.hasValidSignature(network: genesis.networkID), signed.isValid(network: genesis.networkID)
    else { return nil }
    return signed
  }

  /// Opens the store of the node in `directory`. If the feed was handed over to a new key, the new key's file first
  /// replaces the old one.
  static func openStore(of directory: DataDirectory, genesis: Genesis) throws -> EntryStore {
    let node = try IdentityFile.nodeID(inDirectory: directory.path)
    let store = try open(directory, genesis: genesis, node: node)
    guard let last = try store.lastEntry(of: node), let signed = handover(in: last, genesis: genesis) else {
      return store
    }
    do throws(IdentityFileError) {
      try IdentityFile.takeOver(from: node, to: signed.signer, inDirectory: directory.path)
    } catch {
      // The new key's file is not in this directory. With the old key the node only reads.
      if case .notFound = error { return store }
      throw error
    }
    try store.close()
    return try open(directory, genesis: genesis, node: signed.signer)
  }

  private static func open(_ directory: DataDirectory, genesis: Genesis, node: NodeID) throws -> EntryStore {
    try EntryStore(
      path: directory.storeFile, network: genesis.networkID, node: node,
      hasTakenOver: { handover(in: $0, genesis: genesis)?.signer == node })
  }

  /// The present key of a store's node and its predecessors.
  static func names(of node: NodeID, in store: EntryStore, genesis: Genesis) throws -> [NodeID] {
    var predecessors = Predecessors()
    for last in try store.lastEntries() {
      if let signed = handover(in: last, genesis: genesis) { predecessors[signed.signer] = last.author }
    }
    return predecessors.names(of: node)
  }
}
