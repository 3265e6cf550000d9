import Market
import NodeCrypto
import OrderBook
import Settlement

/// Keeps the credit limits current between two updates from the ledger.
///
/// The ledger learns of a sale once it is settled and on disk. Until then only this node's core knows of it, so the
/// core deducts the sale when it commits to it, and returns it if the trade fails.
struct CreditGate: Sendable {
  /// What the ledger last allowed, less the sales since then.
  private(set) var limits: CreditLimits = CreditLimits()
  /// The only nodes that it sells to; nil while it has room for more renters.
  private var admittedRenters: Set<NodeID>?

  /// The credit limits, with nothing allowed to a renter for which there is no room.
  var salesLimits: CreditLimits {
    guard let admittedRenters else { return limits }
    var admitted = limits
    admitted.buyers = Dictionary(uniqueKeysWithValues: admittedRenters.map { ($0, limits.allowance(of: $0)) })
    admitted.otherBuyers = .none
    return admitted
  }

  /// The allowances as the book's search needs them; nil when no buyer is limited.
  func buyerAllowances(slotSeconds: Int64) -> BuyerAllowances? {
    let limits = salesLimits
    guard !limits.buyers.isEmpty || limits.otherBuyers != .any else { return nil }
    return BuyerAllowances(listed: limits.buyers, others: limits.otherBuyers, slotSeconds: slotSeconds)
  }

  mutating func sellOnly(to renters: Set<NodeID>?) { admittedRenters = renters }

  /// Replaces the limits, less the sales that this node has committed to and that the ledger does not know yet.
  ///
  /// - Parameter unpublished: our trades that have settled in an entry that is not on disk yet.
  mutating func replaceLimits(with new: CreditLimits, in exchange: Exchange, unpublished: [Trade]) {
    limits = new
    guard let state = exchange.authors[exchange.own]?.state else { return }
    let committed = Set(state.proposals.keys).union(state.holds.keys)
    let undecided = committed.compactMap { exchange.tradeTable[$0] }.filter { $0.state != .settled }
    for sale in (undecided + unpublished).map(\.terms) where sale.provider == exchange.own {
      limits.adjust(for: sale.buyer, byMicros: -sale.total.micros)
    }
  }

  /// Deducts a sale that one of our operations commits to, or returns one that it gives up.
  ///
  /// - Returns: whether a buyer may buy more now.
  mutating func note(_ operation: Operation, of own: NodeID, in tradeTable: TradeTable) -> Bool {
    switch operation {
    case .propose(let signed), .accept(let signed, _):
      let terms = signed.statement
      if terms.provider == own, !terms.isCutout { limits.adjust(for: terms.buyer, byMicros: -terms.total.micros) }
      return false
    case .release(let id, _), .free(let id, _):
      guard let terms = tradeTable[id]?.terms, terms.provider == own else { return false }
      return limits.adjust(for: terms.buyer, byMicros: terms.total.micros)
    default: return false
    }
  }
}
