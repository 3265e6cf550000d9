import Deposits
import Market
import NodeCrypto

/// Pays an account's ``AccountDues`` without the owner, and decides by which method.
///
/// A deposit comes first: Lightning counts it as cover, and pays only what it leaves. Lightning still takes its steps
/// first, because an invoice that may have been paid lowers the dues before a voucher is signed for the same debt.
struct AccountPayer: Sendable {
  var wallets = WalletFacts()
  var lightning = LightningAccounts()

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
