import Channels
import Deposits
import Leases
import Lightning
import LightningPayments
import Market
import NodeCrypto
import Records

/// Passes events to ``AccountPayer``, together with the accounts that they concern.
extension AccountCore {
  var payerContext: PayerContext {
    PayerContext(
      identity: identity, network: network, currency: currency, ownKeys: ownKeys, policy: policy, credit: credit,
      restore: restore, accounts: accounts)
  }

  var wallets: WalletFacts { payer.wallets }
  var sponsor: Sponsor { Sponsor(wallets: wallets, context: payerContext) }

  func dues(in account: Account) -> AccountDues { payerContext.dues(in: account) }

  // MARK: Deposits

  /// Whether a provider would submit this node's deposits. One that has not been asked yet is expected to.
  public func paysGas(_ provider: NodeID) -> Bool {
    accounts[provider]?.heardSponsorship?.sponsorship.paysGas ?? true
  }

  /// Whether the present wallet's tokens could not follow the node to a new key.
  public var hasImmovableTokens: Bool { wallets.reports.values.contains { $0.hasImmovableTokens && !$0.isHandingOver } }

  /// Notes whether a rented lease has to be paid in advance, because it runs unattended on a machine that was checked.
  mutating func noteAttendance(of lease: LeaseView) {
    let record = lease.record
    let provider = presentKey(of: lease.sale.terms.provider)
    if record.isUnattended, record.isAccepted || record.isUnattendedExtension, !record.hasEnd {
      accounts[provider]?.unattendedLeases[lease.sale.trade] = (lease.sale.terms.end, lease.finalMicros)
    } else {
      accounts[provider]?.unattendedLeases[lease.sale.trade] = nil
    }
  }

  mutating func hear(_ sponsorship: Sponsorship, from node: NodeID, now: Timestamp, into effects: inout [AccountEffect])
  {
    guard sponsorship != accounts[node]?.heardSponsorship?.sponsorship else { return }
    accounts[node]?.heardSponsorship = HeardSponsorship(sponsorship: sponsorship, since: now)
    if sponsorship.hasRequests { effects.append(.wakeWallet) }
  }

  /// Sends a wallet's requests when they change, and again whenever it has read the chain, since messages can be lost.
  mutating func sendRequests(
    of report: WalletReport, after earlier: WalletReport?, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    let asked = report.authorizations.map(\.channel) + report.requestedRefunds
    let askedBefore = earlier.map { $0.authorizations.map(\.channel) + $0.requestedRefunds } ?? []
    guard asked != askedBefore || (!asked.isEmpty && report.channels != nil) else { return }
    for node in accounts.keys.sorted() {
      let keys = accounts[node]?.keys ?? []
      guard (asked + askedBefore).contains(where: { $0.salt.hasProvider(among: keys) }) else { continue }
      accounts[node]?.compareAgain()
      proceed(node, now: now, into: &effects)
    }
  }

  // MARK: Lightning

  mutating func hear(
    _ message: LightningMessage, from node: NodeID, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    let couldPay = accounts[node]?.lightning.heard?.terms?.canPay == true
    accounts[node]?.lightning.hear(message, now: now)
    if couldPay != (message.terms?.canPay == true) { reviewCredit(of: node, now: now, into: &effects) }
  }

  mutating func handle(_ event: LightningEvent, now: Timestamp, into effects: inout [AccountEffect]) {
    var affected: Set<NodeID> = []
    switch event {
    case .wallet(let wallet):
      payer.lightning.wallet = wallet
      affected = lightningUsers
    case .planned(let purchases):
      affected = payer.lightning.plan(purchases)
    case .answered(let call, let answer):
      guard let node = call.node.map(presentKey(of:)) else {
        affected = takeHistory(answer, now: now, into: &effects)
        break
      }
      guard var account = accounts.removeValue(forKey: node) else { break }
      payer.lightning.take(answer, to: call, in: &account, payerContext, now: now, into: &effects)
      accounts[node] = account
      affected = [node]
    }
    for node in affected.sorted() { proceed(node, restating: false, now: now, into: &effects) }
    payer.lightning.readHistory(after: restore, now: now, into: &effects)
  }

  /// Takes the owner's word for the outcome of a payment.
  mutating func resolvePayment(_ hash: PaymentHash, wasPaid: Bool, now: Timestamp, into effects: inout [AccountEffect])
    throws(DocumentError)
  {
    guard let open = lightningStatus.lapsedInvoices(now: now).first(where: { $0.hash == hash }),
      var account = accounts.removeValue(forKey: presentKey(of: open.node))
    else { throw .cannotSign("payment \(hash.short(16)) is not waiting for your decision") }
    payer.lightning.resolve(hash, wasPaid: wasPaid, in: &account, payerContext, now: now, into: &effects)
    accounts[account.node] = account
    proceed(account.node, now: now, into: &effects)
  }

  private var lightningUsers: Set<NodeID> { Set(accounts.values.filter(\.lightning.isInUse).map(\.node)) }

  /// - Returns: the accounts that have to be reviewed.
  private mutating func takeHistory(_ answer: WalletAnswer, now: Timestamp, into effects: inout [AccountEffect])
    -> Set<NodeID>
  {
    let wasRead = payer.lightning.history.isRead(after: restore)
    var changed: Set<NodeID> = []
    for transfer in payer.lightning.takePage(answer, now: now) {
      guard let node = payer.lightning.counterparty(of: transfer, payerContext).map(presentKey(of:)) else { continue }
      var account = accounts.removeValue(forKey: node) ?? Account(with: node, ownKeys: ownKeys)
      payer.lightning.take(listed: transfer, in: &account, payerContext, now: now, into: &effects)
      accounts[node] = account
      changed.insert(node)
    }
    guard let restore, !wasRead, payer.lightning.history.isRead(after: restore) else { return changed }
    effects.append(.note([StoredRow(historyReadAfter: restore.time)]))
    return changed.union(lightningUsers)
  }
}
