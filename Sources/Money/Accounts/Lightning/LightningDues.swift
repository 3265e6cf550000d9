import Lightning
import LightningPayments
import Market

/// An amount that this node has to pay by Lightning.
struct DuePayment {
  let request: InvoiceRequest
  /// The rate of a refund. Other payments are at the payee's rate.
  var fixedRate: BitcoinRate?
}

/// What one account needs from the Lightning wallet now.
///
/// It holds copies, so it must be gone before the accounts change, or they would copy their history.
struct LightningDues {
  let payments: LightningAccounts
  let context: PayerContext
  let account: Account
  let now: Timestamp

  private var journal: Journal { account.journal }
  private var wallet: LightningWallet? { payments.wallet }

  /// What has to be paid next.
  var payment: DuePayment? {
    let isPossible = account.lightning.heard?.terms?.canReceive == true && wallet?.abilities?.canPay != false
    // If the account has been paid this way before, the owner is told why that has stopped.
    guard wallet != nil, isPossible || journal.lightning.rentPaidMicros > 0 else { return nil }
    let micros = micros(adding: payments.planned[account.node] ?? [])
    if micros > 0 { return DuePayment(request: InvoiceRequest(.payment, micros: micros)) }
    let isIdle = account.lightning.isIdle(context.policy.rules, now: now)
    guard let refund = account.lightning.refund, refund.isOwedByThisNode, isIdle else { return nil }
    return DuePayment(request: InvoiceRequest(.refund, micros: refund.micros), fixedRate: refund.rate)
  }

  /// Whether a payment that has begun is still needed. ``payment`` cannot tell, because it counts that one as made.
  var hasRentToPay: Bool { payments.isRenting(in: account) || journal.ours.rent.due > 0 }

  func prepayment(adding planned: [UnbilledTime]) -> Prepayment {
    let rules = context.policy.rules
    let charges = journal.openPurchases.sorted().compactMap { journal.charges[$0] }
    let open = charges.map { UnbilledTime(restOf: $0, rules, now: now) }.filter { $0.micros > 0 }
    let policy = wallet?.policy ?? LightningPolicy()
    return Prepayment(open + planned, aheadMilliseconds: policy.aheadMilliseconds, rules, now: now)
  }

  /// What has to be paid now for the account's leases, and for those that are planned.
  func micros(adding planned: [UnbilledTime]) -> Int64 {
    let prepayment = prepayment(adding: planned)
    let conditions = account.theirConditions
    // Such a provider begins to sell once it has a prepayment.
    let needsPrepayment = !planned.isEmpty && conditions?.terms?.admission == .coveredOnly
    let limitMicros = needsPrepayment ? 0 : conditions?.limitMicros ?? 0
    let creditMicros = limitMicros + journal.channels.active.filter { !$0.isIncoming }.sum(\.coverMicros)
    let dues = context.dues(in: account)
    var debt = withoutRounding(dues.rentMicros)
    var due = prepayment.dueMicros(debtMicros: debt, creditMicros: creditMicros)
    if due > 0, let unpaid = dues.unpaidSinceRestoreMicros, unpaid < debt {
      debt = unpaid
      due = prepayment.dueMicros(debtMicros: unpaid, creditMicros: creditMicros)
    }
    // A deposit that covers the next minutes, but not the whole purchase, does not make that provider sell.
    let isCoveredInFull = creditMicros - debt >= journal.bookedMicros + planned.sum(\.micros)
    guard needsPrepayment, !isCoveredInFull, debt >= 0 || account.ownPrepaymentMicros == 0 else { return due }
    return max(due, max(0, debt) + prepayment.trustedMicros)
  }

  /// Two nodes that rent from each other would send the rounding of each payment back and forth.
  private func withoutRounding(_ debtMicros: Int64) -> Int64 {
    let isMutual = journal.lightning.receivedMicros > journal.ours.refundsReceived
    let roundingMicros = wallet?.rate?.worth(ofSatoshis: 2) ?? 0
    return isMutual && debtMicros <= roundingMicros ? min(0, debtMicros) : debtMicros
  }
}
