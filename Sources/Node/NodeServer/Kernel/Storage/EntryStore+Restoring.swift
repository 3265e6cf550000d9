import Gossip
import Logging
import Market
import NodeCore
import NodeCrypto
import Settlement
import Store

extension EntryStore {
  /// Restores a core from the store. A damaged feed is cut where the damage begins; the peers have the rest. When the
  /// database file itself is damaged, nothing is cut: deleted rows might come back, and new ones might be lost.
  ///
  /// An entry is intact when the next one names its id. The last entry of a feed, and one that its successor does not
  /// name, is intact when its signature is valid. So changed bytes are never taken for what their author signed.
  ///
  /// Other threads read, hash and decode the entries; this one applies them.
  ///
  /// - Parameter cutsDamage: whether damaged feeds are cut in the store too; the core never gets what follows the damage.
  func restore(into core: inout NodeCore, now: Timestamp, cutsDamage: Bool = true, logger: Logger) throws {
    let maximum = core.genesis.limits.entryBytes
    for stored in try proofs() {
      if let proof = FraudProof(stored: stored, maximumEntryBytes: maximum) { core.restore(proof) }
    }
    core.restore(apart: try apartBids())
    let tapeStart = now - Retention.tapeMilliseconds
    core.restore(try recentTrades(since: tapeStart), since: tapeStart, missingSince: try pricesMissingSince())
    var reader = RestoreReader(network: core.genesis.networkID)
    let entries = StoredEntryReader(store: self, codec: OperationCodec(genesis: core.genesis), maximumBytes: maximum)
    try entries.forEach { reader.take($0, into: &core) }
    reader.finishFeed(into: &core)
    try restoreHistory(into: &core)
    guard cutsDamage else { return }
    if !reader.damages.isEmpty { try checkFile() }
    for damage in reader.damages {
      logger.warning(
        "entries of a feed are damaged; fetching them again",
        metadata: ["author": "\(damage.author)", "from": "\(damage.sequence)", "why": "\(damage.fault)"])
      try truncate(damage.author, from: damage.sequence)
    }
  }

  /// Restores what the market's history means for the live feeds. The archive itself is not read.
  private func restoreHistory(into core: inout NodeCore) throws(StoreError) {
    if try hasArchive() { core.restoreArchive() }
    core.restore(unknownPeriods: try unknownPeriods())
    for key in try newKeys() { core.restore(newKey: key.author, since: key.since) }
    let network = core.genesis.networkID
    for case let trade? in try recoveredReceipts().map({ Trade(verifying: $0, network: network) }) {
      core.restore(recovered: trade)
    }
  }
}

extension SignedEntry {
  /// Whether its author has signed these bytes.
  func hasValidSignature(network: NetworkID) -> Bool {
    (try? VerifyingKey(author))?.isValid(signature, over: bytes, domain: .entry, network: network) == true
  }
}

/// Applies entries feed by feed, each only when the next one has confirmed its id.
private struct RestoreReader {
  let network: NetworkID
  private(set) var damages: [(author: NodeID, sequence: UInt64, fault: EntryFault)] = []
  private var pending: ReadEntry?

  init(network: NetworkID) { self.network = network }

  mutating func take(_ read: ReadStoredEntry, into core: inout NodeCore) {
    if read.author == damages.last?.author { return }
    if let pending, pending.entry.author != read.author { finishFeed(into: &core) }
    let next: ReadEntry
    switch read.content {
    case .success(let content): next = content
    case .failure(let fault): return damage(read, fault, into: &core)
    }
    guard next.entry.author == read.author, next.entry.sequence == read.sequence else {
      return damage(read, EntryFault("it contains a different entry"), into: &core)
    }
    if let previous = pending {
      guard next.entry.previous == previous.entry.id else {
        return damage(read, EntryFault("it does not follow the previous entry"), into: &core)
      }
      pending = nil
      restore(previous, into: &core)
      if read.author == damages.last?.author { return }
    }
    pending = next
  }

  /// Applies the last entry of a feed, which no other confirms, if its signature is valid.
  mutating func finishFeed(into core: inout NodeCore) {
    guard let last = pending.take() else { return }
    let entry = last.entry
    if entry.hasValidSignature(network: network) {
      restore(last, into: &core)
    } else {
      damages.append((entry.author, entry.sequence, EntryFault("its signature is invalid")))
    }
  }

  /// Notes the damage of a feed: at this entry, or at the one before if that is damaged too.
  private mutating func damage(_ read: ReadStoredEntry, _ fault: EntryFault, into core: inout NodeCore) {
    finishFeed(into: &core)
    if damages.last?.author != read.author { damages.append((read.author, read.sequence, fault)) }
  }

  private mutating func restore(_ read: ReadEntry, into core: inout NodeCore) {
    if let fault = core.restore(read.entry, operations: read.operations) {
      damages.append((read.entry.author, read.entry.sequence, fault))
    }
  }
}
