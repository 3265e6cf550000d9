import DequeModule
import Gossip
import NodeCrypto
import Settlement

/// Finds frauds by comparing feeds: an author takes more of its order than there is, or signs a statement for others
/// that its own feed does not contain. Such a statement is kept until the entry that it names arrives.
struct FraudWatch: Sendable {
  /// A statement that one entry of a feed must contain.
  struct Awaited: Sendable {
    let kind: FraudKind
    let statement: SignedBytes
  }

  /// The most statements that are kept of one author. If there are more, those for the earliest entries are kept.
  static let maximumPerAuthor = 64
  /// The most authors without a known feed of whom statements are kept, since a liar can invent any number of names. If
  /// there are more, the oldest is forgotten.
  static let maximumStrangers = 4096

  /// By author, then by the sequence of the entry. For look-up only.
  private var awaited: [NodeID: [UInt64: [Awaited]]] = [:]
  /// The authors without a known feed, oldest first; may contain some whose feed has come since.
  private var strangers = Deque<NodeID>()
  /// The authors that are still without a known feed. For look-up only.
  private var strange: Set<NodeID> = []
  /// Suspected frauds, for which entries have to be collected.
  private var cases: [FraudCase] = []
  /// Proofs that are complete. All their signatures have been checked.
  private var proofs: [FraudProof] = []

  /// Waits for the entry at `sequence` of `author`, which must contain the statement.
  ///
  /// - Parameter isStranger: whether no entry of the author is held.
  mutating func await(_ statement: Awaited, of author: NodeID, at sequence: UInt64, isStranger: Bool) {
    if isStranger, strange.insert(author).inserted {
      strangers.append(author)
      // An author may be in the queue twice, if its feed was known and pruned in between. It is removed with the first
      // of the two.
      while strange.count > Self.maximumStrangers || strangers.count > 2 * Self.maximumStrangers,
        let first = strangers.popFirst()
      {
        if strange.remove(first) != nil { awaited[first] = nil }
      }
    }
    var places = awaited[author] ?? [:]
    guard places[sequence]?.contains(where: { $0.statement.bytes == statement.statement.bytes }) != true else { return }
    places[sequence, default: []].append(statement)
    if places.values.reduce(0, { $0 + $1.count }) > Self.maximumPerAuthor, let last = places.keys.max() {
      places[last]?.removeLast()
      if places[last]?.isEmpty == true { places[last] = nil }
    }
    awaited[author] = places
  }

  /// Takes out the statements that the entry at `sequence` must contain, and forgets those for earlier entries.
  mutating func take(_ author: NodeID, at sequence: UInt64) -> [Awaited] {
    strange.remove(author)
    guard let places = awaited[author] else { return [] }
    let left = places.filter { $0.key > sequence }
    awaited[author] = left.isEmpty ? nil : left
    return places[sequence] ?? []
  }

  /// The number of authors without a known feed of whom statements are kept.
  var strangerCount: Int { strange.count }

  // MARK: Comparing feeds

  /// Looks for frauds in an entry that has just been applied.
  mutating func watch(
    _ entry: SignedEntry, _ operations: [Operation], _ changes: ArraySlice<Change>, in exchange: Exchange, feeds: Feeds
  ) {
    for awaited in take(entry.author, at: entry.sequence)
    where !OperationCodec.has(awaited.statement.bytes, operations) {
      guard let proof = FraudProof(awaited.kind, entries: [entry], statement: awaited.statement) else { continue }
      proofs.append(proof)
    }
    for operation in operations { watch(operation, in: exchange, feeds: feeds) }
    for case .overfilled(let order) in changes where entry.author != exchange.own {
      guard let placed = exchange.authors[entry.author]?.state.orders.live[order]?.position.sequence,
        let feed = feeds.feed(of: entry.author)
      else { continue }
      let first = max(placed, feed.base + 1)
      cases.append(.overfill(author: entry.author, from: first, through: entry.sequence))
    }
    for case .understated(let first, let accepts) in changes where entry.author != exchange.own {
      cases.append(
        .falseCheckpoint(author: entry.author, from: first, through: entry.sequence, accepts: accepts))
    }
  }

  private mutating func watch(_ operation: Operation, in exchange: Exchange, feeds: Feeds) {
    switch operation {
    case .receipt(let decision): watch(decision, in: exchange, feeds: feeds)
    case .confirm(_, let acceptances):
      for decision in acceptances { watch(decision, in: exchange, feeds: feeds) }
    case .settle(_, let confirmation): watch(confirmation, in: exchange, feeds: feeds)
    default: break
    }
  }

  private mutating func watch(_ decision: Signed<Acceptance>, in exchange: Exchange, feeds: Feeds) {
    let (acceptance, maker, statement) = (decision.statement, decision.signer, decision.raw)
    switch knowledge(of: maker, at: acceptance.sequence, own: exchange.own, feeds: feeds) {
    case .never: break
    case .later:
      self.await(
        .init(kind: .phantomAccept, statement: statement), of: maker, at: acceptance.sequence,
        isStranger: feeds.feed(of: maker) == nil)
    case .held(let previous):
      if exchange.tradeTable[acceptance.trade]?.acceptedAt == acceptance.sequence,
        previous.map({ $0 == acceptance.previous }) ?? true
      {
        return
      }
      cases.append(.phantom(.phantomAccept, author: maker, sequence: acceptance.sequence, statement))
    }
  }

  private mutating func watch(_ signed: Signed<Confirmation>, in exchange: Exchange, feeds: Feeds) {
    let (confirmation, taker, statement) = (signed.statement, signed.signer, signed.raw)
    switch knowledge(of: taker, at: confirmation.sequence, own: exchange.own, feeds: feeds) {
    case .never: break
    case .later:
      self.await(
        .init(kind: .phantomConfirm, statement: statement), of: taker, at: confirmation.sequence,
        isStranger: feeds.feed(of: taker) == nil)
    case .held:
      let held = exchange.authors[taker]?.state.confirmed[confirmation.purchase]?.confirmation
      guard held != Blake2b.hash(statement.bytes) else { return }
      cases.append(.phantom(.phantomConfirm, author: taker, sequence: confirmation.sequence, statement))
    }
  }

  /// What this node can know of an entry of another author.
  private enum Knowledge {
    /// Nothing, now or later: the entry is pruned or void, or the author is this node.
    case never
    /// The entry has not arrived yet.
    case later
    /// The entry is held. It follows this one, if that is held too.
    case held(after: EntryID?)
  }

  private func knowledge(of author: NodeID, at sequence: UInt64, own: NodeID, feeds: Feeds) -> Knowledge {
    guard author != own else { return .never }
    guard let feed = feeds.feed(of: author) else { return .later }
    if feed.isFrozen(at: sequence) { return .never }
    guard feed.head.sequence >= sequence else { return .later }
    return sequence > feed.base ? .held(after: feed.id(at: sequence - 1)) : .never
  }

  /// The suspected frauds, for which entries have to be collected, and the complete proofs since the last call.
  mutating func takeFindings() -> (cases: [FraudCase], proofs: [FraudProof]) {
    (exchange(&cases, with: []), exchange(&proofs, with: []))
  }
}
