import Leases
import Lightning
import Market
import NodeCrypto
import Records

/// Connects each account's Lightning payer and payee to its record, the wallet and the other node.
extension AccountCore {
  /// How far the date of a payment may be from that of its invoice. The date decides its month.
  private static let dateToleranceMilliseconds: Int64 = 86_400_000

  mutating func handle(_ event: LightningEvent, now: Timestamp, into effects: inout [AccountEffect]) {
    var affected: [NodeID] = []
    switch event {
    case .wallet(let wallet):
      lightning.wallet = wallet
      affected = accounts.values.filter(\.lightning.isInUse).map(\.node)
    case .planned(let planned):
      affected = Array(Set(planned.keys).union(lightning.planned.keys))
      lightning.planned = planned
    case .answered(let call, let answer):
      affected =
        call.node.map { take(answer, to: call, about: presentKey(of: $0), now: now, into: &effects) }
        ?? takeHistory(answer, now: now, into: &effects)
    }
    for node in affected.sorted() { proceed(node, restating: false, now: now, into: &effects) }
    readHistory(now: now, into: &effects)
  }

  mutating func hear(
    _ message: LightningMessage, from node: NodeID, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    let couldPay = accounts[node]?.lightning.heard?.terms?.canPay == true
    accounts[node]?.lightning.hear(message, now: now)
    if couldPay != (message.terms?.canPay == true) { reviewCredit(of: node, now: now, into: &effects) }
  }

  /// What this node has to say to the other node of an account.
  func lightningMessage(for account: Account) -> LightningMessage {
    var message = account.lightning.message
    message.terms =
      policy.admits(account.keys) || !account.isStranger || account.isWanted ? lightning.wallet?.terms : nil
    message.terms?.sellsAsPaid = credit.sellsAsPaid(to: account.node)
    return message
  }

  /// Takes the steps that are due in an account.
  mutating func reviewLightning(in account: inout Account, now: Timestamp, into effects: inout [AccountEffect]) {
    let hasPaid = !account.journal.lightning.entries.isEmpty || !account.record.waitingPayments.isEmpty
    guard account.lightning.isInUse || (hasPaid && lightning.wallet != nil) else {
      lightning.awaited.remove(account.node)
      return
    }
    var steps: [LightningStep] = []
    // This comes before any voucher is signed for the same debt.
    adoptStatedInvoice(in: &account, now: now, into: &steps)
    // What is still being written has not changed the balance yet, and an invoice is paid only once it is stored.
    if account.replica.isDurable, steps.isEmpty {
      noteActivity(in: &account, now: now)
      reviewPayments(in: &account, now: now, into: &steps)
      reviewInvoices(in: &account, now: now, into: &steps)
    }
    carryOut(steps, in: &account, now: now, into: &effects)

    let link = account.lightning
    let isWaiting = link.payer.request != nil || link.payer.pending != nil || link.obstacle != nil
    let backoff = policy.rules.backoff
    if account.lightning.takeTurn(isWaiting: isWaiting && account.replica.isShared, backoff: backoff, now: now) {
      account.compareAgain()
    }
    let awaitsRefund = link.refund?.isOwedByThisNode == false && link.heard?.terms?.canPay == true
    let isUnfinished = isWaiting || !account.journal.lightning.unconfirmed.isEmpty || awaitsRefund
    if isUnfinished, link.isWorthDialling(now: now) {
      lightning.awaited.insert(account.node)
    } else {
      lightning.awaited.remove(account.node)
    }
  }

  private func noteActivity(in account: inout Account, now: Timestamp) {
    let journal = account.journal
    let hasLeases = journal.bookedMicros > 0 || journal.soldAheadMicros > 0 || lightning.planned[account.node] != nil
    if hasLeases || account.lightning.busyAt == nil { account.lightning.busyAt = now }
    let net = journal.lightning.netReceivedMicros
    let mayRefund = !hasLeases && net != 0 && doubt(about: account) == nil
    let advances = !mayRefund ? nil : net > 0 ? Advances.received(in: journal) : paidAdvances(in: account)
    account.lightning.updateRefund(ofAdvance: advances?.outsideChannelsMicros ?? 0, in: journal, isReceived: net > 0)
  }

