import Leases
import Lightning
import Market
import NodeCrypto

/// What paying for a purchase by Lightning would take. Amounts are in micro-units.
public struct LightningPlan: Sendable {
  /// What is paid before the purchase.
  public internal(set) var dueMicros: Int64 = 0
  /// The most that the provider holds for the purchase at any time without having earned it.
  public internal(set) var trustedMicros: Int64 = 0
  /// What the balance and the daily limit allow now.
  public internal(set) var availableMicros: Int64 = 0
  /// How much time is paid ahead, in milliseconds.
  public internal(set) var aheadMilliseconds: Int64 = 0
  /// Whether the purchase starts so late that it is paid in full.
  public internal(set) var isBooking = false
  /// The provider's rate, or this node's until the provider has stated one.
  public internal(set) var rate: BitcoinRate?
  /// Whether an unused prepayment comes back by itself.
  public internal(set) var isRefundable = false
  /// Why it cannot be paid.
  public internal(set) var problem: LightningProblem?
}

/// What the owner, and the planning of purchases, ask about Lightning.
extension AccountCore {
  /// How long a payment or its confirmation may take before the owner is told.
  public static let lightningPatienceMilliseconds: Int64 = 300_000

  /// What is known of the wallet; nil without one.
  public var lightningWallet: LightningWallet? { lightning.wallet }

  /// Whether the node can be paid by Lightning now.
  public var issuesInvoices: Bool { lightning.wallet?.terms?.canReceive == true }

  /// Whether a waiting payment is one that this node will probably confirm by itself in a moment.
  public func isArriving(_ payment: Payment, now: Timestamp) -> Bool {
    payment.paymentHash != nil && payment.payee == own && abs(now - payment.time) < Self.lightningPatienceMilliseconds
  }

  /// What a node has claimed to have paid by Lightning, and this node's wallet is being asked about, in micro-units.
  public func arrivingMicros(from node: NodeID) -> Int64 {
    guard issuesInvoices, let account = accounts[presentKey(of: node)] else { return 0 }
    return incomingClaims(in: account).sum(\.micros)
  }

  /// Whether the node still has to read the wallet's history after a restore.
  public var isReadingLightningHistory: Bool {
    lightning.wallet?.abilities?.canPay == true && !lightning.history.isRead(after: restore)
  }

  /// Why the wallet has not returned its history.
  public var lightningHistoryFailure: String? { lightning.history.failure }

  /// Whether a node has said that it issues invoices.
  public func takesLightning(_ node: NodeID) -> Bool { accounts[node]?.lightning.heard?.terms?.canReceive == true }

  /// What the node would pay a provider to buy some time.
  public func lightningPlan(for planned: [UnbilledTime], from provider: NodeID, now: Timestamp) -> LightningPlan {
    let account = accounts[provider] ?? Account(with: provider, ownKeys: ownKeys)
    let prepayment = prepayment(for: unbilledTime(in: account.journal, now: now) + planned, now: now)
    var plan = LightningPlan()
    plan.dueMicros = dueMicros(in: account, adding: planned, now: now)
    plan.trustedMicros = prepayment.trustedMicros
    plan.aheadMilliseconds = prepayment.spanMilliseconds
    plan.isBooking = prepayment.hasPlannedBooking
    do throws(LightningProblem) {
      try complete(&plan, totalMicros: planned.sum(\.micros), in: account, now: now)
    } catch {
      plan.problem = error
    }
    return plan
  }

  private func complete(_ plan: inout LightningPlan, totalMicros: Int64, in account: Account, now: Timestamp)
    throws(LightningProblem)
  {
    // A provider that has not been asked yet is expected to agree.
    let isAsked = account.lightning.heard != nil
    let terms = isAsked ? try usableTerms(in: account) : try ownPayingTerms()
    let room = spendableSatoshis(on: .payment, besides: account, now: now)
    plan.rate = terms.rate
    plan.availableMicros = terms.rate.worth(ofSatoshis: room.satoshis)
    plan.isRefundable = isAsked && terms.canPay && lightning.wallet?.abilities?.canReceive == true
    if let objection = lightning.wallet?.objection(to: terms.rate) { throw objection }
    if let problem = paymentProblem(in: account, now: now) { throw problem }
    let satoshis = terms.rate.satoshis(for: plan.dueMicros, as: .payment)
    guard satoshis <= room.satoshis else { throw room.problem(satoshis) }

    guard account.record.conditions[account.node]?.statement.terms?.admission == .coveredOnly else { return }
    guard !isAsked || terms.sellsAsPaid || plan.trustedMicros >= totalMicros else { throw .wholePriceFirst }
    let journal = account.journal
    guard
      journal.openClaims.filter({ !journal.isSold($0) && !journal.openPurchases.contains($0.sale.trade) })
        .sum(journal.claim(for:)) <= plan.trustedMicros / 4
    else { throw .unconfirmedTime }
  }

