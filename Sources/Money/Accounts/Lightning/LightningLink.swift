import Lightning
import Market
import NodeCrypto
import Records

/// What the payer or the payee of an account wants done.
enum LightningStep {
  case call(WalletRequest)
  case store(OpenInvoice)
  case forget(PaymentHash)
  /// Sign that this node has paid an invoice.
  case enter(OpenInvoice)
  /// Countersign the entry for a payment that has arrived, if there is one.
  case confirm(WalletTransfer)
}

/// One account's Lightning payments in progress, and what its two nodes have told each other about them.
struct LightningLink: Sendable {
  /// For how long a request holds unless it is repeated.
  private static let requestMilliseconds: Int64 = 60_000
  /// For how long a node that has fallen silent is dialled.
  private static let dialMilliseconds: Int64 = 600_000

  var payer = LightningPayer()
  var payee = LightningPayee()
  /// Why something that is due is not being paid.
  var obstacle: LightningProblem?
  /// When the account last had an open lease, a planned purchase or a payment under way.
  var busyAt: Timestamp?
  /// The unused prepayment, while the account has no open lease.
  private(set) var refund: LightningRefund?
  /// What that was derived from.
  private var refundBasis: (journalVersion: Int, advanceMicros: Int64)?
  /// The other node's last message; nil if it has sent none since the start.
  private(set) var heard: LightningMessage?
  private var heardAt = Timestamp.zero
  private var said = LightningMessage()
  private var nextRepeat = Timestamp.zero
  private var repeatCount = 0

  /// Whether there is anything to review.
  var isInUse: Bool { heard ?? LightningMessage() != LightningMessage() || !payer.isEmpty || payee.issued != nil }

  /// What this node has to say, apart from its terms.
  var message: LightningMessage {
    var message = LightningMessage()
    message.request = payer.request
    message.pending = payer.pending?.hash
    message.invoice = payee.issued?.invoice
    message.isSettled = payee.isSettled
    return message
  }

  mutating func load(_ open: OpenInvoice) { if open.stage == .issued { payee.load(open) } else { payer.load(open) } }

  /// Continues what was begun before the other node changed its key.
  mutating func takeOver(from former: LightningLink) {
    payer.takeOver(from: former.payer)
    if payee.issued == nil, let issued = former.payee.issued { payee.load(issued) }
  }

  /// Derives the refund again if its basis has changed, since that takes a pass over the account's payments.
  mutating func updateRefund(ofAdvance micros: Int64, in journal: Journal, isReceived: Bool) {
    guard refundBasis?.journalVersion != journal.version || refundBasis?.advanceMicros != micros else { return }
    refundBasis = (journal.version, micros)
    refund = micros > 0 ? LightningRefund(ofAdvance: micros, in: journal, isReceived: isReceived) : nil
  }

  mutating func hear(_ message: LightningMessage, now: Timestamp) {
    heard = message
    heardAt = now
  }

  /// The other node's message, if that is recent enough to act on its requests.
  func recentMessage(now: Timestamp) -> LightningMessage? { now < heardAt + Self.requestMilliseconds ? heard : nil }

  func isWorthDialling(now: Timestamp) -> Bool { now < max(heardAt, busyAt ?? .zero) + Self.dialMilliseconds }

  /// Whether the other node has to be told now: because there is news, or because an answer may have been lost.
  mutating func takeTurn(isWaiting: Bool, backoff: Backoff, now: Timestamp) -> Bool {
    let isNews = exchange(&said, with: message) != said
    if isNews || !isWaiting { repeatCount = 0 }
    guard isNews || (isWaiting && now >= nextRepeat) else { return false }
    nextRepeat = now + backoff.milliseconds(afterAttempts: repeatCount)
    repeatCount += 1
    return true
  }
}
