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

/// How much a node pays by Lightning, and whether it can.
extension AccountCore {
  private static let dayMilliseconds: Int64 = 86_400_000

  /// What this node has to pay the other node of an account now.
  func duePayment(in account: inout Account, now: Timestamp) -> DuePayment? {
    guard let wallet = lightning.wallet else { return nil }
    let isTaken = account.lightning.heard?.terms?.canReceive == true
    // An account that has never been paid this way needs no explanation for why it is not.
    guard (isTaken && wallet.abilities?.canPay != false) || account.journal.lightning.netReceivedMicros < 0 else {
      return nil
    }
    let micros = dueMicros(in: account, adding: lightning.planned[account.node] ?? [], now: now)
    if micros > 0 { return DuePayment(request: InvoiceRequest(.payment, micros: micros)) }
    guard isIdle(account, now: now), let refund = refund(in: &account, isReceived: true) else { return nil }
    return DuePayment(request: InvoiceRequest(.refund, micros: refund.micros), fixedRate: refund.rate)
  }

  // MARK: Leases

  func prepayment(for leases: [UnbilledTime], now: Timestamp) -> Prepayment {
    let lightningPolicy = lightning.wallet?.policy ?? LightningPolicy()
    return Prepayment(leases, aheadMilliseconds: lightningPolicy.aheadMilliseconds, policy.rules, now: now)
  }

  func unbilledTime(in journal: Journal, now: Timestamp) -> [UnbilledTime] {
    let charges = journal.openPurchases.sorted().compactMap { journal.charges[$0] }
    return charges.map { UnbilledTime(restOf: $0, policy.rules, now: now) }.filter { $0.micros > 0 }
  }

  /// What has to be paid now for an account's leases, and for those that are planned.
  func dueMicros(in account: Account, adding planned: [UnbilledTime], now: Timestamp) -> Int64 {
    let prepayment = prepayment(for: unbilledTime(in: account.journal, now: now) + planned, now: now)
    let conditions = account.record.conditions[account.node]?.statement
    // Such a provider begins to sell once it has a prepayment.
    let needsPrepayment = !planned.isEmpty && conditions?.terms?.admission == .coveredOnly
    let limitMicros = needsPrepayment ? 0 : conditions?.limitMicros ?? 0
    let depositMicros = account.journal.channels.active.filter { !$0.isIncoming }.sum(\.coverMicros)
    let debt = rentDebtMicros(in: account)
    let due = prepayment.dueMicros(debtMicros: debt, creditMicros: limitMicros + depositMicros)
    guard due > 0, let unpaid = unpaidSinceRestoreMicros(in: account), unpaid < debt else { return due }
    return prepayment.dueMicros(debtMicros: unpaid, creditMicros: limitMicros + depositMicros)
  }

  /// What this node owes for leases, counting all payments that are under way; negative if it has paid ahead.
  private func rentDebtMicros(in account: Account) -> Int64 {
    let journal = account.journal
    let onItsWay = journal.claimed.paid + account.reservedMicros
    let paidAhead = journal.agreed.net + onItsWay - paidAdvances(in: account).returningMicros
    let debt = min(paidAhead > 0 ? -paidAhead : payableDebt(in: account), journal.unpaidRentMicros - onItsWay)
    // Two nodes that rent from each other would send the rounding of each payment back and forth.
    let satoshi = lightning.wallet?.rate?.worth(ofSatoshis: 1) ?? 0
    let isMutual = journal.lightning.receivedMicros > journal.refunds.received
    return isMutual && debt <= 2 * satoshi ? min(0, debt) : debt
  }

  // MARK: Refunds

  /// Whether the last reading has had time to arrive, and the next purchase to be made.
  func isIdle(_ account: Account, now: Timestamp) -> Bool {
    let pause = 2 * (policy.rules.readingMilliseconds + policy.rules.saleLeadMilliseconds)
    return account.lightning.busyAt.map { now >= $0 + pause } ?? false
  }

  /// The unused prepayment that this node has received, or that it has made.
  func refund(in account: inout Account, isReceived: Bool) -> LightningRefund? {
    let journal = account.journal
    guard journal.lightning.netReceivedMicros.signum() == (isReceived ? 1 : -1), doubt(about: account) == nil else {
      return nil
    }
    let advance = (isReceived ? Advances.received(in: journal) : paidAdvances(in: account)).outsideChannelsMicros
    guard advance > 0 else { return nil }
    if let cache = account.lightning.refundCache, cache.version == journal.version, cache.advanceMicros == advance {
      return cache.refund
    }
    let refund = LightningRefund(ofAdvance: advance, in: journal, isReceived: isReceived)
    account.lightning.refundCache = (journal.version, advance, refund)
    return refund
  }

  func awaitsRefund(in account: inout Account) -> Bool {
    guard account.lightning.heard?.terms?.canPay == true, account.journal.bookedMicros == 0 else { return false }
    return lightning.wallet?.abilities?.canReceive == true && refund(in: &account, isReceived: false) != nil
  }

