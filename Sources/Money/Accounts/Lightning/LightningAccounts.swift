import Leases
import Lightning
import LightningPayments
import Market
import NodeCrypto
import Payments
import Records

/// Connects each account's Lightning payer and payee to its record, the wallet and the other node.
struct LightningAccounts: Sendable {
  var wallet: LightningWallet?
  private(set) var planned: [NodeID: [UnbilledTime]] = [:]
  private(set) var history: LightningHistory
  /// The nodes with which a payment is under way.
  private(set) var awaited: Set<NodeID> = []
  /// The routing fee of each of this node's payments, in millisatoshis.
  private(set) var fees: [PaymentHash: Int64]
  private var strangers = StrangerPace()

  init(historyReadAfter: Timestamp? = nil, fees: [PaymentHash: Int64] = [:]) {
    history = LightningHistory(readAfter: historyReadAfter)
    self.fees = fees
  }

  /// - Returns: the providers whose dues that changes.
  mutating func plan(_ purchases: [NodeID: [UnbilledTime]]) -> Set<NodeID> {
    Set(purchases.keys).union(exchange(&planned, with: purchases).keys)
  }

  mutating func forget(_ node: NodeID) { awaited.remove(node) }

  /// Whether this node has leases from the other node of an account, or is about to buy one.
  func isRenting(in account: Account) -> Bool { account.journal.bookedMicros > 0 || planned[account.node] != nil }

  /// What this node has to say to the other node of an account.
  func message(for account: Account, in context: PayerContext) -> LightningMessage {
    var message = account.lightning.message
    let isWelcome = context.policy.admits(account.keys) || !account.isStranger || account.isWanted
    message.terms = isWelcome ? wallet?.terms : nil
    message.terms?.sellsAsPaid = context.credit.sellsAsPaid(to: account.node)
    return message
  }

  // MARK: Reviewing an account

  /// Takes the steps that are due in an account.
  mutating func review(
    _ account: inout Account, in context: PayerContext, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    let hasPaid = !account.journal.lightning.entries.isEmpty || !account.record.waitingPayments.isEmpty
    guard account.lightning.isInUse || (hasPaid && wallet != nil) else { return forget(account.node) }
    var steps: [LightningStep] = []
    InvoicePaying(payments: self, context: context, now: now).adoptStatedInvoice(in: &account, into: &steps)
    // What is still being written has not changed the balance yet, and an invoice is paid only once it is stored.
    if account.replica.isDurable, steps.isEmpty {
      noteActivity(in: &account, context, now: now)
      InvoicePaying(payments: self, context: context, now: now).review(&account, into: &steps)
      reviewInvoices(in: &account, context, now: now, into: &steps)
    }
    carryOut(steps, in: &account, context, now: now, into: &effects)
    keepInTouch(with: &account, backoff: context.policy.rules.backoff, now: now)
  }

  private func noteActivity(in account: inout Account, _ context: PayerContext, now: Timestamp) {
    let journal = account.journal
    let hasLeases = isRenting(in: account) || journal.soldAheadMicros > 0
    if hasLeases || account.lightning.busyAt == nil { account.lightning.busyAt = now }
    let mayRefund = !hasLeases && !journal.lightning.entries.isEmpty
    let advance = mayRefund ? context.dues(in: account).refundableAdvance : (micros: 0, isReceived: false)
    account.lightning.updateRefund(ofAdvance: advance.micros, journalVersion: journal.version) {
      LightningRefund(
        ofAdvance: advance.micros, among: journal.payments.values, ownKeys: journal.ownKeys,
        isReceived: advance.isReceived)
    }
  }

  private mutating func reviewInvoices(
    in account: inout Account, _ context: PayerContext, now: Timestamp, into steps: inout [LightningStep]
  ) {
    let message = account.lightning.recentMessage(now: now)
    let isStranger = account.isStranger && !context.policy.isKnown(account.keys)
    let canReceive = wallet?.abilities?.canReceive == true
    let claims = account.lightningClaims.filter { $0.payee == context.own }.compactMap(\.paymentHash).sorted()
    account.lightning.payee.followUp(
      account.journal.lightning, claims: claims, pending: message?.pending,
      mayCall: { canReceive && (!isStranger || strangers.take(now: now)) }, now: now, into: &steps)

    guard canReceive, let request = message?.request, account.lightning.payee.needsInvoice(for: request, now: now),
      let rate = invoiceRate(for: request, in: account, context, now: now), !isStranger || strangers.take(now: now)
    else { return }
    let memo = InvoiceMemo(
      request.purpose, satoshis: rate.satoshis(for: request.micros, as: request.purpose), rate: rate,
      payer: account.node, payee: context.identity, network: context.network, now: now)
    if Payment.amounts.contains(memo.micros) { account.lightning.payee.issue(memo, now: now, into: &steps) }
  }

  /// The rate at which this node would credit a payment; nil if it does not want it.
  private func invoiceRate(for request: InvoiceRequest, in account: Account, _ context: PayerContext, now: Timestamp)
    -> BitcoinRate?
  {
    guard request.purpose == .refund else { return message(for: account, in: context).terms?.rate }
    guard let refund = account.lightning.refund, !refund.isOwedByThisNode, request.micros <= refund.micros else {
      return nil
    }
    return account.lightning.isIdle(context.policy.rules, now: now) ? refund.rate : nil
  }

