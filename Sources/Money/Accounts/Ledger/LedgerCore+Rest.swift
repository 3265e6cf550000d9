import Leases
import Market
import NodeCore
import Settlement

extension LedgerCore {
  /// Why the node must not rest, as far as its leases and accounts show.
  ///
  /// - Complexity: O(recent sales + accounts).
  public func wakeReason(now: Timestamp) -> WakeReason? {
    if !hasStarted || accounts.isRecovering(now: now) { return .recovery }
    if hasLeaseAhead(now: now) { return .lease }
    if accounts.claims.live.contains(where: \.isOpen) { return .claim }
    if accounts.hasPaymentUnderWay { return .payment }
    return accounts.calls.hasLostCreditor ? .creditor : nil
  }

  /// A lease that has ended early counts until its provider knows that, or its hours are over.
  private func hasLeaseAhead(now: Timestamp) -> Bool {
    let uninformed = Set(leases.uninformed)
    return sales.trades.contains { trade in
      guard let sale = sales[trade], sale.terms.end > now else { return false }
      let isOver = leases.lease(trade)?.state(now: now).isOver == true
      return !isOver || uninformed.contains(sale.terms.provider) || uninformed.contains(sale.terms.buyer)
    }
  }
}

extension AccountCore {
  fileprivate var hasPaymentUnderWay: Bool {
    !payer.awaitedNodes.isEmpty || !claimCreditors.isEmpty || accounts.values.contains { $0.hasWaitingPayment(by: own) }
  }
}
