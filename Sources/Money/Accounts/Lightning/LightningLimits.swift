import Lightning
import Market

/// Whether the wallet may pay the other node of an account, and how much. Like ``LightningDues``, it holds copies.
struct LightningLimits {
  /// What the wallet may spend now.
  struct Room {
    let satoshis: Int64
    /// Whether that is its balance, rather than the rest of the daily limit.
    let isBalance: Bool

    func problem(paying amount: Int64) -> LightningProblem {
      isBalance ? .balance(satoshis: amount) : .dailyLimit(satoshis: amount)
    }
  }

  /// A smaller part of a payment is not worth its routing fee.
  private static let smallestPartSatoshis: Int64 = 100

  let payments: LightningAccounts
  let context: PayerContext
  let account: Account
  let now: Timestamp

  private var wallet: LightningWallet? { payments.wallet }
  private var maxPerDaySatoshis: Int64 { wallet?.policy.maxPerDaySatoshis ?? 0 }

  /// This node's terms, if its wallet can pay.
  func ownTerms() throws(LightningProblem) -> LightningTerms {
    guard let abilities = wallet?.abilities else { throw .notAnswering }
    guard abilities.canPay else { throw .cannotPay }
    guard let terms = wallet?.terms else { throw .noRate }
    return terms
  }

  /// The other node's terms, if this one can pay on them.
  func usableTerms() throws(LightningProblem) -> LightningTerms {
    let ownTerms = try ownTerms()
    let isReconciled = payments.history.isRead(after: context.restore) || account.recovery.stage == .accepted
    guard isReconciled, context.dues(in: account).doubt != .notCompared else { throw .reconciling }
    guard let terms = account.lightning.heard?.terms, terms.canReceive else { throw .notTaken }
    guard terms.network == ownTerms.network else { throw .otherNetwork(terms.network) }
    return terms
  }

  /// As much of a payment as the balance and the daily limit allow.
  func affordablePart(of due: DuePayment) throws(LightningProblem) -> InvoiceRequest {
    let terms = try usableTerms()
    if let failure = account.lightning.payer.reasonToRest(now: now) { throw .failed(failure) }
    if due.fixedRate == nil, let objection = wallet?.objection(to: terms.rate) { throw objection }
    let purpose = due.request.purpose
    let rate = due.fixedRate ?? terms.rate
    let satoshis = rate.satoshis(for: due.request.micros, as: purpose)
    let room = room(for: purpose)
    guard satoshis > room.satoshis else { return due.request }
    let micros = rate.worth(ofSatoshis: room.satoshis)
    let isWorthPaying = micros > 0 && room.satoshis >= Self.smallestPartSatoshis
    guard isWorthPaying, payments.planned[account.node] == nil else { throw room.problem(paying: satoshis) }
    return InvoiceRequest(purpose, micros: micros)
  }

  /// - Complexity: O(accounts + Lightning payments).
  func room(for purpose: InvoicePurpose) -> Room {
    let all = context.accounts(with: account)
    let spent = all.sum { $0.spentSatoshis(on: purpose, fees: payments.fees, inDayBefore: now) }
    let allowed = max(0, maxPerDaySatoshis - spent)
    let balance = wallet?.balanceSatoshis ?? .max
    return Room(satoshis: min(balance, allowed), isBalance: balance < allowed)
  }
}
