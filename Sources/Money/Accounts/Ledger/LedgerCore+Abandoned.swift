import Leases
import Market
import NodeCrypto
import Settlement

/// Leases of a key that has been replaced. A new key neither delivers them nor signs anything for them.
extension LedgerCore {
  /// The live leases that this node has ended for that reason.
  public var abandonedRentals: [LeaseView] {
    liveLeasesWithFormerKeys(as: .renter).filter { $0.record.renterEndStatement?.end.reason == .notPrepared }
  }

  func hasReplacedKey(_ node: NodeID) -> Bool { accounts.presentKey(of: node) != node }

  /// Whether a former key has bought a machine that is delivered by hand, which its renter therefore still has.
  func survivesRotation(_ sale: Sale, now: Timestamp) -> Bool {
    guard accounts.ownKeys.contains(sale.terms.buyer), now < sale.terms.end else { return false }
    return accounts.journal(of: sale.terms.provider).charges[sale.trade]?.isLease == false
  }

  mutating func endAbandonedRentals(now: Timestamp, into effects: inout [LedgerEffect]) {
    for lease in liveLeasesWithFormerKeys(as: .renter) where !lease.state(now: now).isOver {
      let terms = lease.sale.terms
      let newKey = accounts.presentKey(of: terms.provider)
      // Until the provider restarts, its old key still delivers, and would charge for an end as if the renter had left.
      if deliveries[newKey] == nil {
        ungreeted[newKey] = max(ungreeted[newKey] ?? .zero, terms.end)
      } else {
        post(.voided(lease.sale.trade, .providerReplacedKey), now: now, into: &effects)
      }
    }
  }

  /// Gives sold leases the last documents of their renters' former keys, which only the accounts still exchange.
  mutating func updateSalesToFormerKeys(
    among candidates: [LeaseView], now: Timestamp, into effects: inout [LedgerEffect]
  ) {
    for lease in candidates where lease.own == .provider {
      let renter = lease.sale.terms.buyer
      guard hasReplacedKey(renter),
        let charge = accounts.journal(of: renter).charges[lease.sale.trade]
      else { continue }
      var merged = lease.record
      merged.merge(charge.record)
      let isComplete = !accounts.awaitsComparison(with: renter)
      guard merged != lease.record || (lease.isRestored && isComplete) else { continue }
      post(.renterReplacedKey(lease.sale.trade, charge.record, isComplete: isComplete), now: now, into: &effects)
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