  private func carryOut(
    _ steps: [LightningStep], in account: inout Account, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    for step in steps {
      switch step {
      case .call(let request): effects.append(.callWallet(LightningCall(request, about: account.node, now: now)))
      case .store(let open): account.store(StoredRow(open))
      case .forget(let hash): account.store(StoredRow(.openInvoice, key: hash.bytes, bytes: nil))
      case .enter(let open):
        enter(open.hash, open.memo, to: account.node, at: min(now, open.invoice.creationTime), in: &account)
      case .confirm(let transfer): confirm(transfer, in: &account)
      }
    }
  }

  /// - Returns: the accounts that have changed.
  private mutating func take(
    _ answer: WalletAnswer, to call: LightningCall, about node: NodeID, now: Timestamp,
    into effects: inout [AccountEffect]
  ) -> [NodeID] {
    guard var account = accounts.removeValue(forKey: node) else { return [] }
    var steps: [LightningStep] = []
    account.lightning.payer.take(answer, to: call, now: now, into: &steps)
    account.lightning.payee.take(answer, to: call, now: now, into: &steps)
    carryOut(steps, in: &account, now: now, into: &effects)
    accounts[node] = account
    return [node]
  }

  // MARK: Paying

  /// The other node's invoice, if it is addressed to this one and is not in the account.
  private func statedInvoice(in account: Account, as stage: OpenInvoice.Stage, now: Timestamp) -> OpenInvoice? {
    guard let invoice = account.lightning.heard?.invoice, account.journal.lightning.entries[invoice.hash] == nil,
      let open = OpenInvoice(invoice, with: account.node, stage, now: now), account.keys.contains(open.memo.payee),
      ownKeys.contains(where: { open.memo.names(payer: $0, in: network) })
    else { return nil }
    return open
  }

  private func adoptStatedInvoice(in account: inout Account, now: Timestamp, into steps: inout [LightningStep]) {
    let isSettled = account.lightning.heard?.isSettled == true
    // Without a wallet to ask, an unpaid invoice would keep its amount from being paid in any other way.
    guard isSettled || lightning.wallet != nil, let open = statedInvoice(in: account, as: .adopted, now: now) else {
      return
    }
    account.lightning.payer.adopt(open, isSettled: isSettled, isRestored: restore != nil, into: &steps)
  }

  private func reviewPayments(in account: inout Account, now: Timestamp, into steps: inout [LightningStep]) {
    let book = account.journal.lightning
    let heard = account.lightning.heard
    let settled = heard?.isSettled == true ? heard?.invoice?.hash : nil
    let hasWallet = lightning.wallet?.abilities != nil
    account.lightning.payer.followUp(book, settled: settled, hasWallet: hasWallet, now: now, into: &steps)
    account.lightning.obstacle = nil
    let mayBegin = account.lightning.payer.isIdle && book.unconfirmed.isEmpty
    guard mayBegin, let due = LightningDues(core: self, account: account, now: now).payment else {
      return account.lightning.payer.withdrawRequest()
    }
    do throws(LightningProblem) {
      let affordable = try LightningLimits(core: self, account: account, now: now).affordablePart(of: due)
      let stated = statedInvoice(in: account, as: .paying, now: now)
      let payable = stated.flatMap { isPayable($0, for: due) ? $0 : nil }
      account.lightning.payer.pursue(affordable, stated: heard?.invoice?.hash, payable: payable, now: now, into: &steps)
    } catch {
      account.lightning.obstacle = error
      account.lightning.payer.withdrawRequest()
    }
  }

  private func isPayable(_ open: OpenInvoice, for due: DuePayment) -> Bool {
    guard let wallet = lightning.wallet, open.invoice.network == wallet.abilities?.network else { return false }
    return due.fixedRate.map { open.memo.rate == $0 } ?? (wallet.objection(to: open.memo.rate) == nil)
  }

  private func enter(
    _ hash: PaymentHash, _ memo: InvoiceMemo, to payee: NodeID, at time: Timestamp, in account: inout Account
  ) {
    let payment = Payment(hash, memo, payer: own, payee: payee, time: time, currency: currency)
    let isKnown = account.record[payment.key] != nil || account.journal.lightning.entries[hash]?.isIncoming == false
    guard !isKnown, (try? payment.check()) != nil else { return }
    account.add(.payment(.signed(payment, by: identity, network: network)), isOwn: true)
  }

  // MARK: Being paid

