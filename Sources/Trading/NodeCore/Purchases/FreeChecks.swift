import Gossip
import HeapModule
import Market
import NodeCrypto
import Settlement

/// Legs that their makers freed. The takers' feeds will show whether the makers were right to.
///
/// Anybody can write such frees, even for purchases that nobody has proposed. So they are looked at only when the
/// taker's feed has grown, forgotten when the lease is over, and limited for each maker.
struct FreeChecks: Sendable {
  /// The most legs that are kept for one maker. Others are not checked.
  static let maximumPerMaker = 256

  private var parties: [TradeID: (taker: NodeID, maker: NodeID)] = [:]
  private var byTaker: [NodeID: Set<TradeID>] = [:]
  private var countByMaker: [NodeID: Int] = [:]
  private var ends = Heap<Ending<TradeID>>()
  /// Takers whose feeds have grown since their legs were looked at.
  private var due: Set<NodeID> = []

  var count: Int { parties.count }

  /// The legs, ascending.
  var legs: [TradeID] { parties.keys.sorted() }

  /// Notes a leg that its maker freed.
  mutating func insert(_ leg: TradeID, _ terms: Terms) {
    guard parties[leg] == nil, countByMaker[terms.maker, default: 0] < Self.maximumPerMaker else { return }
    parties[leg] = (terms.taker, terms.maker)
    byTaker[terms.taker, default: []].insert(leg)
    countByMaker[terms.maker, default: 0] += 1
    ends.insert(Ending(until: terms.end, name: leg))
    due.insert(terms.taker)
  }

  mutating func remove(_ leg: TradeID) {
    guard let (taker, maker) = parties.removeValue(forKey: leg) else { return }
    byTaker[taker]?.remove(leg)
    if byTaker[taker]?.isEmpty == true { byTaker[taker] = nil }
    let count = countByMaker[maker, default: 1]
    countByMaker[maker] = count == 1 ? nil : count - 1
  }

  /// Notes that the feed of `taker` has grown.
  mutating func grew(_ taker: NodeID) {
    if byTaker[taker] != nil { due.insert(taker) }
  }

  /// Takes out the legs to look at now, ascending, and forgets those whose leases are over.
  mutating func takeDue(now: Timestamp) -> [TradeID] {
    while let next = ends.min, next.until <= now {
      remove(next.name)
      ends.removeMin()
    }
    guard !due.isEmpty else { return [] }
    defer { due = [] }
    return due.flatMap { byTaker[$0] ?? [] }.sorted()
  }

  /// Notes a leg if another maker has freed it, and the taker's feed does not bear that out yet.
  mutating func review(_ leg: Trade, own: NodeID) {
    guard let named = leg.freedBy, leg.voidedAt ?? .max > named.sequence, leg.terms.maker != own else { return }
    insert(leg.id, leg.terms)
  }

  /// Checks whether makers were right to free legs. A maker names an entry of the taker's with which the purchase had
  /// ended. If it had not, the maker has lied, and its orders are not taken any more.
  ///
  /// To be called only when all entries are applied, because a feed's head can be ahead of that.
  mutating func takeDishonestMakers(in tradeTable: TradeTable, feeds: Feeds, now: Timestamp) -> [NodeID] {
    var liars: [NodeID] = []
    for id in takeDue(now: now) {
      guard let leg = tradeTable[id], let named = leg.freedBy else {
        remove(id)
        continue
      }
      guard let feed = feeds.feed(of: leg.terms.taker), feed.head.sequence >= named.sequence else { continue }
      remove(id)
      // If the taker's entry there is another one, one of the two has forked, and this does not tell which. Nothing can
      // be told either if the purchase, or that entry, is not held.
      guard leg.isProposed, feed.id(at: named.sequence) == named.entry else { continue }
      if leg.voidedAt ?? .max > named.sequence { liars.append(leg.terms.maker) }
    }
    return liars
  }
}
