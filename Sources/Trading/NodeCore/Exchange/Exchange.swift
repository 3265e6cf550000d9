import Gossip
import HeapModule
import Market
import NodeCrypto
import OrderBook
import Settlement

/// What the feeds add up to: the book, the trades and the records.
///
/// A pure function of the set of entries; nothing here decides anything for this node. Operations of one feed are
/// applied in its order; those of different feeds commute, so feeds may arrive in any order. An order and what is taken
/// of it follow from its owner's feed (``AuthorState``), a record is a sum over feeds, a trade's state a union of facts
/// (``TradeTable``), and time a maximum.
struct Exchange: Sendable {
  let genesis: Genesis
  /// This node. Its own orders are kept after they have left the book.
  let own: NodeID
  var book: OrderBook
  var lapsed = LapsedOrders()
  var tradeTable = TradeTable()
  /// When to see whether a trade can be forgotten.
  var tradeReviews = Heap<Ending<TradeID>>()
  /// The authors whose feeds are in memory but have left the live market. Their complaints do not count.
  var dormant: Set<NodeID> = []
  /// The bids in the book that demand something of a provider's record. A change of a record may open offers to them.
  var recordBids: Set<OrderID> = []
  /// Each node's public record, which includes those of the keys from which it took over. For look-up only.
  var records: [NodeID: PublicRecord] = [:]
  /// The records of single keys. For look-up only.
  var ownRecords: [NodeID: PublicRecord] = [:]
  /// The keys from which others took over.
  var predecessors = Predecessors()
  /// The keys to which closed feeds were handed over, and when. For look-up only.
  var successors: [NodeID: (key: NodeID, time: Timestamp)] = [:]
  /// When each new key took over from its predecessor. For look-up only.
  var handoverTimes: [NodeID: Timestamp] = [:]
  var authors = AuthorStates()
  /// Every order that this node has placed, as it last was.
  var ownOrders: [OrderID: OwnOrder] = [:]
  var ownOrderPlaces: SortedIndex<OrderPlace> = SortedIndex()
  var ownCutouts = Cutouts()
  /// Authors whose feeds are frozen by a proof of fraud; for look-up only.
  var frozen: Set<NodeID> = []
  /// Authors who have written something that this version has to understand and does not.
  var laterAuthors: Set<NodeID> = []
  /// What has changed; nil while nobody wants to know.
  var log: ChangeLog?
  /// Whether this is made of a part of one feed, to check a proof. Limits that depend on earlier entries are not
  /// checked then.
  var isExcerpt = false

  /// An empty book and no trades.
  ///
  /// - Parameter seed: the key of the book's hash table.
  init(genesis: Genesis, own: NodeID, seed: UInt64) {
    self.genesis = genesis
    self.own = own
    book = OrderBook(
      classVRAMMiB: genesis.classVRAMMiB, own: own,
      slotsPerHour: .hour / genesis.slotMilliseconds, seed: seed)
  }

  /// Applies the time and the operations of an entry.
  mutating func apply(_ entry: SignedEntry, operations: [Operation], into changes: inout [Change]) {
    enter(entry.author, at: entry.time, sequence: entry.sequence, into: &changes)
    for (index, operation) in operations.enumerated() {
      let position = OperationPosition(
        author: entry.author, time: entry.time, sequence: entry.sequence, index: UInt32(index))
      apply(operation, at: position, into: &changes)
    }
  }

  /// Applies one operation; appends what it changed to `changes`.
  mutating func apply(_ operation: Operation, at position: OperationPosition, into changes: inout [Change]) {
    let count = changes.count
    enter(position.author, at: position.time, sequence: position.sequence, into: &changes)
    if operation.needsLaterVersion { laterAuthors.insert(position.author) }
    switch operation {
    case .place(let body): self.place(body, at: position, into: &changes)
    case .cancel(let id): cancel(id, at: position, into: &changes)
    case .amend(let id, let body): amend(id, to: body, at: position, into: &changes)
    case .propose(let signed): propose(signed, at: position, into: &changes)
    case .accept(let signed, let decision): accept(signed, decision, at: position, into: &changes)
    case .reject(let id, let reason, _): reject(id, reason, at: position, into: &changes)
    case .receipt(let decision): receipt(decision, at: position, into: &changes)
    case .release(let id, let isClosure): release(id, isClosure: isClosure, at: position, into: &changes)
    case .purchase(let legs): purchase(legs, at: position, into: &changes)
    case .confirm(let confirmation, let acceptances): confirm(confirmation, acceptances, at: position, into: &changes)
    case .withdraw(let id, let silent): withdraw(id, silent: silent, at: position, into: &changes)
    case .settle(let id, let confirmation): settle(id, confirmation, at: position, into: &changes)
    case .free(let id, let reference): free(id, by: reference, at: position, into: &changes)
    case .checkpoint(let part): restate(part, at: position, into: &changes)
    case .rotate(let signed): rotate(to: signed.signer, at: position, into: &changes)
    case .unknown(let field): if field.isRequired { loseSight(of: position.author, into: &changes) }
    }
    if position.author == own { noteOwn(operation, at: position, hasEffect: changes.count > count) }
  }

  /// Applies the time of an entry, whatever is in it: orders expire, and an open purchase ends if its last moment has
  /// passed. Repeating it for the same entry has no effect.
  mutating func enter(_ author: NodeID, at time: Timestamp, sequence: UInt64, into changes: inout [Change]) {
    if !dormant.isEmpty { revive(author, into: &changes) }
    if authors.change(author, { $0.expire(at: time) }) { void(author, at: sequence, into: &changes) }
    if sequence == 1, authors[author]?.state.counts.since == nil {
      authors.change(author) { $0.counts.since = time }
      count(author, into: &changes)
    }
  }

  /// Moves the book's time forward. Returns the orders that have expired and left the book.
  mutating func advance(to time: Timestamp) -> [OrderID] {
    var orders: [Order] = []
    let expired = book.advance(to: time) { orders.append($0) }
    for order in orders { lapsed.keep(order, among: authors) }
    if log != nil { for id in expired { log?.note(order: id) } }
    recordBids.subtract(expired)
    return expired
  }

  /// Moves the book's time back, because the entry that had set it is void. What has expired since returns to the book.
  mutating func rewind(to time: Timestamp) {
    guard time < book.time else { return }
    book.rewind(to: time)
    for order in lapsed.take(expiringAfter: time, among: authors) where book.order(order.id) == nil {
      _ = insert(order)
    }
  }
}
