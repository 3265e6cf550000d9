import Channels
import Invoicing
import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement

/// What a node takes from the other node's messages, and how much strangers can make it keep.
extension AccountCore {
  /// The most accounts that are kept for nodes with which nothing was traded or paid.
  static let maximumStrangers = 2000
  /// The most payments of one author that wait for the other's signature.
  static let maximumWaitingPayments = 16
  /// The most corrections that are signed without the owner, beyond one for each trade.
  private static let maximumCorrections = 1000
  /// The room for the other node's invoices in any account, in bytes.
  private static let baseInvoiceBytes = 64_000
  /// The further room for each trade and correction: enough to bill it alone, cancel that, and bill it again.
  private static let invoiceBytesPerEntry = 2000
  /// The vouchers that any account may hold. Each lease and each acknowledged channel makes room for more.
  private static let baseVouchers = 32
  private static let vouchersPerCharge = 4
  /// How far back a payment may be dated and still be signed without the owner. Its date decides its month.
  public static let paymentAgeMilliseconds: TimeSpan = 7 * 86_400_000

  mutating func receive(
    _ message: AccountMessage, from node: NodeID, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    guard var account = accounts.removeValue(forKey: node) else { return }
    let before = account.theirConditions
    do throws(DocumentError) {
      try takeConditions(of: message, into: &account)
      if let error = takeEntries(of: message, into: &account, now: now) { effects.append(.refuse(node, error)) }
      account.heard(message, now: now)
    } catch {
      effects.append(.refuse(node, error))
    }
    let stated = account.theirConditions
    accounts[node] = account
    guard stated != before else { return }
    reviewCredit(of: node, now: now, into: &effects)
    if let term = stated?.terms?.earlyEnd, term != before?.terms?.earlyEnd {
      effects.append(.termStated(term, by: node))
    }
  }

  private func takeConditions(of message: AccountMessage, into account: inout Account) throws(DocumentError) {
    for (author, signed) in message.conditions.sorted(by: { $0.key < $1.key })
    where signed != account.record.conditions[author] {
      let reader = signed.statement.reader
      guard Set([author, reader]) == [own, account.node] else {
        throw .stranger(account.node, allowed: author == own ? reader : author)
      }
      try signed.verifySignature(network: network)
      account.add(signed)
    }
    if message.isOpen { account.open() }
  }

  /// - Returns: what is wrong with the first invalid entry. The others are still taken.
  private func takeEntries(of message: AccountMessage, into account: inout Account, now: Timestamp) -> DocumentError? {
    var firstError = message.unreadableEntries.first
    // Other entries refer to charges, and receipts to vouchers.
    func stage(_ entry: AccountEntry) -> Int { entry.charge != nil ? 0 : entry.voucher != nil ? 1 : 2 }
    for entry in message.sortedEntries.sorted(by: { stage($0) < stage($1) }) {
      do {
        try take(entry, into: &account, now: now)
      } catch {
        firstError = firstError ?? error
      }
    }
    return firstError
  }

  private func take(_ entry: AccountEntry, into account: inout Account, now: Timestamp) throws(DocumentError) {
    let known = account.record[entry.key]
    guard known == nil || known?.merged(with: entry) != nil else { return }
    // The feeds may not have shown yet that one of its keys belongs to one of the two owners.
    guard counterparty(of: entry.parties) == account.node else { return }
    guard try isAcceptable(entry, isNew: known == nil, in: account, now: now) else { return }
    try entry.verify(network: network, known: known)
    if let signed = entry.payment, known == nil, signsUnasked(signed, in: account, now: now) {
      account.add(.payment(signed.confirmed(by: identity, network: network)), isOwn: true)
    } else {
      account.add(entry, isOwn: false)
    }
  }

  /// Whether an entry is taken now. One that is not may be taken in a later comparison.
  private func isAcceptable(_ entry: AccountEntry, isNew: Bool, in account: Account, now: Timestamp)
    throws(DocumentError) -> Bool
  {
    switch entry {
    case .charge(let charge):
      try checkCurrency(charge.sale.terms.currency)
      return true
    case .waiver(let signed):
      guard let charge = account.record[AccountEntry.key(ofCharge: signed.statement.trade)]?.charge else {
        return false
      }
      return ownKeys.contains(signed.signer) == ownKeys.contains(charge.sale.terms.provider)
    case .invoice(let signed):
      try checkCurrency(signed.statement.currency)
      return ownKeys.contains(signed.statement.seller.node) || acceptsInvoice(signed, in: account, now: now)
    case .voucher(let signed):
      return accepts(signed, isNew: isNew, in: account, now: now)
    case .deposit(let signed):
      return accepts(signed, in: account)
    case .claim(let claim):
      return accepts(claim, isNew: isNew, in: account, now: now)
    case .payment(let signed):
      let payment = signed.payment
      try checkCurrency(payment.currency)
      guard signed.state == .claimed, !ownKeys.contains(payment.author) else { return true }
      guard payment.time <= now + policy.rules.skewMilliseconds else { return false }
      // A correction replaces no payment, and is not for a stranger.
      if payment.kind == .correction, !isNew || !account.record.allowsCorrections { return false }
      let waiting = account.record.waitingPayments.values.count { !ownKeys.contains($0.author) }
      return !isNew || waiting < Self.maximumWaitingPayments
    }
  }

