import Accounts
import Lightning
import LightningClient
import LightningPayments
import Market
import NodeAPI
import NodeCrypto
import WalletConnect

/// The Lightning wallet as the API and the notices show it.
extension LightningRuntime: NoticeSource {
  private static let shownPayments = 50

  func findings(unknownTo board: NoticeBoard, now: Timestamp) -> Findings? {
    // A wallet that restarts, or a relay that drops a connection, is not worth a notice.
    let isBriefSilence = watch.map { now < $0.answeredAt + LightningStatus.graceMilliseconds } ?? false
    return Findings(problems: notices(now: now).filter { !isBriefSilence || !$0.key.subject.isEmpty })
  }

  private func notices(now: Timestamp) -> [Notice] {
    let status = ledger.core.accounts.lightningStatus
    let unpaid = status.problems(now: now).map { node, problem in
      let message = "Lightning payments to \(node.short()) are held up. \(text.sentence(problem))"
      return Notice(.lightning, subject: node.hex, message, counterparty: node)
    }
    return (settings == nil ? [] : walletNotices(status, now: now)) + unpaid
  }

  private func walletNotices(_ status: LightningStatus, now: Timestamp) -> [Notice] {
    guard let watch else {
      let message = "This node's key cannot decrypt lightning.connection. Run `p2pnode wallet connect` again."
      return [Notice(.lightning, subject: "connection", message)]
    }
    if let failure = watch.failure {
      let advice = "Check that it is running. If you have revoked the connection, run `p2pnode wallet connect`."
      return [Notice(.lightning, "Your Lightning wallet is not answering: \(failure). \(advice)")]
    }
    var notices: [Notice] = []
    if let wallet = status.wallet, let network = wallet.abilities?.network, wallet.rate == nil {
      let failure = watch.rateSource.map { "\($0) gives none (\(watch.rateFailure ?? "no answer"))" }
      let message = "Lightning needs a bitcoin rate, and \(failure ?? "\(network) has no default"). Set lightning.rate."
      notices.append(Notice(.lightning, subject: "rate", message))
    }
    if let failure = status.historyFailure {
      let message =
        "After its restore, the node pays nothing by Lightning until it has read your wallet's history, which fails: "
        + "\(failure). The connection needs the permission list_transactions."
      notices.append(Notice(.lightning, subject: "history", message))
    }
    if let failure = status.invoicingFailure(now: now) {
      notices.append(Notice(.lightning, subject: "invoice", "Your Lightning wallet has made no invoice: \(failure)."))
    }
    return notices
  }

  func describe(in document: inout WalletDocument) async {
    await readRecentHistory()
    let relay = await watch?.client.relay
    let now = ledger.clock.now
    document.problems += notices(now: now).map(\.message)
    let accounts = ledger.core.accounts
    let status = accounts.lightningStatus
    guard let policy = settings?.policy else { return }
    let wallet = status.wallet ?? LightningWallet(policy: policy)
    let state: WalletDocument.State = status.isReadingHistory ? .searching : .ready
    var lightning = LightningDocument(state: wallet.abilities == nil || watch?.failure != nil ? .connecting : state)
    lightning.relay = relay?.host
    lightning.network = wallet.abilities.map { "\($0.network)" }
    lightning.canPay = wallet.abilities?.canPay == true
    lightning.canReceive = wallet.abilities?.canReceive == true
    lightning.balanceSatoshis = wallet.balanceSatoshis
    lightning.balanceMicros = wallet.balanceSatoshis.flatMap { wallet.rate?.worth(ofSatoshis: $0) }
    lightning.prepaidMicros = status.prepaidMicros
    lightning.rateMicros = wallet.rate?.micros
    lightning.rateSource = watch?.rateSource?.description
    lightning.spentSatoshis = status.spentSatoshis(now: now)
    lightning.maxPerDaySatoshis = policy.maxPerDaySatoshis
    lightning.aheadMs = policy.aheadMilliseconds
    let entered = accounts.counterparties.flatMap { node in
      accounts.journal(of: node).lightning.entries.values.map { LightningPaymentDocument($0, with: node, status) }
    }
    let payments = status.pendingInvoices.map(LightningPaymentDocument.init) + entered
    lightning.payments = Array(
      payments.sorted { ($0.timeMs, $0.hash) > ($1.timeMs, $1.hash) }.prefix(Self.shownPayments))
    if let listings = watch?.history.listings {
      let comparison = HistoryComparison(listings, with: accounts)
      lightning.matchedPayments = comparison.matchCount
      lightning.differences = comparison.differences.map(LightningDifferenceDocument.init)
    }
    document.lightning = lightning
  }
}

extension LightningPaymentDocument {
  fileprivate init(_ open: OpenInvoice) {
    let kind: Kind = open.memo.purpose == .refund ? .refund : .payment
    self.init(hash: open.hash.hex, node: open.node.hex, kind: kind, isIncoming: false)
    timeMs = open.invoice.creationTime
    amountMicros = open.memo.micros
    satoshis = open.memo.satoshis
    state = open.stage == .refused ? .failed : .pending
  }

  fileprivate init(_ entry: LightningBook.Entry, with node: NodeID, _ status: LightningStatus) {
    let payment = entry.signed.payment
    let kind: Kind = payment.kind == .refund ? .refund : .payment
    self.init(hash: payment.reference, node: node.hex, kind: kind, isIncoming: entry.isIncoming)
    timeMs = payment.time
    amountMicros = payment.micros
    satoshis = payment.sent
    feeMillisatoshis = entry.isIncoming ? nil : status.routingFee(of: payment)?.millisatoshis
    state =
      switch entry.signed.state {
      case .claimed: .pending
      case .declined: .failed
      case .agreed: .confirmed
      }
  }
}

extension LightningDifferenceDocument {
  fileprivate init(_ difference: HistoryComparison.Difference) {
    self.init(
      hash: difference.hash.hex, isIncoming: difference.direction == .incoming, satoshis: difference.satoshis,
      onlyIn: difference.side == .wallet ? .wallet : .accounts)
  }
}
