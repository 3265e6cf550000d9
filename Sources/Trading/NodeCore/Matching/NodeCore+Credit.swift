import Market
import NodeCrypto
import OrderBook
import Settlement

/// Keeping the credit limits current between two updates from the ledger.
///
/// The ledger learns of a sale once it is settled and on disk. Until then only this node's core knows of it, so the
/// core deducts the sale when it commits to it, and returns it if the trade fails.
extension NodeCore {
  /// The credit limits, with nothing allowed to a renter for which there is no room.
  var salesLimits: CreditLimits {
    guard let admittedRenters else { return creditLimits }
    var limits = creditLimits
    limits.buyers = Dictionary(uniqueKeysWithValues: admittedRenters.map { ($0, creditLimits.allowance(of: $0)) })
    limits.otherBuyers = .none
    return limits
  }

  mutating func sellOnly(to renters: Set<NodeID>?) {
    admittedRenters = renters
    matchOffersAgain()
  }

  /// Replaces the limits, and matches again the orders that they affect.
  mutating func apply(_ limits: CreditLimits) {
    let previous = creditLimits
    creditLimits = limits
    for sale in salesUnknownToLedger {
      creditLimits.adjust(for: sale.buyer, byMicros: -sale.total.micros)
    }
    if !previous.providers.isSubset(of: limits.providers) {
      matchAgain()
    } else if creditLimits != previous {
      matchOffersAgain()
    }
  }

  /// Deducts a sale that an own operation commits to, or returns one that it gives up.
  mutating func adjustCredit(for operation: Operation) {
    switch operation {
    case .propose(let signed), .accept(let signed, _):
      let terms = signed.statement
      guard terms.provider == own, !terms.isCutout else { return }
      creditLimits.adjust(for: terms.buyer, byMicros: -terms.total.micros)
    case .release(let id, _), .free(let id, _):
      guard let terms = exchange.ledger[id]?.terms, terms.provider == own else { return }
      if creditLimits.adjust(for: terms.buyer, byMicros: terms.total.micros) { matchOffersAgain() }
    default: break
    }
  }

  /// The allowances as the book's search needs them; nil when no buyer is limited.
  var buyerAllowances: BuyerAllowances? {
    let limits = salesLimits
    guard !limits.buyers.isEmpty || limits.otherBuyers != .any else { return nil }
    return BuyerAllowances(
      listed: limits.buyers, others: limits.otherBuyers, slotSeconds: genesis.slotMilliseconds / 1000)
  }

  /// The sales that this node has committed to and that are undecided or not on disk yet, in any order.
  private var salesUnknownToLedger: [Terms] {
    guard let state = exchange.authors[own]?.state else { return [] }
    let committed = Set(state.proposals.keys).union(state.holds.keys)
    let undecided = committed.compactMap { exchange.ledger[$0] }.filter { $0.state != .settled }
    let beingWritten = Set(outbox.inFlight?.trades ?? []).compactMap { exchange.ledger[$0] }
    let unpublished = beingWritten.filter { $0.state == .settled && !isPublished($0) }
    return (undecided + unpublished).map(\.terms).filter { $0.provider == own }
  }

  mutating func matchOffersAgain() {
    for offer in exchange.book.ownOffers() { duties.matching.match(offer.id) }
  }
}
