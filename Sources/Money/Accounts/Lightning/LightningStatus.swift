import Leases
import Lightning
import LightningPayments
import Market
import NodeCrypto
import Payments

/// What a node can tell of its Lightning payments at one moment.
public struct LightningStatus {
  /// How long a payment or its confirmation may take before the owner is told.
  public static let graceMilliseconds: TimeSpan = 300_000

  private let core: AccountCore

  fileprivate init(_ core: AccountCore) { self.core = core }

  private var payments: LightningAccounts { core.payer.lightning }

  // MARK: The wallet

  /// What is known of the wallet; nil without one.
  public var wallet: LightningWallet? { payments.wallet }

  /// Whether the node can be paid by Lightning now.
  public var issuesInvoices: Bool { wallet?.terms?.canReceive == true }

  /// Whether the node still has to read the wallet's history after a restore.
  public var isReadingHistory: Bool {
    wallet?.abilities?.canPay == true && !payments.history.isRead(after: core.restore)
  }

  /// Why the wallet has not returned its history.
  public var historyFailure: String? { payments.history.failure }

  /// Why the wallet has made no invoice for a node that is waiting for one.
  public func invoicingFailure(now: Timestamp) -> String? {
    let waiting = core.accounts.values.map(\.lightning).filter { $0.recentMessage(now: now)?.request != nil }
    return waiting.compactMap(\.payee.failure).min()
  }

  /// How much of the daily limit is used. Payments and refunds each have that limit, so this is the larger of the two.
  public func spentSatoshis(now: Timestamp) -> Int64 {
    let fees = payments.fees
    let paid = core.accounts.values.sum { $0.spentSatoshis(on: .payment, fees: fees, inDayBefore: now) }
    let refunded = core.accounts.values.sum { $0.spentSatoshis(on: .refund, fees: fees, inDayBefore: now) }
    return max(paid, refunded)
  }

  /// The fees of all of this node's payments, in any order.
  public var routingFees: [RoutingFee] { core.accounts.keys.flatMap(routingFees(with:)) }

  /// Changes when a fee becomes known.
  public var feeCount: Int { payments.fees.count }

  /// What providers hold of this node's payments without having earned it, in micro-units.
  public var prepaidMicros: Int64 { core.accounts.values.sum(prepaidMicros(in:)) }

  /// The invoices that this node is paying, by ascending payees.
  public var pendingInvoices: [OpenInvoice] {
    core.accounts.values.compactMap(\.lightning.payer.pending).sorted { $0.node < $1.node }
  }

  /// The invoices whose outcome the owner may decide, in any order.
  public func lapsedInvoices(now: Timestamp) -> [OpenInvoice] {
    core.accounts.values.flatMap { $0.lightning.payer.lapsedInvoices(now: now) }
  }

  /// Whether all that this node has decided about one of its payments is on disk.
  public func isStored(outcomeOf hash: PaymentHash) -> Bool {
    core.accounts.values.allSatisfy { !$0.hasPaidInvoice(hash) || $0.replica.isDurable }
  }

  /// Why payments that are due are not being made, by ascending payees.
  public func problems(now: Timestamp) -> [(node: NodeID, problem: LightningProblem)] {
    let problems = core.accounts.keys.compactMap { node in
      problem(with: node, now: now).map { (node: node, problem: $0) }
    }
    return problems.sorted { $0.node < $1.node }
  }

  // MARK: One account

  /// Why a payment that is due to a node is not being made; nil if none is held up.
  public func problem(with node: NodeID, now: Timestamp) -> LightningProblem? {
    // The payments that a restored node has entered again are confirmed once the account is compared.
    guard let account = account(node), core.doubt(about: account) != .notCompared else { return nil }
    let obstacle = account.lightning.obstacle
    // The command that makes a purchase reports why it cannot be paid.
    let isExpected = obstacle == .reconciling || payments.planned[account.node] != nil
    return account.paymentProblem(now: now) ?? (isExpected ? nil : obstacle)
  }

  /// The invoice of a node that the wallet may be paying, as it has not refused to.
  public func paymentUnderWay(to node: NodeID) -> OpenInvoice? {
    guard let pending = account(node)?.lightning.payer.pending, pending.stage != .refused else { return nil }
    return pending
  }

  /// The fees of the payments to a node, in any order.
  public func routingFees(with node: NodeID) -> [RoutingFee] {
    let paid = account(node)?.journal.lightning.payments(since: .zero) ?? []
    return paid.compactMap { RoutingFee(of: $0, in: payments.fees) }
  }

