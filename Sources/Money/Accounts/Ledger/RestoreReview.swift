import Leases
import Market
import NodeCrypto
import Settlement

/// What a restore has left open at one moment.
///
/// It holds a copy of the ledger, so it must be gone before that changes, or the ledger would copy its history.
public struct RestoreReview {
  private let ledger: LedgerCore
  private let time: Timestamp

  /// A review of a ledger that may never have been restored.
  public init(of ledger: LedgerCore, now: Timestamp) {
    self.ledger = ledger
    time = now
  }

  private var accounts: AccountCore { ledger.accounts }
  private var leases: LeaseCore { ledger.leases }

  /// Whether the last restore brought no accounts. A backup from before the first trade is no more than a key.
  public var wasFromKey: Bool { accounts.restore?.backupTime == .zero }

  /// Whether the last restore is recent enough to explain what is missing.
  public var isRecent: Bool { accounts.isRecovering(now: time) }

  /// Whether counterparties have returned payment channels, and no wallet runs.
  public var lacksWallet: Bool {
    accounts.wallets.reports.isEmpty && accounts.accounts.values.contains { !$0.journal.channels.active.isEmpty }
  }

  /// The unfinished leases whose other party has not returned them yet.
  public var uncomparedSales: [Sale] {
    ledger.liveSales.filter { sale in
      guard ledger.predatesRestore(sale), time < sale.terms.end else { return false }
      guard let lease = leases.lease(sale.trade) else { return ledger.ungreeted[sale.terms.provider] != nil }
      return lease.isRestored && !lease.record.hasEnd
    }
  }

  /// The machines that were rented before the restore, and may have files.
  public var rentals: [EarlierRental] {
    leases.leasesInUse.compactMap { lease in
      guard lease.own == .renter, lease.record.isAccepted, hasFiles(lease) else { return nil }
      let sales = ledger.sales(inRentalOf: lease.sale)
      guard sales.contains(where: ledger.predatesRestore) else { return nil }
      return EarlierRental(lease: lease, trades: Set(sales.map(\.trade)))
    }
  }

  /// Whether a lease has its machine's files, and its renter has not given them up.
  private func hasFiles(_ lease: LeaseView) -> Bool {
    guard lease.state(now: time).isOver else { return true }
    let wasLeft = lease.record.renterEndStatement != nil || lease.record.agreedEnd?.end.fault == .renter
    return !wasLeft && time < lease.fetchEnd && !lease.areFilesGone && leases.successor(of: lease.sale) == nil
  }
}

/// A machine that was rented before a restore.
public struct EarlierRental: Sendable {
  /// The lease that has the machine now.
  public let lease: LeaseView
  /// The leases of its rental. A workspace or job may know the machine by any of them.
  public let trades: Set<TradeID>
}
