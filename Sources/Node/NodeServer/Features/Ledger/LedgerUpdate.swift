import Accounts
import Leases
import Lightning
import NodeCrypto

/// What the ledger tells its observers.
enum LedgerUpdate {
  /// All sales and ends from before the start have been reported.
  case started
  /// What the node's profile should say about credit or deposits may have changed.
  case termsChanged
  /// The nodes with which it has open business.
  case counterparties([NodeID])
  /// Trades have just settled.
  case traded([Sale])
  /// A sale takes up hours of a machine. Reported again after each restart.
  case sold(Sale)
  /// A sale without a lease is cancelled.
  case cancelled(Sale)
  case lease(LeaseEffect)
  case needsSetup(TradeID)
  case needsWallet
  case callWallet(LightningCall)
  case changed(LedgerChanges)
}

/// Gathers the leases or the claims that change, so that its owner need not look at all the others.
@LedgerActor
final class LedgerWatch<ID: Hashable & Sendable> {
  private var changed: Set<ID> = []

  /// When the ledger starts, everything counts as changed.
  init(_ ledger: LedgerRuntime, _ select: @escaping @Sendable (LedgerChanges) -> Set<ID>) {
    ledger.observe { update in
      if case .changed(let changes) = update { self.changed.formUnion(select(changes)) }
    }
  }

  func take() -> Set<ID> { exchange(&changed, with: []) }
}
