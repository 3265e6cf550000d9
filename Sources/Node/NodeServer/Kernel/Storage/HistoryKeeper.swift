import Gossip
import Logging
import Market
import NodeCore
import NodeCrypto
import Store
import Transport

/// Answers the core's questions about the market's history from the store, and keeps that history within its limits.
struct HistoryKeeper: Sendable {
  private static let trimMilliseconds: TimeSpan = 60_000

  private let writer: StoreWriter
  private let genesis: Genesis
  private let newKeyAllowanceBytes: Int
  private let logger: Logger
  private var nextTrim: Timestamp
  /// Whether the archived feeds of new keys may exceed their allowance. Adding them up takes a pass over them.
  private var mayExceedAllowance = true

  init(writer: StoreWriter, configuration: NodeConfiguration, logger: Logger, now: Timestamp) {
    self.writer = writer
    self.logger = logger
    genesis = configuration.genesis
    newKeyAllowanceBytes = configuration.newKeyAllowanceBytes
    nextTrim = now + Self.trimMilliseconds
  }

  // MARK: Changes

  /// A change as the store takes it.
  mutating func rows(for change: HistoryChange) -> [StoredHistory] {
    switch change {
    case .archive(let feed):
      if feed.worth != .established { mayExceedAllowance = true }
      let stored = StoredArchive(
        author: feed.author, first: feed.first, head: feed.head, worth: feed.worth.rawValue,
        bulletins: feed.bulletins)
      return [.archive(stored)]
    case .discard(let author): return [.discard(author)]
    case .newKey(let author, let since): return [.newKey(author, since: since)]
    case .keepTrade(let price, nil): return [.price(price)]
    case .keepTrade(let price, let receipt?):
      return [
        .price(price), .receipt(price, bytes: receipt.bytes, expiry: receipt.expiry, isRecovered: receipt.isRecovered),
      ]
    case .dropTrade(let price): return [.dropTrade(price)]
    case .pricesMissing(let since): return [.pricesMissing(since: since)]
    case .unknownPeriods(let periods): return [.unknownPeriods(periods)]
    }
  }

  /// Deletes expired receipts, and what new keys have in the archive beyond their allowance.
  mutating func trimWhenDue(now: Timestamp) {
    guard nextTrim <= now else { return }
    nextTrim = now + Self.trimMilliseconds
    writer.deleteInSteps { try $0.deleteExpiredReceipts(now: now, maximum: $1) }
    guard exchange(&mayExceedAllowance, with: false) else { return }
    writer.deleteInSteps { [newKeyAllowanceBytes] in try $0.trimArchive(to: newKeyAllowanceBytes, maximum: $1) }
  }

  // MARK: Questions

  func lookUp(_ authors: [NodeID], then answer: @escaping @Sendable (NodeEvent) -> Void) {
    ask { store in
      let heads = try store.archivedHeads(of: authors)
      let locations = authors.map { author -> (author: NodeID, location: ArchiveLocation) in
        guard let found = heads[author] else { return (author, .absent) }
        return (author, .archived(head: found.head, isEstablished: found.isEstablished))
      }
      answer(.lookedUp(locations))
    }
  }

  func load(_ author: NodeID, now: Timestamp, then answer: @escaping @Sendable (NodeEvent) -> Void) {
    ask { store in
      let stored = try store.load(author, now: now)
      var feed = LoadedFeed(author: author)
      feed.entries = intactEntries(stored.entries)
      if feed.entries.count < stored.entries.count {
        let first = stored.entries[feed.entries.count].sequence
        logger.warning(
          "entries of a feed are damaged; fetching them again", metadata: ["author": "\(author)", "from": "\(first)"])
        try store.truncate(author, from: first)
      }
      feed.proofs = stored.proofs.compactMap { FraudProof(stored: $0, maximumEntryBytes: genesis.limits.entryBytes) }
      feed.bulletins = stored.bulletins
      feed.isEstablished = stored.isEstablished
      answer(.loaded(feed))
    }
  }

  /// Sends a page of receipts. A peer that does not read gets none, and asks elsewhere.
  func serve(_ request: ReceiptRequest, to connection: Connection, then done: @escaping @Sendable () -> Void) {
    writer.afterCommits { store in
      defer { done() }
      let party = request.isOwn ? connection.remoteNode : nil
      let receipts = try? store.receipts(
        after: request.time, request.trade, of: party,
        limit: ReceiptRequest.pageCount)
      guard let receipts else { return }
      _ = connection.send(ReceiptRequest.page(of: receipts), priority: .bulk)
    }
  }

  /// Repeats a question until the store answers it, since entries of that feed wait for the answer.
  private func ask(_ question: @escaping @Sendable (EntryStore) throws -> Void) {
    writer.whenWritten { store in
      do {
        try question(store)
        return true
      } catch {
        logger.error("cannot read a feed from the database; retrying", metadata: ["error": "\(error)"])
        return false
      }
    }
  }

  /// The entries up to the first damaged one. Each is named by the next, and the last one has a valid signature.
  private func intactEntries(_ stored: [StoredEntry]) -> [SignedEntry] {
    var entries: [SignedEntry] = []
    for row in stored {
      guard let entry = try? SignedEntry(stored: row, maximumBytes: genesis.limits.entryBytes),
        entry.author == row.author, entry.sequence == row.sequence, entry.previous == entries.last?.id ?? entry.previous
      else { break }
      entries.append(entry)
    }
    if entries.last?.hasValidSignature(network: genesis.networkID) == false { entries.removeLast() }
    return entries
  }
}