  private func accepts(_ signed: Signed<Voucher>, isNew: Bool, in account: Account, now: Timestamp) -> Bool {
    let isOwn = ownKeys.contains(signed.signer)
    let renterKeys = isOwn ? Set(ownKeys) : account.keys
    let providerKeys = isOwn ? account.keys : Set(ownKeys)
    let salt = signed.statement.channel.salt
    guard salt.hasRenter(among: renterKeys), salt.hasProvider(among: providerKeys) else { return false }
    guard !isOwn else { return true }
    let record = account.record
    let room = Self.baseVouchers + Self.vouchersPerCharge * record.chargeCount + record.receiptCount
    return signed.statement.time <= now + policy.rules.skewMilliseconds && (!isNew || record.voucherCount < room)
  }

  private func accepts(_ signed: Signed<DepositReceipt>, in account: Account) -> Bool {
    guard !ownKeys.contains(signed.signer) else { return true }
    return account.record.channels[signed.statement.channel]?.salt.hasRenter(among: ownKeys) == true
  }

  /// The other node signs its invoices alone, so the room for them grows only with what there is to bill.
  private func acceptsInvoice(_ signed: Signed<Invoice>, in account: Account, now: Timestamp) -> Bool {
    let record = account.record
    guard record.chargeCount > 0 || record.hasAgreedPayment || account.hasClaims else { return false }
    guard signed.statement.issueDate <= CalendarDate(of: now + policy.rules.skewMilliseconds) else { return false }
    let usedBytes = record.invoiceBytes.filter { !ownKeys.contains($0.key) }.values.reduce(0, +)
    let billableCount = record.chargeCount + record.correctionCount
    return usedBytes + signed.bytes.count <= Self.baseInvoiceBytes + billableCount * Self.invoiceBytesPerEntry
  }

  private func checkCurrency(_ other: String) throws(DocumentError) {
    guard other == currency else { throw .field("currency", value: other, allowed: currency) }
  }

  /// A correction is in this node's favour, so it is signed without asking the owner, unless it is backdated.
  private func signsUnasked(_ signed: SignedPayment, in account: Account, now: Timestamp) -> Bool {
    let payment = signed.payment
    guard payment.kind == .correction, signed.state == .claimed, payment.payer == own else { return false }
    let isWithinBounds = account.record.correctionCount < Self.maximumCorrections + account.record.chargeCount
    return isWithinBounds && payment.time >= now - Self.paymentAgeMilliseconds
  }

  // MARK: Strangers

  /// Makes sure that there is an account with a node that has written or that the owner asks about.
  mutating func use(_ node: NodeID, now: Timestamp, into effects: inout [AccountEffect]) {
    if accounts[node] == nil, accounts.count >= Self.maximumStrangers { evictStrangers(into: &effects) }
    ensureAccount(with: node)
    accounts[node]?.lastUse = now
  }

  /// Keys are free, so the oldest strangers make room for new ones. A payer sends an evicted payment again, because its
  /// node keeps comparing the account.
  private mutating func evictStrangers(into effects: inout [AccountEffect]) {
    let strangers = accounts.values.filter(\.isStranger)
    guard strangers.count >= Self.maximumStrangers else { return }
    func importance(_ account: Account) -> (Int, Timestamp, NodeID) {
      let rank = !account.record.waitingPayments.isEmpty ? 2 : account.isOpen ? 1 : 0
      return (rank, account.lastUse, account.node)
    }
    for account in strangers.sorted(by: { importance($0) < importance($1) }).prefix(Self.maximumStrangers / 10) {
      accounts[account.node] = nil
      numbers.release(account.number)
      credit.forget(account.node)
      claims.forget(account.node, keys: account.keys)
      if account.isOpen { effects.append(.note(account.deletion(own: own))) }
    }
  }
}
