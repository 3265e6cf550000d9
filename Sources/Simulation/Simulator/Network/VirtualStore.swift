import Gossip
import Market
import NodeCore
import NodeCrypto

/// One node's disk, with group commits that take time and crashes that lose uncommitted writes.
///
/// Entries are stored as numbers of the run's ``EntryPool``, so that a thousand nodes share one copy.
public struct VirtualStore {
  enum Write {
    case entry(EntryNumber)
    case proof(FraudProof)
    case prune(NodeID, below: UInt64)
    case lieApart(OrderID, Bool)
    case history(HistoryChange)
  }

  /// The committed entries of one feed, from sequence `first` on, without gaps.
  struct StoredFeed {
    var first: UInt64
    var entries: ContiguousArray<EntryNumber> = []

    var end: UInt64 { first + UInt64(entries.count) }

    subscript(_ sequence: UInt64) -> EntryNumber? {
      sequence >= first && sequence < end ? entries[Int(sequence - first)] : nil
    }
  }

  private let pool: EntryPool
  private(set) var feeds: [NodeID: StoredFeed] = [:]
  private var proofs: [NodeID: [UInt64: FraudProof]] = [:]
  /// The node's bids whose pieces may lie apart.
  private(set) var apart: Set<OrderID> = []
  /// The bulletins by name. Nothing depends on when they are durable, so they are written at once.
  var bulletins: [Bulletin.Name: [UInt8]] = [:]
  /// All that is kept besides the live feeds.
  public private(set) var history = VirtualHistory()
  /// Writes in the commit in progress.
  private var committing: [Write] = []
  /// Writes waiting for the next commit.
  private var waiting: [Write] = []
  /// Whether those are to be written as soon as possible, and whether a timer will say so.
  private var isDue: Bool = false
  private var isHolding: Bool = false

  init(pool: EntryPool) { self.pool = pool }

  /// Whether all writes are committed.
  public var isIdle: Bool { committing.isEmpty && waiting.isEmpty }

  mutating func keep(_ entry: SignedEntry) { waiting.append(.entry(pool.number(of: entry))) }

  /// Puts other nodes' entries and bulletins on the disk of a node that is down.
  public mutating func fill(with entries: [SignedEntry], bulletins more: [Bulletin], own: NodeID) {
    for entry in entries { keep(entry) }
    _ = commitAll(own: own)
    for bulletin in more { bulletins[bulletin.name] = bulletin.bytes }
  }

  mutating func keep(_ proof: FraudProof) { waiting.append(.proof(proof)) }

  mutating func keep(_ change: HistoryChange) { waiting.append(.history(change)) }

  /// Deletes the entries of a feed before `first`.
  mutating func prune(_ author: NodeID, below first: UInt64) { waiting.append(.prune(author, below: first)) }

  /// Notes whether the pieces of a bid may lie apart, together with the next entry.
  mutating func keep(_ bid: OrderID, isApart: Bool) { waiting.append(.lieApart(bid, isApart)) }

  /// Returns whether the waiting writes need a timer that ends their hold.
  mutating func beginHold() -> Bool { !exchange(&isHolding, with: true) }

  mutating func endHold() {
    isDue = !waiting.isEmpty
    isHolding = false
  }

  /// Starts a commit of all waiting writes; returns false when a commit is running or nothing is due.
  mutating func beginCommit() -> Bool {
    guard isDue, committing.isEmpty, !waiting.isEmpty else { return false }
    isDue = false
    swap(&committing, &waiting)
    return true
  }

  /// Finishes the commit in progress; returns the sequences of the entries of `own` in it.
  mutating func endCommit(own: NodeID) -> [UInt64] {
    let written = committing
    committing.removeAll(keepingCapacity: true)
    return apply(written[...], own: own)
  }

  /// Commits everything at once.
  mutating func commitAll(own: NodeID) -> [UInt64] {
    let written = committing + waiting
    committing = []
    waiting = []
    return apply(written[...], own: own)
  }

  /// Applies a crash: waiting writes are lost, and the first `surviving` writes of the commit in progress are on the
  /// disk.
  mutating func crash(surviving: Int, own: NodeID) {
    var written = committing.prefix(surviving)
    // What is noted of a bid is on the disk with its entry or not at all.
    while case .lieApart? = written.last { written.removeLast() }
    _ = apply(written, own: own)
    committing = []
    waiting = []
    endHold()
  }

  /// Number of writes in the commit in progress.
  var committingCount: Int { committing.count }

