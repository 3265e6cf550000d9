import Lightning
import LightningPayments
import Market
import NodeCrypto

/// What paying for a purchase by Lightning would take. Amounts are in micro-units.
public struct LightningPlan: Sendable {
  /// What is paid before the purchase.
  public let dueMicros: Int64
  /// The most that the provider holds for the purchase at any time without having earned it.
  public let trustedMicros: Int64
  /// How much time is paid ahead, in milliseconds.
  public let aheadMilliseconds: TimeSpan
  /// Whether the purchase starts so late that it is paid in full.
  public let isBooking: Bool
  /// What the balance and the daily limit allow now.
  public private(set) var availableMicros: Int64 = 0
  /// The provider's rate, or this node's until the provider has stated one.
  public private(set) var rate: BitcoinRate?
  /// Whether an unused prepayment comes back by itself.
  public private(set) var isRefundable = false
  /// Why it cannot be paid.
  public private(set) var problem: LightningProblem?

  /// The plan for buying some time from a provider.
  public init(for planned: [UnbilledTime], from provider: NodeID, in core: AccountCore, now: Timestamp) {
    let account = core.accounts[provider] ?? Account(with: provider, ownKeys: core.ownKeys)
    let dues = LightningDues(payments: core.payer.lightning, context: core.payerContext, account: account, now: now)
    let prepayment = dues.prepayment(adding: planned)
    dueMicros = dues.micros(adding: planned)
    trustedMicros = prepayment.trustedMicros
    aheadMilliseconds = prepayment.spanMilliseconds
    isBooking = prepayment.hasPlannedBooking
    do throws(LightningProblem) {
      try checkWallet(
        LightningLimits(payments: core.payer.lightning, context: core.payerContext, account: account, now: now),
        now: now)
      try checkAdmission(in: account, of: core, totalMicros: planned.sum(\.micros))
    } catch {
      problem = error
    }
  }

  private mutating func checkWallet(_ limits: LightningLimits, now: Timestamp) throws(LightningProblem) {
    let account = limits.account
    let ownTerms = try limits.ownTerms()
    // A provider that has not been asked yet is expected to agree.
    let isAsked = account.lightning.heard != nil
    let terms = isAsked ? try limits.usableTerms() : ownTerms
    let room = limits.room(for: .payment)
    rate = terms.rate
    availableMicros = terms.rate.worth(ofSatoshis: room.satoshis)
    isRefundable = isAsked && terms.canPay && ownTerms.canReceive
    if let objection = limits.payments.wallet?.objection(to: terms.rate) { throw objection }
    if let problem = account.paymentProblem(now: now) { throw problem }
    if let failure = account.lightning.payer.reasonToRest(now: now) { throw .failed(failure) }
    let satoshis = terms.rate.satoshis(for: dueMicros, as: .payment)
    guard satoshis <= room.satoshis else { throw room.problem(paying: satoshis) }
  }

  /// Checks that a provider without credit would sell once it has the prepayment.
  private func checkAdmission(in account: Account, of core: AccountCore, totalMicros: Int64) throws(LightningProblem) {
    let conditions = account.theirConditions
    let dues = core.dues(in: account)
    if conditions?.limitMicros == 0, dues.refundUnderWayMicros > 0 { throw .refundUnderWay }
    guard conditions?.terms?.admission == .coveredOnly else { return }
    let sellsAsPaid = account.lightning.heard?.terms?.sellsAsPaid ?? true
    let journal = account.journal
    guard sellsAsPaid || trustedMicros >= totalMicros else { throw .wholePriceFirst }
    let unsigned = journal.unconfirmedCharges.filter {
      !journal.isSold($0) && !journal.openPurchases.contains($0.sale.trade)
    }
    // A prepayment is topped up when half of it is left, so the provider may take some of that half.
    guard unsigned.sum(journal.unconfirmedMicros(of:)) <= trustedMicros / 4 else { throw .unconfirmedTime }
  }
}
