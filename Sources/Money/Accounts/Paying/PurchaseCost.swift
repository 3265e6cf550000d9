import Leases
import Market
import NodeCrypto
import Settlement

/// What a trade that this node has bought counts against a budget.
public struct PurchaseCost: Hashable, Sendable {
  /// The most that it can still come to, in micro-units.
  public let micros: Int64
  /// Whether that is its final bill.
  public let isFinal: Bool
}

extension LedgerCore {
  /// The cost of a purchase: its total until its lease is over, and in the end what was billed.
  public func cost(ofPurchase terms: Terms, now: Timestamp) -> PurchaseCost {
    let trade = Sale(terms, memoryMiB: 0).trade
    let isForgotten = now >= terms.end + rules.memoryMilliseconds
    let journal = accounts.journal(of: terms.provider)
    guard let charge = journal.charges[trade], charge.isLease, accounts.doubt(about: terms.provider) == nil else {
      return PurchaseCost(micros: terms.total.micros, isFinal: isForgotten)
    }
    let billed = journal.cost(of: charge) + journal.claim(for: charge)
    guard let lease = leases.lease(trade) else {
      return PurchaseCost(micros: isForgotten ? billed : terms.total.micros, isFinal: isForgotten)
    }
    guard let ceiling = lease.costCeilingMicros(now: now) else { return PurchaseCost(micros: billed, isFinal: true) }
    return PurchaseCost(micros: max(billed, ceiling), isFinal: false)
  }

  /// What a rented lease costs if it goes no further: the cost of ending it now, and in the end its bill.
  public func cost(of lease: LeaseView, now: Timestamp) -> PurchaseCost {
    let terms = lease.sale.terms
    let journal = accounts.journal(of: terms.provider)
    guard lease.state(now: now).isOver else {
      let withheldMicros = journal.withheldMicros[lease.sale.trade] ?? 0
      return PurchaseCost(micros: lease.micros(ifEndedAt: now) + withheldMicros, isFinal: false)
    }
    guard lease.isFinished(rules, now: now), !lease.lacksLastReading(now: now),
      let charge = journal.charges[lease.sale.trade]
    else {
      return cost(ofPurchase: terms, now: now)
    }
    return PurchaseCost(micros: journal.cost(of: charge) + journal.claim(for: charge), isFinal: true)
  }
}