  private mutating func apply(_ writes: ArraySlice<Write>, own: NodeID) -> [UInt64] {
    var sequences: [UInt64] = []
    for write in writes {
      switch write {
      case .entry(let number):
        let (author, sequence) = pool.position(of: number)
        feeds[author, default: StoredFeed(first: sequence)].put(number, at: sequence)
        if author == own { sequences.append(sequence) }
      case .proof(let proof): proofs[proof.author, default: [:]][proof.sequence] = proof
      case .prune(let author, let first): feeds[author]?.prune(below: first)
      case .history(let change): apply(change)
      case .lieApart(let bid, let isApart): if isApart { apart.insert(bid) } else { apart.remove(bid) }
      }
    }
    return sequences
  }

  private mutating func apply(_ change: HistoryChange) {
    switch change {
    case .archive(let summary):
      var feed = feeds.removeValue(forKey: summary.author)
      feed?.prune(below: summary.first)
      history.archive[summary.author] = VirtualHistory.Shelf(
        summary: summary, feed: feed, proofs: proofs.removeValue(forKey: summary.author))
      history.newKeys[summary.author] = nil
    case .discard(let author):
      feeds[author] = nil
      proofs[author] = nil
      history.newKeys[author] = nil
    case .newKey(let author, let since): history.newKeys[author] = since
    case .keepTrade(let price, let receipt): history.keep(price, receipt)
    case .dropTrade(let price):
      history.prices[price.id] = nil
      history.receipts[price.id] = nil
    case .pricesMissing(let since): history.pricesMissingSince = since
    case .unknownPeriods(let periods): history.unknownPeriods = periods
    }
  }

  /// Reads a committed feed, after taking it out of the archive if it is there.
  mutating func load(_ author: NodeID, now: Timestamp) -> LoadedFeed {
    var loaded = LoadedFeed(author: author)
    if let shelf = history.archive.removeValue(forKey: author) {
      feeds[author] = shelf.feed
      proofs[author] = shelf.proofs
      if shelf.summary.worth != .established { history.newKeys[author] = now }
      loaded.bulletins = shelf.summary.bulletins
    }
    loaded.entries = feeds[author]?.entries.map { pool[$0] } ?? []
    loaded.proofs = (proofs[author] ?? [:]).sorted { $0.key < $1.key }.map(\.value)
    loaded.isEstablished = history.newKeys[author] == nil
    return loaded
  }

  mutating func truncate(_ author: NodeID, from sequence: UInt64) { feeds[author]?.truncate(from: sequence) }

  /// Damages part of one feed, which is noticed when it is read at the next start.
  mutating func damage(_ choice: Int, except own: NodeID) {
    let authors = feeds.keys.filter { $0 != own }.sorted()
    guard !authors.isEmpty, let feed = feeds[authors[choice % authors.count]], !feed.entries.isEmpty else { return }
    truncate(authors[choice % authors.count], from: feed.first + UInt64(choice / 64 % feed.entries.count))
  }

  /// All entries by feed, each feed in order.
  public var sortedEntries: [SignedEntry] {
    feeds.keys.sorted().flatMap { author in (feeds[author]?.entries ?? []).map { pool[$0] } }
  }

  /// All proofs, ascending by author and sequence.
  public var sortedProofs: [FraudProof] {
    proofs.keys.sorted().flatMap { author in (proofs[author] ?? [:]).sorted { $0.key < $1.key }.map(\.value) }
  }

  /// The last committed entry of a feed.
  func lastEntry(of author: NodeID) -> SignedEntry? { feeds[author]?.entries.last.map { pool[$0] } }

  func committed(_ author: NodeID, at sequence: UInt64) -> SignedEntry? {
    feeds[author]?[sequence].map { pool[$0] }
  }

  /// The entry of an author at a sequence, committed or not.
  func entry(of author: NodeID, at sequence: UInt64) -> SignedEntry? {
    if let held = committed(author, at: sequence) { return held }
    for case .entry(let number) in committing + waiting where pool.position(of: number) == (author, sequence) {
      return pool[number]
    }
    return nil
  }
}

extension VirtualStore.StoredFeed {
  /// Appends an entry to its feed and ignores one that is already there. An entry after a gap is a checkpoint, which
  /// replaces everything before it.
  mutating func put(_ number: EntryNumber, at sequence: UInt64) {
    if entries.isEmpty || sequence > end {
      first = sequence
      entries = []
    }
    if sequence == end { entries.append(number) }
  }

  mutating func prune(below sequence: UInt64) {
    guard sequence > first else { return }
    entries.removeFirst(Int(min(end, sequence) - first))
    first = sequence
  }

  mutating func truncate(from sequence: UInt64) {
    guard sequence < end else { return }
    entries.removeLast(Int(end - max(first, sequence)))
  }
}

extension EntryPool {
  func position(of number: EntryNumber) -> (author: NodeID, sequence: UInt64) {
    let entry = self[number]
    return (entry.author, entry.sequence)
  }
}
