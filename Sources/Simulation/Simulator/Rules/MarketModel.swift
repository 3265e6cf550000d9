import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement

/// A simple model of orders and trades, computed from the published entries. It shares no code with the product except
/// the decoding of operations.
///
/// Only honest owners are judged, since hostile ones may sell what they do not have.
struct MarketModel {
  struct KnownOrder {
    let owner: NodeID
    var body: OrderBody
    /// GPUs taken by trades, by slot; for a bid, all in slot 0.
    var taken: [Int64: Int64] = [:]
  }

  struct KnownTrade {
    let terms: Terms
    var isProposed = false
    var isAccepted = false
    var isRejected = false
    var isReleased = false
    /// Whether the maker has settled or freed this leg.
    var isConcluded = false
  }

  /// A purchase published by an honest taker.
  struct KnownPurchase {
    enum State { case open, confirmed, void }
    let taker: NodeID
    let legs: [TradeID]
    let confirmBy: Timestamp
    var state = State.open
  }

  let genesis: Genesis
  var honest: Set<NodeID> = []
  private var orders: [OrderID: KnownOrder] = [:]
  var trades: [TradeID: KnownTrade] = [:]
  var purchases: [PurchaseID: KnownPurchase] = [:]
  /// Settled trades: accepted in a durable entry of an honest maker, copied by an honest taker, or confirmed as a leg
  /// by an honest taker.
  var settled: Set<TradeID> = []

  init(genesis: Genesis) { self.genesis = genesis }

  /// All orders, ascending by id.
  var sortedOrders: [(OrderID, KnownOrder)] { orders.sorted { $0.key < $1.key }.map { ($0.key, $0.value) } }

  typealias Finding = (rule: Violation.Rule, details: String)

  /// Whether a node is the maker or taker of a trade.
  func isParty(_ node: NodeID, of trade: TradeID) -> Bool {
    trades[trade].map { $0.terms.provider == node || $0.terms.buyer == node } ?? false
  }

  /// Applies a published entry and returns the violations in it.
  mutating func apply(_ entry: SignedEntry, _ operations: [Operation]) -> [Finding] {
    var findings = enter(entry.author, at: entry.time)
    for (index, operation) in operations.enumerated() {
      findings += apply(operation, of: entry, at: UInt32(index))
    }
    return findings
  }

  private mutating func apply(_ operation: Operation, of entry: SignedEntry, at index: UInt32) -> [Finding] {
    switch operation {
    case .place(let body):
      let id = Self.orderID(index, of: entry, network: genesis.networkID)
      orders[id] = KnownOrder(owner: entry.author, body: body)
    case .amend(let id, let body): if orders[id]?.owner == entry.author { orders[id]?.body = body }
    case .cancel: break
    case .propose(let signed): return propose(signed, by: entry.author)
    case .accept(let signed, _): return accept(signed, by: entry.author)
    case .reject(let id, _, _):
      if trades[id]?.terms.maker == entry.author { trades[id]?.isRejected = true }
    case .receipt(let acceptance):
      if honest.contains(entry.author) { settled.insert(acceptance.statement.trade) }
    case .release(let id, _): return release(id, by: entry.author)
    // A checkpoint only restates earlier entries.
    case .checkpoint: break
    case .rotate, .unknown: break
    case .purchase(let legs): return purchase(legs, by: entry.author, at: entry.time)
    case .confirm(let confirmation, _): return confirm(confirmation.statement, by: entry.author, at: entry.time)
    case .withdraw(let id, _): return withdraw(id, by: entry.author)
    case .settle(let id, _): return settle(id, by: entry.author)
    case .free(let id, _): return free(id, by: entry.author)
    }
    return []
  }

  mutating func note(_ signed: Signed<Terms>) -> TradeID {
    let id: TradeID = Blake2b.hash(signed.bytes)
    if trades[id] == nil { trades[id] = KnownTrade(terms: signed.statement) }
    return id
  }

  private mutating func propose(_ signed: Signed<Terms>, by author: NodeID) -> [Finding] {
    guard signed.statement.taker == author, honest.contains(author) else { return [] }
    let id = note(signed)
    guard trades[id]?.isProposed == false else { return [] }
    trades[id]?.isProposed = true
    return take(signed.statement, of: signed.statement.takerOrder, sign: 1)
  }

  private mutating func accept(_ signed: Signed<Terms>, by author: NodeID) -> [Finding] {
    guard signed.statement.maker == author else { return [] }
    let id = note(signed)
    guard honest.contains(author), let trade = trades[id], !trade.isAccepted, !trade.isRejected else { return [] }
    trades[id]?.isAccepted = true
    if signed.statement.leg == nil { settled.insert(id) }
    var findings = take(signed.statement, of: signed.statement.makerOrder, sign: 1)
    if trade.isReleased, signed.statement.leg == nil { findings.append(releasedAccepted(id)) }
    return findings
  }

  private mutating func release(_ id: TradeID, by author: NodeID) -> [Finding] {
    guard let trade = trades[id], trade.terms.taker == author, honest.contains(author), trade.isProposed,
      !trade.isReleased
    else { return [] }
    trades[id]?.isReleased = true
    var findings = take(trade.terms, of: trade.terms.takerOrder, sign: -1)
    if trade.isAccepted { findings.append(releasedAccepted(id)) }
    return findings
  }

  private func releasedAccepted(_ id: TradeID) -> Finding {
    (.releasedAccepted, "trade \(id.short(6)), which its honest maker accepted")
  }

  mutating func take(_ terms: Terms, of id: OrderID, sign: Int64) -> [Finding] {
    guard let order = orders[id], honest.contains(order.owner) else { return [] }
    var slots: Range<Int64> = 0..<1
    if order.body.side == .offer {
      slots = genesis.slot(containing: terms.start).index..<genesis.slot(containing: terms.end).index
    }
    var most: Int64 = 0
    for slot in slots {
      let taken = order.taken[slot, default: 0] + sign * Int64(terms.gpus)
      orders[id]?.taken[slot] = taken
      most = max(most, taken)
    }
    guard sign > 0, most > Int64(order.body.gpus) else { return [] }
    return [(.oversold, "\(order.body.side) \(id.short(6)): \(most) of \(order.body.gpus) GPUs taken")]
  }

  /// Id of the order that the operation at `index` of an entry places, computed as PROTOCOL.md says.
  static func orderID(_ index: UInt32, of entry: SignedEntry, network: NetworkID) -> OrderID {
    var bytes = Array("p2pnode/order/v1".utf8) + [0]
    network.append(to: &bytes)
    entry.author.append(to: &bytes)
    withUnsafeBytes(of: entry.sequence.bigEndian) { bytes += $0 }
    withUnsafeBytes(of: index.bigEndian) { bytes += $0 }
    return Blake2b.hash(bytes)
  }

  /// Trades between honest parties that are neither answered nor released, or rejected but not released, while the
  /// taker's order is valid at `now`.
  func undecided(at now: Timestamp, among present: Set<NodeID>) -> [TradeID] {
    trades.filter { id, trade in
      guard trade.terms.leg == nil, trade.isProposed, !trade.isAccepted, !trade.isReleased, !settled.contains(id),
        present.contains(trade.terms.maker), present.contains(trade.terms.taker),
        let order = orders[trade.terms.takerOrder]
      else { return false }
      return order.body.expiry > now
    }.map(\.key).sorted() + undecidedLegs(at: now, among: present)
  }
}
