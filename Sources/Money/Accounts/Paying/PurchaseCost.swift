import Leases
import Market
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
    guard let charge = journal.charges[trade], charge.isBilled, accounts.doubt(about: terms.provider) == nil else {
      return PurchaseCost(micros: terms.total.micros, isFinal: isForgotten)
    }
    let billed = journal.bill(for: charge)
    guard let lease = leases.lease(trade) else {
      if charge.isByHand, charge.record.agreedEnd != nil { return PurchaseCost(micros: billed, isFinal: true) }
      return PurchaseCost(micros: isForgotten ? billed : terms.total.micros, isFinal: isForgotten)
    }
    guard let ceiling = lease.costCeilingMicros(now: now) else { return PurchaseCost(micros: billed, isFinal: true) }
    // A budget shows the same figure as the rental, but keeps following it for as long as a reading can still come.
    let isBilled = hasLastBill(lease, now: now) && !lease.awaitsEndStatements(now: now)
    return PurchaseCost(micros: isBilled ? billed : max(billed, ceiling), isFinal: false)
  }

  /// What a rented lease costs if it goes no further: the cost of ending it now, and in the end its bill.
  public func cost(of lease: LeaseView, now: Timestamp) -> PurchaseCost {
    let terms = lease.sale.terms
    let journal = accounts.journal(of: terms.provider)
    guard lease.state(now: now).isOver else {
      let withheldMicros = journal.withheldMicros[lease.sale.trade] ?? 0
      return PurchaseCost(micros: lease.micros(ifEndedAt: now) + withheldMicros, isFinal: false)
    }
    guard hasLastBill(lease, now: now), let charge = journal.charges[lease.sale.trade] else {
      return cost(ofPurchase: terms, now: now)
    }
    return PurchaseCost(micros: journal.bill(for: charge), isFinal: true)
  }

  private func hasLastBill(_ lease: LeaseView, now: Timestamp) -> Bool {
    lease.isFinished(rules, now: now) && !lease.lacksLastReading(now: now)
  }
}
