import Lightning
import LightningPayments
import Market
import Payments

/// What an account's Lightning payments add up to, counting those that are not in its journal yet.
extension Account {
  private var reserved: [InvoiceMemo] { lightning.payer.reserved(besides: journal.lightning) }

  /// What this node has paid or may have, and the balances do not show, in micro-units.
  var reservedMicros: Int64 { reserved.sum(\.micros) + journal.lightning.declinedMicros }

  /// What has left the wallet or may have, without the other node's signature, in micro-units.
  func unconfirmedMicros(for purpose: InvoicePurpose) -> Int64 {
    let entered = journal.lightning.unconfirmed.values.map(\.payment).filter { $0.kind == Payment.Kind(purpose) }
    return reserved.filter { $0.purpose == purpose }.sum(\.micros) + entered.sum(\.micros)
  }

  /// What this node has paid by Lightning for its own leases, and they have not used, in micro-units.
  var ownPrepaymentMicros: Int64 {
    journal.ours.unusedPrepayment(of: journal.lightning.rentPaidMicros, unconfirmed: unconfirmedMicros(for: .payment))
  }

  /// The other node's payments that wait for this one's wallet to report them.
  var lightningClaims: [Payment] {
    record.waitingPayments.values.filter { payment in
      journal.isIncoming(payment) && payment.paymentHash.map(journal.lightning.isAgreed) == false
    }
  }

  func hasPaidInvoice(_ hash: PaymentHash) -> Bool {
    journal.lightning.entries[hash]?.isIncoming == false || lightning.payer.knows(hash)
  }

  /// - Parameter fees: in millisatoshis.
  func spentSatoshis(on purpose: InvoicePurpose, fees: [PaymentHash: Int64], inDayBefore now: Timestamp) -> Int64 {
    let recent = journal.lightning.payments(since: now - .day)
    let paid = recent.filter { $0.kind == Payment.Kind(purpose) }
    let feeSatoshis = RoutingFee.satoshis(for: paid.compactMap { RoutingFee(of: $0, in: fees) })
    return paid.sum(\.sent) + feeSatoshis + reserved.filter { $0.purpose == purpose }.sum(\.satoshis)
  }

  /// What is wrong with a payment that has begun; nil if nothing is.
  func paymentProblem(now: Timestamp) -> LightningProblem? {
    let overdue = now - LightningStatus.graceMilliseconds
    let unconfirmed = journal.lightning.unconfirmed.filter { _, signed in
      signed.state == .declined || signed.payment.time < overdue
    }
    if let hash = unconfirmed.keys.min() { return .unconfirmed(hash) }
    guard let pending = lightning.payer.pending else { return nil }
    return pending.deadline < overdue ? .undecided(pending.hash) : lightning.payer.failure.map(LightningProblem.failed)
  }
}
