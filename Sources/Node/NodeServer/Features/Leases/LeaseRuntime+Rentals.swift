import Accounts
import Coordination
import Leases
import Market
import NodeAPI
import NodeCrypto
import Purchasing
import Settlement

/// The node's rentals, as the API shows them.
extension LeaseRuntime {
  func rental(of sale: Sale) -> Rental { ledger.core.rental(of: sale, now: clock.now) }

  func rentalDocument(of sale: Sale) -> RentalDocument {
    let now = clock.now
    let rental = ledger.core.rental(of: sale, now: now)
    var document = RentalDocument(rental, host: host(of: rental.first.trade), in: ledger.core, now: now) {
      tokens.marked(self.document($0, now: now).markedIfEndingSoon(atMs: now))
    }
    document.token = tokens.name(ofBid: rental.first.sale.terms.bid)
    return document
  }

  /// One document for each rental that these leases belong to.
  func rentalDocuments(of leases: some Sequence<Sale>) -> [RentalDocument] {
    leases.map { ledger.core.sales(inRentalOf: $0)[0] }.distinct(by: \.trade).map(rentalDocument)
  }

  /// The leases that ending or changing a rental under a lease's name affects.
  func openLeases(from trade: TradeID) -> [LeaseView] {
    guard let sale = sales[trade] else { return [] }
    return rentalDocument(of: sale).openLeases(named: trade.hex).compactMap(core.lease)
  }

  func endingPlan(from trade: TradeID, countsEarlierLeases: Bool) async throws(LeaseRefusal) -> EndingPlan {
    guard let sale = sales[trade] else { throw .unknown(trade) }
    let now = clock.now
    if ledger.core.isByHand(sale), !ledger.core.canCancelByHand(sale, now: now) { throw refusalToChange(byHand: sale) }
    let lease = document(sale, now: now)
    let extensions = openLeases(from: trade).filter { $0.sale.trade != trade }.map { document($0.sale, now: now) }
    var plan = EndingPlan(for: lease, extensions: extensions, nowMs: now)
    let rental = ledger.core.rental(of: sale, now: now)
    if countsEarlierLeases, lease.role == .renter, rental.current.trade == trade, rental.parts.count > 1 {
      plan.addTotal(micros: rental.bill.costMicros, currency: lease.currency)
    }
    let owesRest = ([lease] + extensions).contains { $0.owesRest == true }
    if owesRest, ledger.core.accounts.document(of: sale.terms.provider).lackingCoverMicros > 0 {
      plan.warnings.append(
        "Your credit does not cover all that you have booked there, so the provider may pause your other leases until you pay."
      )
    }
    return plan
  }

  /// The name of a lease for ssh: as many digits of its id as tell it from the others, and four at least.
  func host(of trade: TradeID) -> String {
    LeaseDocument.hostPrefix + trade.hex.prefix(max(4, ledger.core.distinctDigitCount(of: trade)))
  }
}

extension Sequence<Sale> {
  var inOrderOfStarts: [TradeID] { map { ($0.terms.start, $0.trade) }.sorted(by: <).map(\.1) }
}