  /// The fee of one of this node's payments, if the wallet has stated one.
  public func routingFee(of payment: Payment) -> RoutingFee? { RoutingFee(of: payment, in: payments.fees) }

  /// Why a renter probably does not pay: this node's rate is further below the renter's than is usually tolerated.
  public func rateProblem(with renter: NodeID) -> LightningProblem? {
    guard let own = wallet?.rate, let terms = account(renter)?.lightning.heard?.terms, terms.canPay else { return nil }
    return LightningPolicy().tolerates(own, below: terms.rate) ? nil : .lowRate(own: own, theirs: terms.rate)
  }

  /// Whether a node has said that it issues invoices.
  public func isTaken(by node: NodeID) -> Bool { account(node)?.lightning.heard?.terms?.canReceive == true }

  /// Whether Lightning is paying for the leases from a provider, so that they get no deposit as well.
  public func isPaying(_ provider: NodeID) -> Bool {
    guard let account = account(provider), wallet?.terms != nil, account.journal.bookedMicros > 0 else { return false }
    return prepaidMicros(in: account) > 0 && core.depositMicros(with: provider) == 0
  }

  /// Whether a provider has confirmed all that has to be paid before the node buys some time from it.
  public func hasPrepaid(_ planned: [UnbilledTime], at provider: NodeID, now: Timestamp) -> Bool {
    guard let account = account(provider), account.lightning.heard != nil else { return false }
    let dues = LightningDues(payments: payments, context: core.payerContext, account: account, now: now)
    let isConfirmed = InvoicePurpose.allCases.allSatisfy { account.unconfirmedMicros(for: $0) == 0 }
    return isConfirmed && dues.micros(adding: planned) == 0
  }

  /// Whether a payment is expected in time to prevent a pause that the provider has announced.
  public func expectsTopUp(with node: NodeID, before pause: Timestamp, now: Timestamp) -> Bool {
    guard let account = account(node), wallet?.terms != nil, pause > now + core.policy.rules.readingMilliseconds else {
      return false
    }
    let isInOrder = account.lightning.obstacle == nil && account.paymentProblem(now: now) == nil
    let book = account.journal.lightning
    let paysThisWay = book.rentPaidMicros > 0 || book.rentReceivedMicros > 0 || account.reservedMicros > 0
    return paysThisWay && account.lightning.heard?.terms != nil && isInOrder
  }

  /// What a node has claimed to have paid, and this node's wallet is being asked about, in micro-units.
  public func arrivingMicros(from node: NodeID) -> Int64 {
    issuesInvoices ? account(node)?.lightningClaims.sum(\.micros) ?? 0 : 0
  }

  /// The part of this node's advance that a node is sending back, in micro-units.
  public func returningMicros(from node: NodeID) -> Int64 {
    account(node).map { core.dues(in: $0).refundUnderWayMicros } ?? 0
  }

  /// Whether a waiting payment is one that this node will probably confirm by itself in a moment.
  public func isArriving(_ payment: Payment, now: Timestamp) -> Bool {
    payment.paymentHash != nil && abs(now - payment.time) < Self.graceMilliseconds
  }

  /// The part of an unused advance that the owners need not act on: what comes back by itself, or less than a satoshi.
  func selfReturningMicros(ofAdvance micros: Int64, in account: Account) -> Int64 {
    guard let wallet, !account.journal.lightning.entries.isEmpty else { return 0 }
    guard let refund = account.lightning.refund else {
      let isRounding = wallet.rate?.satoshis(for: micros, as: .refund) ?? 0 <= 1
      return isRounding ? micros : 0
    }
    // Neither node has heard from the other right after a start.
    let theirTerms = account.lightning.heard?.terms
    let payer = refund.isOwedByThisNode ? wallet.terms : theirTerms
    let payee = refund.isOwedByThisNode ? theirTerms : wallet.terms
    return payer?.canPay != false && payee?.canReceive != false ? refund.micros : 0
  }

  /// What this node is going to send back by itself.
  func automaticRefundMicros(to account: Account) -> Int64 {
    guard let refund = account.lightning.refund, refund.isOwedByThisNode else { return 0 }
    return selfReturningMicros(ofAdvance: refund.micros, in: account)
  }

  private func account(_ node: NodeID) -> Account? { core.accounts[core.presentKey(of: node)] }

  private func prepaidMicros(in account: Account) -> Int64 {
    let paid = account.journal.lightning.rentPaidMicros
    return paid > 0 ? min(paid, core.dues(in: account).paidAdvances.outsideChannelsMicros) : 0
  }
}

extension AccountCore {
  /// What it can tell of its Lightning payments.
  public var lightningStatus: LightningStatus { LightningStatus(self) }
}
