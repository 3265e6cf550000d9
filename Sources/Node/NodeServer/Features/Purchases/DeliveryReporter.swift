import Accounts
import Coordination
import Leases
import Market
import NodeCore
import NodeCrypto

/// Tells the node's core how rented leases turn out, so that a provider that has failed comes last.
@LedgerActor
final class DeliveryReporter {
  private var reported: [NodeID: DeliveryOutcome] = [:]

  @discardableResult
  init(_ ledger: LedgerRuntime) {
    ledger.observe { update in
      guard case .changed(let changes) = update else { return }
      for trade in changes.leases { self.report(trade, in: ledger) }
    }
  }

  private func report(_ trade: TradeID, in ledger: LedgerRuntime) {
    guard let lease = ledger.core.leases.lease(trade), let outcome = DeliveryOutcome(lease, now: ledger.clock.now),
      outcome.time > reported[outcome.provider]?.time ?? .zero
    else { return }
    reported[outcome.provider] = outcome
    ledger.node.post(.delivered(outcome))
  }
}
