import Leases
import Market
import NodeCrypto
import Settlement

/// What a restore has left open.
extension LedgerCore {
  /// Whether the last restore brought no accounts. A backup from before the first trade is no more than a key.
  public var wasRestoredFromKey: Bool { accounts.restore?.backupTime == .zero }

  /// Whether the last restore is recent enough to explain what is missing.
  public func isRecovering(now: Timestamp) -> Bool { accounts.isRecovering(now: now) }

  /// Whether counterparties have returned payment channels, and no wallet runs.
  public var lacksWallet: Bool {
    accounts.wallets.reports.isEmpty && accounts.accounts.values.contains { !$0.journal.channels.active.isEmpty }
  }

  /// The unfinished leases whose other party has not returned them yet.
  public func uncomparedSales(now: Timestamp) -> [Sale] {
    liveSales.filter { sale in
      guard predatesRestore(sale), now < sale.terms.end else { return false }
      guard let lease = leases.lease(sale.trade) else { return ungreeted[sale.terms.provider] != nil }
      return lease.isRestored && !lease.record.hasEnd
    }
  }

  /// The leases of the machines that were rented before the restore, may have files, and are not looked after.
  ///
  /// - Parameter tended: the leases that workspaces and jobs have.
  public func orphanedRentals(besides tended: Set<TradeID>, now: Timestamp) -> [LeaseView] {
    leases.leasesInUse.filter { lease in
      guard lease.own == .renter, lease.record.isAccepted, hasFiles(lease, now: now) else { return false }
      let chain = leases.salesOfMachine(upTo: lease.sale.trade)
      return chain.contains(where: predatesRestore) && !chain.contains { tended.contains($0.trade) }
    }
  }

  /// Whether a lease has its machine's files, and its renter has not given them up.
  private func hasFiles(_ lease: LeaseView, now: Timestamp) -> Bool {
    guard lease.state(now: now).isOver else { return true }
    let wasLeft = lease.record.renterClaim != nil || lease.record.agreedEnd?.end.fault == .renter
    return !wasLeft && now < lease.fetchEnd && !lease.areFilesGone && leases.successor(of: lease.sale) == nil
  }
}