  private mutating func keepInTouch(with account: inout Account, backoff: Backoff, now: Timestamp) {
    let link = account.lightning
    let isWaiting = link.payer.request != nil || link.payer.pending != nil || link.obstacle != nil
    let abilities = wallet?.terms == nil ? nil : wallet?.abilities
    let hasTurn = account.lightning.takeTurn(
      abilities: abilities, isWaiting: isWaiting && account.replica.isShared, backoff: backoff, now: now)
    if hasTurn { account.compareAgain() }
    let awaitsRefund = link.refund?.isOwedByThisNode == false && link.heard?.terms?.canPay == true
    let isUnfinished = isWaiting || !account.journal.lightning.unconfirmed.isEmpty || awaitsRefund
    if isUnfinished, link.isWorthDialling(now: now) { awaited.insert(account.node) } else { forget(account.node) }
  }

  private mutating func carryOut(
    _ steps: [LightningStep], in account: inout Account, _ context: PayerContext, now: Timestamp,
    into effects: inout [AccountEffect]
  ) {
    for step in steps {
      switch step {
      case .call(let request): effects.append(.callWallet(LightningCall(request, about: account.node, now: now)))
      case .store(let open): account.store(StoredRow(open))
      case .forget(let hash): account.store(StoredRow(.openInvoice, key: hash.bytes, bytes: nil))
      case .enter(let open):
        account.enter(open.hash, open.memo, to: account.node, at: min(now, open.invoice.creationTime), context)
        if fees[open.hash] == nil { history.search(.outgoing, around: open.invoice.creationTime) }
      case .confirm(let transfer): account.confirm(transfer, in: wallet, context)
      case .search(let direction, let time): history.search(direction, around: time)
      }
    }
  }

  // MARK: What the wallet and the owner say

  mutating func take(
    _ answer: WalletAnswer, to call: LightningCall, in account: inout Account, _ context: PayerContext, now: Timestamp,
    into effects: inout [AccountEffect]
  ) {
    switch (call.request, answer) {
    case (.pay(let invoice, _), .paid(let fee?)): noteFee(fee, of: invoice.hash, into: &effects)
    case (.lookUp, .transfer(let transfer)): noteFee(of: transfer, into: &effects)
    default: break
    }
    var steps: [LightningStep] = []
    let book = account.journal.lightning
    func earlierPayment(before time: Timestamp) -> PaymentHash? {
      let books = context.accounts.values.map(\.journal.lightning) + [book]
      let earlier = books.flatMap { $0.payments(since: .zero) }.filter { $0.time < time }
      return earlier.max { ($0.time, $0.reference) < ($1.time, $1.reference) }?.paymentHash
    }
    account.lightning.payer.take(answer, to: call, earlierPayment: earlierPayment, now: now, into: &steps)
    account.lightning.payee.take(answer, to: call, now: now, into: &steps)
    carryOut(steps, in: &account, context, now: now, into: &effects)
  }

  mutating func resolve(
    _ hash: PaymentHash, wasPaid: Bool, in account: inout Account, _ context: PayerContext, now: Timestamp,
    into effects: inout [AccountEffect]
  ) {
    var steps: [LightningStep] = []
    account.lightning.payer.resolve(hash, wasPaid: wasPaid, now: now, into: &steps)
    carryOut(steps, in: &account, context, now: now, into: &effects)
  }

  private mutating func noteFee(of transfer: WalletTransfer, into effects: inout [AccountEffect]) {
    guard transfer.direction == .outgoing, transfer.state == .settled, let fee = transfer.feeMillisatoshis else {
      return
    }
    noteFee(fee, of: transfer.hash, into: &effects)
  }

  private mutating func noteFee(_ millisatoshis: Int64, of hash: PaymentHash, into effects: inout [AccountEffect]) {
    // Some wallets state 0 where they do not know.
    guard millisatoshis > fees[hash] ?? -1 else { return }
    fees[hash] = millisatoshis
    guard millisatoshis > 0 else { return }
    effects.append(.note([StoredRow(feeOf: hash, millisatoshis: millisatoshis)]))
  }

  // MARK: The history

  mutating func readHistory(after restore: Restore?, now: Timestamp, into effects: inout [AccountEffect]) {
    guard let abilities = wallet?.abilities,
      let request = history.nextRequest(after: abilities.canPay ? restore : nil, now: now)
    else { return }
    effects.append(.callWallet(LightningCall(request, about: nil, now: now)))
  }

  /// - Returns: the settled payments that are new in a page.
  mutating func takePage(_ answer: WalletAnswer, now: Timestamp) -> [WalletTransfer] {
    history.take(answer, now: now).filter { $0.state == .settled }
  }

  /// Confirms a payment from the history, or enters one that a restore has lost. It still counts only once.
  mutating func take(
    listed transfer: WalletTransfer, in account: inout Account, _ context: PayerContext, now: Timestamp,
    into effects: inout [AccountEffect]
  ) {
    var steps: [LightningStep] = []
    account.lightning.payee.take(transfer, into: &steps)
    carryOut(steps, in: &account, context, now: now, into: &effects)
    noteFee(of: transfer, into: &effects)
    guard let memo = recoverableMemo(of: transfer, context) else { return }
    account.enter(transfer.hash, memo, to: memo.payee, at: min(now, transfer.time), context)
  }

  /// The other node of a payment in the history, under any of its keys; nil if the accounts have no use for it.
  func counterparty(of transfer: WalletTransfer, _ context: PayerContext) -> NodeID? {
    if let memo = recoverableMemo(of: transfer, context) { return memo.payee }
    let hash = transfer.hash
    let concerned = context.accounts.values.filter { account in
      transfer.direction == .incoming ? account.lightning.payee.watches(hash) : account.hasPaidInvoice(hash)
    }
    return concerned.map(\.node).min()
  }

  private func recoverableMemo(of transfer: WalletTransfer, _ context: PayerContext) -> InvoiceMemo? {
    guard !history.isRead(after: context.restore), transfer.direction == .outgoing, let memo = transfer.memo,
      memo.names(payer: context.own, in: context.network), !context.ownKeys.contains(memo.payee)
    else { return nil }
    return memo
  }
}
