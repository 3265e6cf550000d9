import Accounts
import Leases
import Market
import NodeCore
import NodeCrypto
import OrderBook
import Settlement

/// What has become of a purchase that is delivered by hand. Its holder sells the hours on with ordinary offers. It still
/// owes the provider, and bills its own buyers.
package struct Subletting: Sendable {
  package let sale: Sale
  package let offers: Set<OrderID>
  /// The sales of those offers.
  package let resales: [Sale]

  /// Nil unless this node has bought the sale without a lease, and has not cancelled it.
  package init?(_ sale: Sale, in ledger: LedgerCore) {
    func isCancelled(_ sale: Sale) -> Bool { ledger.accounts.charge(of: sale)?.record.agreedEnd != nil }
    guard ledger.accounts.ownKeys.contains(sale.terms.buyer), ledger.leases.lease(sale.trade) == nil, !isCancelled(sale)
    else { return nil }
    let offers = ledger.sublets(of: sale.trade)
    let recent = offers.isEmpty ? [] : ledger.sales.trades.compactMap { ledger.sales[$0] }
    self.sale = sale
    self.offers = offers
    resales = recent.filter { offers.contains($0.terms.offer) && !isCancelled($0) }
  }

  package var soldHours: Timetable { resales.reduce(Timetable()) { $0.adding($1.hours) } }

  package func heldHours(now: Timestamp) -> Timetable { sale.hours.subtracting(soldHours).part(from: now) }

  package func openOffers(in market: NodeCore, now: Timestamp) -> [OrderID] {
    offers.sorted().filter { market.ownOffers.canStillSell($0, now: now) }
  }

  /// The held hours that no offer has.
  package func freeHours(in market: NodeCore, now: Timestamp) -> Timetable {
    let runs = openOffers(in: market, now: now).flatMap { market.book.state(of: $0)?.calendar?.runs ?? [] }
    return runs.reduce(heldHours(now: now)) { free, run in
      free.subtracting(Self.hours(Int64(run.free), in: run.slots, of: market.genesis))
    }
  }

  /// Whether an offer sells only hours that are free.
  package func covers(_ offer: Offer, in market: NodeCore, now: Timestamp) -> Bool {
    market.genesis.gpuClass(named: sale.terms.gpuClass) == offer.gpuClass
      && freeHours(in: market, now: now).contains(Self.hours(Int64(offer.gpus), in: offer.window, of: market.genesis))
  }

  private static func hours(_ gpus: Int64, in slots: SlotRange, of genesis: Genesis) -> Timetable {
    Timetable(GPUBlock(gpus: gpus, start: genesis.start(of: slots.start), end: genesis.start(of: slots.end)))
  }
}