  /// Whether a provider has confirmed all that has to be paid before the node buys some time from it.
  public func hasPrepaid(_ planned: [UnbilledTime], at provider: NodeID, now: Timestamp) -> Bool {
    guard let account = accounts[provider], account.lightning.heard != nil else { return false }
    return account.unconfirmedLightningMicros == 0 && dueMicros(in: account, adding: planned, now: now) == 0
  }

  /// Whether a Lightning payment is expected in time to prevent a pause that the provider has announced.
  public func expectsTopUp(with node: NodeID, before pause: Timestamp, now: Timestamp) -> Bool {
    guard let account = accounts[presentKey(of: node)], lightning.wallet?.terms != nil,
      pause > now + policy.rules.readingMilliseconds
    else { return false }
    let isInOrder = account.lightning.obstacle == nil && paymentProblem(in: account, now: now) == nil
    return account.journal.lightning.netReceivedMicros != 0 && account.lightning.heard?.terms != nil && isInOrder
  }

  /// Why payments that are due are not being made, by ascending payees.
  public func lightningProblems(now: Timestamp) -> [(node: NodeID, problem: LightningProblem)] {
    let problems = accounts.values.compactMap { account -> (node: NodeID, problem: LightningProblem)? in
      let obstacle = account.lightning.obstacle
      // The command that makes a purchase reports what stands in its way.
      let isExpected = obstacle == .reconciling || lightning.planned[account.node] != nil
      return (paymentProblem(in: account, now: now) ?? (isExpected ? nil : obstacle)).map {
        (account.node, $0)
      }
    }
    return problems.sorted { $0.node < $1.node }
  }

  /// Why the wallet has made no invoice for a node that wants to pay.
  public var invoicingFailure: String? { accounts.values.compactMap(\.lightning.payee.failure).min() }

  private func paymentProblem(in account: Account, now: Timestamp) -> LightningProblem? {
    let overdue = now - Self.lightningPatienceMilliseconds
    let unconfirmed = account.journal.lightning.unconfirmed.filter { _, signed in
      signed.state == .declined || (signed.payment.time < overdue && doubt(about: account) != .notCompared)
    }
    if let hash = unconfirmed.keys.min() { return .unconfirmed(hash) }
    let payer = account.lightning.payer
    guard let pending = payer.pending else { return nil }
    return pending.deadline < overdue ? .undecided(pending.hash) : payer.failure.map(LightningProblem.failed)
  }

  /// The part of an unused advance that the owners need not act on: what comes back by itself, or less than a satoshi.
  func selfReturningMicros(ofAdvance micros: Int64, in account: Account, as own: Party) -> Int64 {
    let net = account.journal.lightning.netReceivedMicros
    let byLightning = max(0, min(micros, own == .provider ? net : -net))
    // Neither node has heard from the other right after a start.
    let ownTerms = lightning.wallet?.terms
    let theirTerms = account.lightning.heard?.terms
    let (payer, payee) = own == .provider ? (ownTerms, theirTerms) : (theirTerms, ownTerms)
    let isReturned = lightning.wallet != nil && payer?.canPay != false && payee?.canReceive != false
    let isRounding = lightning.wallet?.rate?.satoshis(for: byLightning, as: .refund) == 0
    return isReturned || isRounding ? byLightning : 0
  }

  /// The invoices that this node is paying, by ascending payees.
  public var pendingInvoices: [OpenInvoice] {
    accounts.values.compactMap(\.lightning.payer.pending).sorted { $0.node < $1.node }
  }

  /// What providers hold of this node's Lightning payments without having earned it, in micro-units.
  public var lightningPrepaidMicros: Int64 {
    accounts.values.sum { account in
      let paid = -account.journal.lightning.netReceivedMicros
      return max(0, min(paid, paidAdvances(in: account).outsideChannelsMicros))
    }
  }
}
