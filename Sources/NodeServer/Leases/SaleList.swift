import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement

/// The sales of which this node is a party and whose leases are shown.
struct SaleList: Sendable {
  /// How long a lease is shown after its end, in milliseconds.
  static let memoryMilliseconds: Int64 = 7 * 86_400_000
  /// Of more leases than this, those are forgotten that are over the longest.
  static let maximum = 2000

  private var sales: [TradeID: Sale] = [:]

  /// All of them, in the order of their ends.
  var all: [Sale] { sales.values.sorted { ($0.terms.end, $0.trade) < ($1.terms.end, $1.trade) } }

  /// Those whose window is not over, in any order.
  func open(at now: Timestamp) -> [Sale] { sales.values.filter { now < $0.terms.end } }

  /// Those with another node, in the order of their ends.
  func with(_ node: NodeID) -> [Sale] {
    sales.values.filter { $0.terms.provider == node || $0.terms.buyer == node }.sorted { $0.terms.end < $1.terms.end }
  }

  /// The sale with this id.
  subscript(trade: TradeID) -> Sale? { sales[trade] }

  /// Adds a sale.
  ///
  /// - Returns: whether it is new, and is shown at this time.
  mutating func add(_ sale: Sale, now: Timestamp) -> Bool {
    guard sales[sale.trade] == nil, now < sale.terms.end + Self.memoryMilliseconds else { return false }
    sales[sale.trade] = sale
    if sales.count > Self.maximum {
      // Half of them go at a time, so that adding stays cheap.
      for old in all.filter({ $0.terms.end <= now }).prefix(Self.maximum / 2) { sales[old.trade] = nil }
    }
    return true
  }
}

/// The trades that an entry may have settled, until it is known.
struct SettlingTrades {
  private var candidates: [TradeID] = []

  /// Notes the trades that the operations of an entry can settle.
  mutating func note(_ operations: [Operation]) {
    for operation in operations {
      switch operation {
      case .accept(_, let acceptance), .receipt(let acceptance): candidates.append(acceptance.statement.trade)
      case .confirm(_, let acceptances): candidates += acceptances.map(\.statement.trade)
      case .settle(let trade, _): candidates.append(trade)
      case .place, .cancel, .amend, .propose, .reject, .release, .purchase, .withdraw, .free, .rotate, .checkpoint:
        break
      }
    }
  }

  /// The sales of this node among them that can be relied on. Those whose own entry is not on disk yet stay.
  mutating func take(from core: NodeCore) -> [Sale] {
    guard !candidates.isEmpty else { return [] }
    var found: [Sale] = []
    var waiting: [TradeID] = []
    for id in candidates {
      guard let trade = core.ledger[id], core.isParty(to: trade), trade.state == .settled else { continue }
      if core.isPublished(trade) { found.append(core.sale(trade)) } else { waiting.append(id) }
    }
    candidates = waiting
    return found
  }
}

extension NodeCore {
  /// Whether this node is the provider or the buyer.
  func isParty(to trade: Trade) -> Bool { trade.terms.provider == own || trade.terms.buyer == own }

  /// A settled trade as its lease needs it.
  func sale(_ trade: Trade) -> Sale {
    let terms = trade.terms
    var memory = UInt32(clamping: genesis.gpuClasses.first { $0.id == terms.gpuClass }?.vramMiB ?? 0)
    if case .offer(let offer)? = book.state(of: terms.offer)?.order.body, offer.attributes.numbers[.vram] > 0 {
      memory = offer.attributes.numbers[.vram]
    }
    return Sale(terms, memoryMiB: memory)
  }

  /// The sales of this node whose leases may still matter. O(trades).
  func ownSales(now: Timestamp) -> [Sale] {
    ledger.latest(.max, before: nil) {
      $0.state == .settled && isParty(to: $0) && isPublished($0) && now < $0.terms.end + SaleList.memoryMilliseconds
    }.map(sale)
  }
}
