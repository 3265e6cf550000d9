import Lightning
import LightningClient
import Market

/// Tries what the node will rely on before a wallet is connected. It moves no money, so it cannot try paying.
struct WalletTrial {
  /// What will not work, a sentence each.
  private(set) var limitations: [String] = []
  private let client: WalletClient

  /// - Parameter memo: for an invoice that nobody will pay.
  /// - Throws: if the wallet is of no use.
  init(_ client: WalletClient, memo: InvoiceMemo) async throws(Problem) {
    self.client = client
    let title = "The wallet was not connected"
    let answer = await client.ask(.describe)
    guard case .described(let abilities) = answer else {
      throw .notNow(
        title, "\(answer.failure). Check that the wallet is running, and that the connection is not revoked")
    }
    guard abilities.canPay || abilities.canReceive else {
      throw .notNow(title, "the connection needs the permission lookup_invoice, and pay_invoice or make_invoice")
    }
    if abilities.canReceive, let failure = await tryReceiving(memo) {
      guard abilities.canPay else { throw .notNow(title, "it can neither pay nor receive: \(failure)") }
      limitations.append("This wallet cannot be paid at the moment, as a provider or for a refund: \(failure).")
    }
    await tryHistory(canPay: abilities.canPay)
  }

  /// - Returns: why that has failed.
  private mutating func tryReceiving(_ memo: InvoiceMemo) async -> String? {
    let answer = await client.ask(.makeInvoice(memo))
    guard case .invoice(let invoice) = answer else { return "it has made no invoice (\(answer.failure))" }
    guard invoice.description == memo.text, invoice.millisatoshis == memo.satoshis * 1000 else {
      return "it changes an invoice's amount or description"
    }
    let record = await client.ask(.lookUp(invoice.hash))
    guard case .transfer(let transfer) = record else { return "it cannot look up its invoice (\(record.failure))" }
    return transfer.state == .settled ? "it reports an unpaid invoice as paid" : nil
  }

  private mutating func tryHistory(canPay: Bool) async {
    let answer = await client.ask(.history(.outgoing, since: .zero, offset: 0))
    guard case .transfers(let payments) = answer else {
      let restore = canPay ? " After a restore, it will pay nothing." : ""
      limitations.append(
        "Your node cannot read this wallet's history (\(answer.failure)). It cannot compare that with the accounts, and "
          + "may leave payments for you to confirm.\(restore) Allow list_transactions.")
      return
    }
    guard canPay, let payment = payments.first, await client.ask(.lookUp(payment.hash)) == .notFound else { return }
    limitations.append(
      "This wallet does not look up the payments that it has made. If an answer is lost, you will have to tell your node "
        + "the outcome with `p2pnode wallet resolve`.")
  }
}