  // MARK: Limits

  /// The other node's terms, if this one can pay on them.
  func usableTerms(in account: Account) throws(LightningProblem) -> LightningTerms {
    let ownTerms = try ownPayingTerms()
    let isReconciled = lightning.history.isRead(after: restore) || account.recovery.stage == .accepted
    guard isReconciled, doubt(about: account) != .notCompared else { throw .reconciling }
    guard let terms = account.lightning.heard?.terms, terms.canReceive else { throw .notTaken }
    guard terms.network == ownTerms.network else { throw .otherNetwork(terms.network) }
    return terms
  }

  func ownPayingTerms() throws(LightningProblem) -> LightningTerms {
    guard let abilities = lightning.wallet?.abilities else { throw .notAnswering }
    guard abilities.canPay else { throw .cannotPay }
    guard let terms = lightning.wallet?.terms else { throw .noRate }
    return terms
  }

  /// As much of a payment as the balance and the daily limit allow. A part is paid only if it is worth its fee.
  func affordablePart(of due: DuePayment, in account: Account, now: Timestamp) throws(LightningProblem)
    -> InvoiceRequest
  {
    let terms = try usableTerms(in: account)
    if due.fixedRate == nil, let objection = lightning.wallet?.objection(to: terms.rate) { throw objection }
    let purpose = due.request.purpose
    let rate = due.fixedRate ?? terms.rate
    let satoshis = rate.satoshis(for: due.request.micros, as: purpose)
    let room = spendableSatoshis(on: purpose, besides: account, now: now)
    guard satoshis > room.satoshis else { return due.request }
    let smallestPart = max(1, (lightning.wallet?.policy.maxPerDaySatoshis ?? 0) / 10)
    let micros = rate.worth(ofSatoshis: room.satoshis)
    guard lightning.planned[account.node] == nil, room.satoshis >= smallestPart, micros > 0 else {
      throw room.problem(satoshis)
    }
    return InvoiceRequest(purpose, micros: micros)
  }

  /// What the wallet may spend now, and the problem that a larger payment would have.
  ///
  /// - Parameter account: one that has been taken out of ``accounts``, or its copy.
  /// - Complexity: O(accounts + Lightning payments).
  func spendableSatoshis(on purpose: InvoicePurpose, besides account: Account, now: Timestamp) -> (
    satoshis: Int64, problem: (Int64) -> LightningProblem
  ) {
    let all = accounts.values.filter { $0.node != account.node } + [account]
    let spent = all.sum { $0.spentSatoshis(on: purpose, since: now - Self.dayMilliseconds) }
    let allowed = max(0, (lightning.wallet?.policy.maxPerDaySatoshis ?? 0) - spent)
    guard let balance = lightning.wallet?.balanceSatoshis, balance < allowed else {
      return (allowed, LightningProblem.dailyLimit)
    }
    return (balance, LightningProblem.balance)
  }

  /// What this node has paid for leases by Lightning in the last 24 hours.
  public func spentSatoshis(now: Timestamp) -> Int64 {
    accounts.values.sum { $0.spentSatoshis(on: .payment, since: now - Self.dayMilliseconds) }
  }
}

extension Account {
  /// What this node has paid by Lightning or may have, and the balances do not show, in micro-units.
  var reservedMicros: Int64 {
    lightning.payer.reserved(besides: journal.lightning).sum(\.micros) + journal.lightning.declinedMicros
  }

  /// What has left the wallet or may have, without the other node's signature.
  var unconfirmedLightningMicros: Int64 {
    let book = journal.lightning
    return lightning.payer.reserved(besides: book).sum(\.micros) + book.unconfirmed.values.sum(\.payment.micros)
  }

  fileprivate func spentSatoshis(on purpose: InvoicePurpose, since time: Timestamp) -> Int64 {
    let paid = journal.lightning.payments(since: time).filter { ($0.kind == .refund) == (purpose == .refund) }
    let reserved = lightning.payer.reserved(besides: journal.lightning).filter { $0.purpose == purpose }
    return paid.sum(\.sent) + reserved.sum(\.satoshis)
  }
}

extension Journal {
  /// What this node's leases have cost beyond its payments for them. Lightning pays no more: what the other node has paid
  /// ahead is not a debt, and the owner decides how claims and discounts are paid out.
  fileprivate var unpaidRentMicros: Int64 {
    let agreed = agreed
    let admitted = max(0, -agreed.corrected)
    // A renter admits what hours without a meter have cost, whereas a provider grants a discount.
    let admittedRent = agreed.sold == 0 ? admitted : 0
    let otherDebts = agreed.payable + admitted - admittedRent
    let paidForOthers = max(refunds.paid, min(otherDebts + refunds.paid, agreed.paid - lightning.paidMicros))
    let paidForRent = agreed.paid - paidForOthers - refunds.received
    return agreed.bought + admittedRent - paidForRent
  }
}
