import Gossip
import Market
import Store

extension Subject {
  /// Opens the store of the stopped node for `body`. Writing to it ages the node faster than any peer could.
  func withStore(genesis: Genesis, _ body: (EntryStore) throws -> Void) throws {
    let store = try EntryStore(path: storeFile, network: genesis.networkID, node: identity.nodeID)
    try body(store)
    try store.close()
  }
}

extension EntryStore {
  /// Keeps feeds and encoded profiles, as a node does that has fetched them.
  func append(feeds: [[SignedEntry]], profiles: [[UInt8]] = []) throws {
    var entries: [StoredEntry] = []
    var bases: [StoredBase] = []
    for feed in feeds {
      for entry in feed {
        entries.append(
          StoredEntry(
            author: entry.author, sequence: entry.sequence, bytes: entry.bytes, signature: entry.signature.bytes))
      }
      if let first = feed.first, first.sequence > 1 {
        bases.append(StoredBase(author: first.author, first: first.sequence))
      }
    }
    let records = profiles.map { StoredRecord.bulletin(StoredBulletin(name: Bulletin.name(of: $0), bytes: $0)) }
    try append(entries, bases: bases, records: records)
  }
}
