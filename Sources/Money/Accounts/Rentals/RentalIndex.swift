import Leases
import Market
import NodeCrypto
import Settlement

/// Which leases belong to one rental. Leases are forgotten after a week, but a rental can run for longer, so this
/// index forgets nothing. It is rebuilt from the stored leases at each start.
struct RentalIndex: Sendable {
  /// The leases of the rentals that have been extended.
  private(set) var trades: SortedIndex<TradeID> = SortedIndex()
  /// The id of each such lease's rental, which is that of its first lease.
  private(set) var rentalIDs: [TradeID: TradeID] = [:]
  /// The leases of each rental, in the order of their starts.
  private var salesByRental: [TradeID: [Sale]] = [:]

  func rentalID(of trade: TradeID) -> TradeID { rentalIDs[trade] ?? trade }

  /// The leases of a lease's rental; nil if it has never been extended.
  func sales(with trade: TradeID) -> [Sale]? { salesByRental[rentalID(of: trade)] }

  /// The leases that follow a lease in its rental.
  func sales(after former: Sale) -> [Sale] {
    (sales(with: former.trade) ?? []).filter { $0.terms.start >= former.terms.end }
  }

  /// Makes the leases that follow a lease a rental of their own.
  mutating func split(after former: Sale) {
    let later = sales(after: former)
    guard let first = later.first else { return }
    salesByRental[rentalID(of: former.trade)]?.removeLast(later.count)
    salesByRental[first.trade] = later
    for sale in later { rentalIDs[sale.trade] = first.trade }
  }

  /// Adds an extension to the rental of the lease that it continues. After a restore, it may bring extensions of its own.
  mutating func join(_ next: Sale, after former: Sale) {
    guard rentalID(of: next.trade) == next.trade, former.canContinue(in: next) else { return }
    let rental = rentalID(of: former.trade)
    let joining = salesByRental.removeValue(forKey: next.trade) ?? [next]
    var sales = salesByRental.removeValue(forKey: rental) ?? [former]
    for sale in joining {
      let earlier = sales.lastIndex { ($0.terms.start, $0.trade) < (sale.terms.start, sale.trade) }
      sales.insert(sale, at: (earlier ?? 0) + 1)
    }
    salesByRental[rental] = sales
    for sale in [former] + joining {
      rentalIDs[sale.trade] = rental
      trades.insert(sale.trade)
    }
  }
}
