import Leases
import Market
import NodeCrypto
import Settlement

/// Leases whose provider has replaced its key. A new key delivers none of them, and cannot sign their ends.
extension LedgerCore {
  /// The live leases that this node has ended for that reason.
  public var abandonedRentals: [LeaseView] {
    rentalsFromFormerKeys.filter { $0.record.renterClaim?.end.reason == .notPrepared }
  }

  private var rentalsFromFormerKeys: [LeaseView] {
    liveLeases.filter { lease in
      let provider = lease.sale.terms.provider
      return lease.own == .renter && accounts.presentKey(of: provider) != provider
    }
  }

  mutating func endAbandonedRentals(now: Timestamp, into effects: inout [LedgerEffect]) {
    for lease in rentalsFromFormerKeys where !lease.state(now: now).isOver {
      let terms = lease.sale.terms
      let newKey = accounts.presentKey(of: terms.provider)
      // Until the provider restarts, its old key still delivers, and would charge for an end as if the renter had left.
      if deliveries[newKey] == nil {
        ungreeted[newKey] = max(ungreeted[newKey] ?? .zero, terms.end)
      } else {
        // No worker will run the lease, which ends it as the provider's failure.
        post(.worker(lease.sale.trade, .failed("it replaced its key")), now: now, into: &effects)
      }
    }
  }

  /// Stops the containers of leases that a former key has sold. Nothing would bill them, or pause them at their limit.
  func stopAbandonedSales(among running: [TradeID], into effects: inout [LedgerEffect]) {
    let formerKeys = accounts.ownKeys.dropFirst()
    for trade in running where !formerKeys.isEmpty && leases.lease(trade) == nil {
      let sellers = accounts.accounts.values.compactMap { $0.journal.charges[trade]?.sale.terms.provider }
      if sellers.contains(where: formerKeys.contains) { effects.append(.lease(.stop(trade))) }
    }
  }
}
