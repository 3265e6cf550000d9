import Lightning
import Market
import NodeCrypto
import Payments

/// Signs the entries for Lightning payments that a wallet has reported.
extension Account {
  /// How far the date of a payment may be from that of its invoice. The date decides its month.
  private static let dateToleranceMilliseconds: TimeSpan = 86_400_000

  /// Signs that this node has paid an invoice.
  mutating func enter(
    _ hash: PaymentHash, _ memo: InvoiceMemo, to payee: NodeID, at time: Timestamp, _ context: PayerContext
  ) {
    let payment = Payment(hash, memo, payer: context.own, payee: payee, time: time, currency: context.currency)
    let isKnown = record[payment.key] != nil || journal.lightning.entries[hash]?.isIncoming == false
    guard !isKnown, (try? payment.check()) != nil else { return }
    add(.payment(.signed(payment, by: context.identity, network: context.network)), isOwn: true)
  }

  /// Countersigns the entry for a payment that has arrived, if there is one.
  mutating func confirm(_ transfer: WalletTransfer, in wallet: LightningWallet?, _ context: PayerContext) {
    let identity = context.identity
    let network = context.network
    let issued = lightning.payee.invoices.first { $0.hash == transfer.hash }?.memo
    // The invoice may have been forgotten in a restore.
    let sealed = transfer.memo.flatMap { memo in
      keys.contains { memo.isSealed(by: identity, for: $0, network: network, at: transfer.time) } ? memo : nil
    }
    guard let memo = issued ?? sealed ?? memoOfFormerKey(transfer, in: wallet, context) else { return }
    // The payer could claim the same invoice under each of its keys.
    let versions = keys.sorted().map { payer in
      Payment(transfer.hash, memo, payer: payer, payee: context.own, time: transfer.time, currency: context.currency)
    }
    let known = versions.compactMap { record[$0.key]?.payment }
    guard !journal.lightning.isAgreed(transfer.hash), known.allSatisfy({ $0.state != .agreed }) else { return }
    let claim = known.first { signed in
      var payment = signed.payment
      let isDatedRight = abs(payment.time - transfer.time) <= Self.dateToleranceMilliseconds
      payment.time = transfer.time
      return isDatedRight && versions.contains(payment)
    }
    if let claim { add(.payment(claim.confirmed(by: identity, network: network)), isOwn: true) }
  }

  /// A node that was restored with a new key has neither the former key's invoices nor a way to check their seals. So
  /// its present rate limits what such a payment is worth.
  private func memoOfFormerKey(_ transfer: WalletTransfer, in wallet: LightningWallet?, _ context: PayerContext)
    -> InvoiceMemo?
  {
    guard let memo = transfer.memo, let restore = context.restore, let wallet, let rate = wallet.rate else {
      return nil
    }
    let mayBeForgotten = transfer.time < restore.time && context.ownKeys.dropFirst().contains(memo.payee)
    let namesPayer = keys.contains { memo.names(payer: $0, in: context.network) }
    return mayBeForgotten && namesPayer && wallet.policy.tolerates(rate, below: memo.rate) ? memo : nil
  }
}
