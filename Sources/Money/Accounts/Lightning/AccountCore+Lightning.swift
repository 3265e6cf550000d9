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
      // Another wallet may have been connected.
      if wallet?.abilities == nil { lightning.hashesDescriptions = false }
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

  /// Takes the owner's word for the outcome of a payment.
  mutating func resolvePayment(_ hash: PaymentHash, wasPaid: Bool, now: Timestamp, into effects: inout [AccountEffect])
    throws(DocumentError)
  {
    guard let open = lightningStatus.lapsedInvoices(now: now).first(where: { $0.hash == hash }),
      var account = accounts.removeValue(forKey: presentKey(of: open.node))
    else { throw .cannotSign("payment \(hash.short(16)) is not waiting for your decision") }
    var steps: [LightningStep] = []
    account.lightning.payer.resolve(hash, wasPaid: wasPaid, now: now, into: &steps)
    carryOut(steps, in: &account, now: now, into: &effects)
    accounts[account.node] = account
    proceed(account.node, now: now, into: &effects)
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
    guard !readsHashedInvoices(account.node) else { return message }
    if lightning.hashesDescriptions { message.terms?.canReceive = false }
    if message.invoice?.separateDescription.isEmpty == false { message.invoice = nil }
    return message
  }

  private func readsHashedInvoices(_ node: NodeID) -> Bool { versions[node] ?? .current >= .hashedInvoices }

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
    let abilities = lightning.wallet?.terms == nil ? nil : lightning.wallet?.abilities
    let hasTurn = account.lightning.takeTurn(
      abilities: abilities, isWaiting: isWaiting && account.replica.isShared, backoff: policy.rules.backoff, now: now)
    if hasTurn { account.compareAgain() }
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
    let mayRefund = !hasLeases && !journal.lightning.entries.isEmpty
    let advance = mayRefund ? dues(in: account).refundableAdvance : (micros: 0, isReceived: false)
    account.lightning.updateRefund(ofAdvance: advance.micros, in: journal, isReceived: advance.isReceived)
  }

  private mutating func carryOut(
    _ steps: [LightningStep], in account: inout Account, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    for step in steps {
      switch step {
      case .call(let request): effects.append(.callWallet(LightningCall(request, about: account.node, now: now)))
      case .store(let open): account.store(StoredRow(open))
      case .forget(let hash): account.store(StoredRow(.openInvoice, key: hash.bytes, bytes: nil))
      case .enter(let open):
        enter(open.hash, open.memo, to: account.node, at: min(now, open.invoice.creationTime), in: &account)
        if lightning.fees[open.hash] == nil { lightning.history.search(.outgoing, around: open.invoice.creationTime) }
      case .confirm(let transfer): confirm(transfer, in: &account)
      case .search(let direction, let time): lightning.history.search(direction, around: time)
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
    switch (call.request, answer) {
    case (.pay(let invoice, _), .paid(let fee?)): noteFee(fee, of: invoice.hash, into: &effects)
    case (.lookUp, .transfer(let transfer)): noteFee(of: transfer, into: &effects)
    case (.makeInvoice, .invoice(let invoice)): lightning.hashesDescriptions = !invoice.separateDescription.isEmpty
    default: break
    }
    let book = account.journal.lightning
    account.lightning.payer.take(
      answer, to: call, earlierPayment: { lastPayment(before: $0, besides: book) }, now: now, into: &steps)
    account.lightning.payee.take(readable(answer, by: node), to: call, now: now, into: &steps)
    carryOut(steps, in: &account, now: now, into: &effects)
    accounts[node] = account
    return [node]
  }

  private func readable(_ answer: WalletAnswer, by node: NodeID) -> WalletAnswer {
    guard case .invoice = answer, lightning.hashesDescriptions, !readsHashedInvoices(node) else { return answer }
    return .failed("node \(node.short()) has to be updated to pay the kind of invoice that it makes")
  }

  /// - Complexity: O(accounts + Lightning payments).
  private func lastPayment(before time: Timestamp, besides book: LightningBook) -> PaymentHash? {
    let books = accounts.values.map(\.journal.lightning) + [book]
    let earlier = books.flatMap { $0.payments(since: .zero) }.filter { $0.time < time }
    return earlier.max { ($0.time, $0.reference) < ($1.time, $1.reference) }?.paymentHash
  }

  private mutating func noteFee(of transfer: WalletTransfer, into effects: inout [AccountEffect]) {
    guard transfer.direction == .outgoing, transfer.state == .settled, let fee = transfer.feeMillisatoshis else {
      return
    }
    noteFee(fee, of: transfer.hash, into: &effects)
  }

  private mutating func noteFee(_ millisatoshis: Int64, of hash: PaymentHash, into effects: inout [AccountEffect]) {
    guard lightning.fees.updateValue(millisatoshis, forKey: hash) != millisatoshis, millisatoshis > 0 else { return }
    effects.append(.note([StoredRow(feeOf: hash, millisatoshis: millisatoshis)]))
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
    let issued = account.lightning.payee.invoices.first { $0.hash == transfer.hash }?.memo
    // The invoice may have been forgotten in a restore.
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

  // MARK: The history

  mutating func readHistory(now: Timestamp, into effects: inout [AccountEffect]) {
    guard let abilities = lightning.wallet?.abilities,
      let request = lightning.history.nextRequest(after: abilities.canPay ? restore : nil, now: now)
    else { return }
    effects.append(.callWallet(LightningCall(request, about: nil, now: now)))
  }

  /// Enters and confirms the payments in a page of the history. Those that are in an account already still count once.
  ///
  /// - Returns: the accounts that have to be reviewed.
  private mutating func takeHistory(_ answer: WalletAnswer, now: Timestamp, into effects: inout [AccountEffect])
    -> [NodeID]
  {
    let wasRead = lightning.history.isRead(after: restore)
    var changed: Set<NodeID> = []
    for transfer in lightning.history.take(answer, now: now) where transfer.state == .settled {
      guard let node = counterparty(of: transfer, isRestoring: !wasRead) else { continue }
      var account = accounts.removeValue(forKey: node) ?? Account(with: node, ownKeys: ownKeys)
      var steps: [LightningStep] = []
      account.lightning.payee.take(transfer, into: &steps)
      carryOut(steps, in: &account, now: now, into: &effects)
      noteFee(of: transfer, into: &effects)
      if !wasRead, transfer.direction == .outgoing, let memo = transfer.memo, memo.names(payer: own, in: network) {
        enter(transfer.hash, memo, to: memo.payee, at: min(now, transfer.time), in: &account)
      }
      accounts[node] = account
      changed.insert(node)
    }
    guard let restore, !wasRead, lightning.history.isRead(after: restore) else { return Array(changed) }
    effects.append(.note([StoredRow(historyReadAfter: restore.time)]))
    return Array(changed.union(accounts.values.filter(\.lightning.isInUse).map(\.node)))
  }

  /// The other node of a payment in the history; nil if the accounts have no use for it.
  private func counterparty(of transfer: WalletTransfer, isRestoring: Bool) -> NodeID? {
    let hash = transfer.hash
    guard transfer.direction == .outgoing else {
      return accounts.values.filter { $0.lightning.payee.watches(hash) }.map(\.node).min()
    }
    if isRestoring, let memo = transfer.memo, memo.names(payer: own, in: network), !ownKeys.contains(memo.payee) {
      return presentKey(of: memo.payee)
    }
    return accounts.values.filter { $0.hasPaidInvoice(hash) }.map(\.node).min()
  }
}
