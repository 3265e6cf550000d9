import Channels
import Deposits
import Lightning
import LightningPayments
import Market
import NodeCrypto
import Payments

/// Pays an account's ``AccountDues`` without the owner, and decides by which method.
///
/// A deposit comes first: Lightning counts it as cover, and pays only what it leaves. Lightning still takes its steps
/// first, because an invoice that may have been paid lowers the dues before a voucher is signed for the same debt.
struct AccountPayer: Sendable {
  private(set) var wallets: WalletFacts
  private(set) var lightning: LightningAccounts

  init(wallets: WalletFacts = WalletFacts(), lightning: LightningAccounts = LightningAccounts()) {
    self.wallets = wallets
    self.lightning = lightning
  }

  /// The nodes that have to stay connected until a payment is complete.
  var awaitedNodes: Set<NodeID> { wallets.awaitedProviders.union(lightning.awaited) }

  /// Takes the steps that are due in an account.
  mutating func review(
    _ account: inout Account, in context: PayerContext, now: Timestamp, into effects: inout [AccountEffect]
  ) {
    lightning.review(&account, in: context, now: now, into: &effects)
    VoucherSigner(wallets: wallets, context: context).signWhatIsDue(in: &account, now: now)
    let isAwaited = account.awaitsReceipt || Sponsor(wallets: wallets, context: context).hasRequests(for: account)
    wallets.setAwaited(account.node, isAwaited)
  }

  /// Adds what the other node of an account has to know about payments.
  func complete(_ message: inout AccountMessage, for account: Account, in context: PayerContext) {
    message.sponsorship = Sponsor(wallets: wallets, context: context).sponsorship(for: account)
    message.lightning = lightning.message(for: account, in: context)
  }

  /// Stops waiting for a key that has been replaced.
  mutating func forget(_ node: NodeID) {
    wallets.setAwaited(node, false)
    lightning.forget(node)
  }
}

// MARK: - Deposits

extension AccountPayer {
  /// - Returns: the wallet's report before this one.
  mutating func take(_ report: WalletReport, now: Timestamp) -> WalletReport? { wallets.take(report, now: now) }

  /// - Returns: what is known of the channel now, if that has changed.
  mutating func merge(_ status: ChannelStatus, isAcknowledged: Bool) -> ChannelStatus? {
    wallets.merge(status, isAcknowledged: isAcknowledged)
  }

  mutating func noteAnnouncement(of channel: ChannelID, now: Timestamp) {
    wallets.noteAnnouncement(of: channel, now: now)
  }

  mutating func closeWallets() { wallets.closeAll() }
}

// MARK: - Lightning

extension AccountPayer {
  mutating func note(_ wallet: LightningWallet?) { lightning.note(wallet) }

  /// - Returns: the nodes whose accounts have to be reviewed.
  mutating func plan(_ purchases: [NodeID: [UnbilledTime]]) -> Set<NodeID> { lightning.plan(purchases) }

  mutating func take(
    _ answer: WalletAnswer, to call: LightningCall, in account: inout Account, _ context: PayerContext, now: Timestamp,
    into effects: inout [AccountEffect]
  ) {
    lightning.take(answer, to: call, in: &account, context, now: now, into: &effects)
  }

  mutating func resolve(
    _ hash: PaymentHash, wasPaid: Bool, in account: inout Account, _ context: PayerContext, now: Timestamp,
    into effects: inout [AccountEffect]
  ) {
    lightning.resolve(hash, wasPaid: wasPaid, in: &account, context, now: now, into: &effects)
  }

  mutating func readHistory(after restore: Restore?, now: Timestamp, into effects: inout [AccountEffect]) {
    lightning.readHistory(after: restore, now: now, into: &effects)
  }

  /// - Returns: the settled transfers on a page of the wallet's history.
  mutating func takePage(_ answer: WalletAnswer, now: Timestamp) -> [WalletTransfer] {
    lightning.takePage(answer, now: now)
  }

  mutating func take(
    listed transfer: WalletTransfer, in account: inout Account, _ context: PayerContext, now: Timestamp,
    into effects: inout [AccountEffect]
  ) {
    lightning.take(listed: transfer, in: &account, context, now: now, into: &effects)
  }
}
