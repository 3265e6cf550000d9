import Market
import NodeAPI

/// The Lightning wallet as text.
extension DocumentText {
  func lightningSections(_ wallet: LightningDocument) -> [[String]] {
    [
      (summaryRows(wallet) + historyRows(wallet)).map(TerminalText.clean),
      wallet.payments.prefix(Self.shownTransactions).map(payment),
    ]
  }

  private func summaryRows(_ wallet: LightningDocument) -> [String] {
    let place = (wallet.network.map { " on \($0)" } ?? "") + (wallet.relay.map { ", through \($0)" } ?? "")
    var rows = ["lightning \(abilities(of: wallet))\(place)"]
    if let satoshis = wallet.balanceSatoshis {
      rows.append("balance   \(satoshis) sat" + (wallet.balanceMicros.map { ", worth \(money($0))" } ?? ""))
    }
    if let rate = wallet.rateMicros, let source = wallet.rateSource {
      rows.append("rate      \(money(rate)) per bitcoin, from \(source)")
    }
    if wallet.canPay || wallet.prepaidMicros > 0 {
      let span = DurationText.format(wallet.aheadMs)
      rows.append("prepaid   \(money(wallet.prepaidMicros)); leases are paid up to \(span) ahead")
      rows.append(
        "limit     \(wallet.spentSatoshis) of your node's \(wallet.maxPerDaySatoshis) sat a day are spent or reserved")
    }
    if wallet.state == .searching { rows.append("Reading the wallet's history for payments from before the restore.") }
    return rows
  }

  private func historyRows(_ wallet: LightningDocument) -> [String] {
    guard let matched = wallet.matchedPayments, let differences = wallet.differences else { return [] }
    guard !differences.isEmpty else {
      return matched == 0 ? [] : ["history   agrees with the accounts on the latest \(matched) of your payments"]
    }
    let rows = differences.prefix(Self.shownTransactions).map { difference in
      let side = difference.onlyIn == .wallet ? "your wallet" : "the accounts"
      let verb = difference.isIncoming ? "received" : "sent"
      return "          \(difference.satoshis) sat \(verb), only in \(side): \(difference.hash.prefix(16))"
    }
    return ["history   differs from the accounts in \(differences.count) of your latest payments"] + rows
  }

  private func abilities(of wallet: LightningDocument) -> String {
    guard wallet.state != .connecting else { return "not answering" }
    guard wallet.canPay else { return "receives, and cannot pay or refund" }
    return wallet.canReceive ? "pays and receives" : "pays, and cannot receive refunds"
  }

  /// A payment in two lines, with its hash.
  private func payment(_ payment: LightningPaymentDocument) -> String {
    let party = "\(payment.isIncoming ? "from" : "to") \(Self.short(payment.node))"
    let fee = payment.feeMillisatoshis.map { ", fee \(($0 + 999) / 1000)" } ?? ""
    let what = "\(payment.kind.rawValue) of \(money(payment.amountMicros)) (\(payment.satoshis) sat\(fee)) \(party)"
    let state = style(payment.state.rawValue, payment.state == .confirmed ? .green : .yellow)
    return "\(time.short(payment.timeMs))  \(what)  \(state)\n  \(style(payment.hash, .dim))"
  }
}
