import Lightning
import LightningPayments
import Market

/// Decides which of the other node's invoices an account's payer pursues. Like ``LightningDues``, it holds copies.
struct InvoicePaying {
  let payments: LightningAccounts
  let context: PayerContext
  let now: Timestamp

  private var wallet: LightningWallet? { payments.wallet }

  func adoptStatedInvoice(in account: inout Account, into steps: inout [LightningStep]) {
    let isSettled = account.lightning.heard?.isSettled == true
    // Without a wallet to ask, an unpaid invoice would keep its amount from being paid in any other way.
    guard isSettled || wallet != nil, let open = statedInvoice(in: account, as: .adopted) else { return }
    account.lightning.payer.adopt(open, isSettled: isSettled, isRestored: context.restore != nil, into: &steps)
  }

  func review(_ account: inout Account, into steps: inout [LightningStep]) {
    let book = account.journal.lightning
    let heard = account.lightning.heard
    let settled = heard?.isSettled == true ? heard?.invoice?.hash : nil
    let isRentDue = dues(in: account).hasRentToPay
    account.lightning.payer.followUp(
      book, settled: settled, hasWallet: wallet?.abilities != nil, isRentDue: isRentDue, now: now, into: &steps)
    account.lightning.obstacle = nil
    let mayBegin = account.lightning.payer.isIdle && book.unconfirmed.isEmpty
    guard mayBegin, let due = dues(in: account).payment else { return account.lightning.payer.withdrawRequest() }
    do throws(LightningProblem) {
      let affordable = try LightningLimits(payments: payments, context: context, account: account, now: now)
        .affordablePart(of: due)
      let payable = statedInvoice(in: account, as: .paying).flatMap { isPayable($0, for: due) ? $0 : nil }
      account.lightning.payer.pursue(affordable, stated: heard?.invoice?.hash, payable: payable, now: now, into: &steps)
    } catch {
      account.lightning.obstacle = error
      account.lightning.payer.withdrawRequest()
    }
  }

  private func dues(in account: Account) -> LightningDues {
    LightningDues(payments: payments, context: context, account: account, now: now)
  }

  /// The other node's invoice, if it is addressed to this one and is not in the account.
  private func statedInvoice(in account: Account, as stage: OpenInvoice.Stage) -> OpenInvoice? {
    guard let invoice = account.lightning.heard?.invoice, account.journal.lightning.entries[invoice.hash] == nil,
      let open = OpenInvoice(invoice, with: account.node, stage, now: now), account.keys.contains(open.memo.payee),
      context.ownKeys.contains(where: { open.memo.names(payer: $0, in: context.network) })
    else { return nil }
    return open
  }

  private func isPayable(_ open: OpenInvoice, for due: DuePayment) -> Bool {
    guard let wallet, open.invoice.network == wallet.abilities?.network else { return false }
    return due.fixedRate.map { open.memo.rate == $0 } ?? (wallet.objection(to: open.memo.rate) == nil)
  }
}