  private mutating func reviewInvoices(in account: inout Account, now: Timestamp, into steps: inout [LightningStep]) {
    let message = account.lightning.recentMessage(now: now)
    let isStranger = account.isStranger && !policy.isKnown(account.keys)
    let canReceive = lightning.wallet?.abilities?.canReceive == true
    let claims = account.lightningClaims.filter { $0.payee == own }.compactMap(\.paymentHash).sorted()
    account.lightning.payee.followUp(
      account.journal.lightning, claims: claims, pending: message?.pending,
      mayCall: { canReceive && (!isStranger || lightning.strangers.take(now: now)) }, now: now, into: &steps)

    guard canReceive, let request = message?.request, account.lightning.payee.needsInvoice(for: request, now: now),
      let rate = invoiceRate(for: request, in: account, now: now), !isStranger || lightning.strangers.take(now: now)
    else { return }
    let memo = InvoiceMemo(
      request.purpose, satoshis: rate.satoshis(for: request.micros, as: request.purpose), rate: rate,
      payer: account.node, payee: identity, network: network, now: now)
    if Payment.amounts.contains(memo.micros) { account.lightning.payee.issue(memo, now: now, into: &steps) }
  }

  /// The rate at which this node would credit a payment; nil if it does not want it.
  private func invoiceRate(for request: InvoiceRequest, in account: Account, now: Timestamp) -> BitcoinRate? {
    guard request.purpose == .refund else { return lightningMessage(for: account).terms?.rate }
    guard let refund = account.lightning.refund, !refund.isOwedByThisNode, request.micros <= refund.micros else {
      return nil
    }
    return LightningDues(core: self, account: account, now: now).isIdle ? refund.rate : nil
  }

  private func confirm(_ transfer: WalletTransfer, in account: inout Account) {
    let issued = account.lightning.payee.issued.flatMap { $0.hash == transfer.hash ? $0.memo : nil }
    // The invoice may have been replaced, or forgotten in a restore.
    let sealed = transfer.memo.flatMap { memo in
      account.keys.contains { memo.isSealed(by: identity, for: $0, network: network, at: transfer.time) } ? memo : nil
    }
    guard let memo = issued ?? sealed else { return }
    // The payer could claim the same invoice under each of its keys.
    let versions = account.keys.sorted().map { payer in
      Payment(transfer.hash, memo, payer: payer, payee: own, time: transfer.time, currency: currency)
    }
    let known = versions.compactMap { account.record[$0.key]?.payment }
    guard !account.journal.lightning.isAgreed(transfer.hash), known.allSatisfy({ $0.state != .agreed }) else { return }
    let claim = known.first { signed in
      var payment = signed.payment
      let isDatedRight = abs(payment.time - transfer.time) <= Self.dateToleranceMilliseconds
      payment.time = transfer.time
      return isDatedRight && versions.contains(payment)
    }
    if let claim { account.add(.payment(claim.confirmed(by: identity, network: network)), isOwn: true) }
  }

  // MARK: After a restore

  mutating func readHistory(now: Timestamp, into effects: inout [AccountEffect]) {
    guard let restore, lightning.wallet?.abilities?.canPay == true,
      let request = lightning.history.nextRequest(after: restore, now: now)
    else { return }
    effects.append(.callWallet(LightningCall(request, about: nil, now: now)))
  }

  /// Enters the payments in a page of the history. Those that the other node has confirmed still count once.
  ///
  /// - Returns: the accounts that have to be reviewed.
  private mutating func takeHistory(_ answer: WalletAnswer, now: Timestamp, into effects: inout [AccountEffect])
    -> [NodeID]
  {
    guard let restore else { return [] }
    var changed: Set<NodeID> = []
    for transfer in lightning.history.take(answer, after: restore, now: now) {
      guard let memo = transfer.memo, !transfer.isIncoming, transfer.state == .settled,
        memo.names(payer: own, in: network), !ownKeys.contains(memo.payee)
      else { continue }
      let node = presentKey(of: memo.payee)
      var account = accounts.removeValue(forKey: node) ?? Account(with: node, ownKeys: ownKeys)
      enter(transfer.hash, memo, to: memo.payee, at: min(now, transfer.time), in: &account)
      accounts[node] = account
      changed.insert(node)
    }
    guard lightning.history.isRead(after: restore) else { return Array(changed) }
    effects.append(.note([StoredRow(historyReadAfter: restore)]))
    return accounts.values.filter(\.lightning.isInUse).map(\.node)
  }
}
