import Leases
import Lightning
import Market

/// What the payer or the payee of an account wants done.
package enum LightningStep {
  case call(WalletRequest)
  case store(OpenInvoice)
  case forget(PaymentHash)
  /// Sign that this node has paid an invoice.
  case enter(OpenInvoice)
  /// Countersign the entry for a payment that has arrived, if there is one.
  case confirm(WalletTransfer)
  /// Look for a payment in the wallet's history.
  case search(WalletTransfer.Direction, around: Timestamp)
}

/// One account's Lightning payments in progress, and what its two nodes have told each other about them.
package struct LightningLink: Sendable {
  /// For how long a request holds unless it is repeated.
  private static let requestMilliseconds: TimeSpan = 60_000
  /// For how long a node that has fallen silent is dialled.
  private static let dialMilliseconds: TimeSpan = 600_000

  package var payer = LightningPayer()
  package var payee = LightningPayee()
  /// Why something that is due is not being paid.
  package var obstacle: LightningProblem?
  /// When the account last had an open lease, a planned purchase or a payment under way.
  package var busyAt: Timestamp?
  /// The unused prepayment, while the account has no open lease.
  package private(set) var refund: LightningRefund?
  /// What that was derived from.
  private var refundBasis: (journalVersion: Int, advanceMicros: Int64)?
  /// The other node's last message; nil if it has sent none since the start.
  package private(set) var heard: LightningMessage?
  private var heardAt = Timestamp.zero
  private var said = LightningMessage()
  private var saidAbilities: WalletAbilities?
  private var nextRepeat = Timestamp.zero
  private var repeatCount = 0

  package init() {}

  /// Whether there is anything to review.
  package var isInUse: Bool {
    let hasHeard = heard.map { $0 != LightningMessage() } ?? false
    return hasHeard || !payer.isEmpty || !payee.invoices.isEmpty
  }

  /// What this node has to say, apart from its terms.
  package var message: LightningMessage {
    var message = LightningMessage()
    message.request = payer.request
    message.pending = payer.pending?.hash
    message.invoice = payee.stated?.invoice
    message.isSettled = payee.isSettled
    return message
  }

  package mutating func load(_ open: OpenInvoice) {
    if open.stage.isIncoming { payee.load(open) } else { payer.load(open) }
  }

  /// Continues what was begun before the other node changed its key.
  package mutating func takeOver(from former: LightningLink) {
    payer.takeOver(from: former.payer)
    for open in former.payee.invoices { payee.load(open) }
  }

  /// Derives the refund again if its basis has changed, since that takes a pass over the account's payments.
  package mutating func updateRefund(ofAdvance micros: Int64, journalVersion: Int, derive: () -> LightningRefund?) {
    guard refundBasis?.journalVersion != journalVersion || refundBasis?.advanceMicros != micros else { return }
    refundBasis = (journalVersion, micros)
    refund = micros > 0 ? derive() : nil
  }

  package mutating func hear(_ message: LightningMessage, now: Timestamp) {
    heard = message
    heardAt = now
  }

  /// The other node's message, if that is recent enough to act on its requests.
  package func recentMessage(now: Timestamp) -> LightningMessage? {
    now < heardAt + Self.requestMilliseconds ? heard : nil
  }

  /// Whether the last reading has had time to arrive, and the next purchase to be made.
  package func isIdle(_ rules: LeaseRules, now: Timestamp) -> Bool {
    busyAt.map { now >= $0 + 2 * (rules.readingMilliseconds + rules.saleLeadMilliseconds) } ?? false
  }

  package func isWorthDialling(now: Timestamp) -> Bool { now < max(heardAt, busyAt ?? .zero) + Self.dialMilliseconds }

  /// Whether the other node has to be told now: because there is news, or because an answer may have been lost.
  ///
  /// - Parameter abilities: nil while the node has no terms. A new rate alone is no news.
  package mutating func takeTurn(abilities: WalletAbilities?, isWaiting: Bool, backoff: Backoff, now: Timestamp) -> Bool
  {
    let isNews = said != message || saidAbilities != abilities
    said = message
    saidAbilities = abilities
    if isNews || !isWaiting { repeatCount = 0 }
    guard isNews || (isWaiting && now >= nextRepeat) else { return false }
    nextRepeat = now + backoff.pause(doubled: repeatCount)
    repeatCount += 1
    return true
  }
}
