import Leases
import Lightning
import Market
import NodeCrypto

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
  let core: AccountCore
  let account: Account
  let now: Timestamp

  private var journal: Journal { account.journal }
  private var wallet: LightningWallet? { core.lightning.wallet }

  /// What has to be paid next.
  var payment: DuePayment? {
    let isPossible = account.lightning.heard?.terms?.canReceive == true && wallet?.abilities?.canPay != false
    // If the account has been paid this way before, the owner is told why that has stopped.
    guard wallet != nil, isPossible || journal.lightning.netReceivedMicros < 0 else { return nil }
    let micros = micros(adding: core.lightning.planned[account.node] ?? [])
    if micros > 0 { return DuePayment(request: InvoiceRequest(.payment, micros: micros)) }
    guard let refund = account.lightning.refund, refund.isOwedByThisNode, isIdle else { return nil }
    return DuePayment(request: InvoiceRequest(.refund, micros: refund.micros), fixedRate: refund.rate)
  }

  /// Whether the last reading has had time to arrive, and the next purchase to be made.
  var isIdle: Bool {
    let rules = core.policy.rules
    return account.lightning.busyAt.map { now >= $0 + 2 * (rules.readingMilliseconds + rules.saleLeadMilliseconds) }
      ?? false
  }

  func prepayment(adding planned: [UnbilledTime]) -> Prepayment {
    let rules = core.policy.rules
    let charges = journal.openPurchases.sorted().compactMap { journal.charges[$0] }
    let open = charges.map { UnbilledTime(restOf: $0, rules, now: now) }.filter { $0.micros > 0 }
    let policy = wallet?.policy ?? LightningPolicy()
    return Prepayment(open + planned, aheadMilliseconds: policy.aheadMilliseconds, rules, now: now)
  }

  /// What has to be paid now for the account's leases, and for those that are planned.
  func micros(adding planned: [UnbilledTime]) -> Int64 {
    let prepayment = prepayment(adding: planned)
    let conditions = account.record.conditions[account.node]?.statement
    // Such a provider begins to sell once it has a prepayment.
    let needsPrepayment = !planned.isEmpty && conditions?.terms?.admission == .coveredOnly
    let limitMicros = needsPrepayment ? 0 : conditions?.limitMicros ?? 0
    let creditMicros = limitMicros + journal.channels.active.filter { !$0.isIncoming }.sum(\.coverMicros)
    let debt = debtMicros
    let due = prepayment.dueMicros(debtMicros: debt, creditMicros: creditMicros)
    guard due > 0, let unpaid = core.unpaidSinceRestoreMicros(in: account), unpaid < debt else { return due }
    return prepayment.dueMicros(debtMicros: unpaid, creditMicros: creditMicros)
  }

  /// What this node owes for leases, counting all payments that are under way; negative if it has paid ahead.
  private var debtMicros: Int64 {
    let onItsWay = journal.claimed.paid + account.reservedMicros
    let paidAhead = journal.agreed.net + onItsWay - core.paidAdvances(in: account).returningMicros
    let debt = min(paidAhead > 0 ? -paidAhead : core.payableDebt(in: account), unpaidRentMicros - onItsWay)
    // Two nodes that rent from each other would send the rounding of each payment back and forth.
    let isMutual = journal.lightning.receivedMicros > journal.refunds.received
    let roundingMicros = wallet?.rate?.worth(ofSatoshis: 2) ?? 0
    return isMutual && debt <= roundingMicros ? min(0, debt) : debt
  }

  /// What this node's leases have cost beyond its payments for them. Lightning pays no more: what the other node has paid
  /// ahead is not a debt, and the owner decides how claims and discounts are paid out.
  private var unpaidRentMicros: Int64 {
    let agreed = journal.agreed
    let refunds = journal.refunds
    let admitted = max(0, -agreed.corrected)
    // A renter admits what hours without a meter have cost, whereas a provider grants a discount.
    let admittedRent = agreed.sold == 0 ? admitted : 0
    let otherDebts = agreed.payable + admitted - admittedRent + refunds.paid
    let paidForOthers = max(refunds.paid, min(otherDebts, agreed.paid - journal.lightning.paidMicros))
    let paidForRent = agreed.paid - paidForOthers - refunds.received
    return agreed.bought + admittedRent - paidForRent
  }
}
