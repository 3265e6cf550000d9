import Lightning
import Market
import NodeCrypto

/// Issues invoices to one other node, and asks the wallet which of them are paid.
///
/// It states one invoice at a time, which it replaces only when the payer says that it has not paid it. A payer that has
/// lost its disk is therefore shown the invoice that it was paying. The payer can be wrong, so a replaced invoice is
/// watched for as long as a payment can arrive, and stated again if one does.
package struct LightningPayee: Sendable {
  private static let maximumReplaced = 16
  /// The payer's own wallet usually tells it within a second or two.
  private static let pendingPauseMilliseconds: TimeSpan = 5000
  /// For how long a late payment can still keep a lease from being paused.
  private static let urgentMilliseconds: TimeSpan = 600_000
  private static let urgentPauseMilliseconds: TimeSpan = 15_000

  /// The oldest first. At most one is not replaced.
  package private(set) var invoices: [OpenInvoice] = []
  /// Why the wallet has made no invoice.
  package private(set) var failure: String?
  /// Those of the invoices whose payment the wallet has received.
  private var settled: Set<PaymentHash> = []
  private var issuing = WalletRetry()
  private var lookUps: [PaymentHash: WalletRetry] = [:]
  /// The hashes that the payer has claimed, as of the last review.
  private var claimed: Set<PaymentHash> = []

  /// The invoice that the payer is shown.
  var stated: OpenInvoice? { invoices.first { settled.contains($0.hash) } ?? invoices.last { $0.stage == .issued } }
  /// Whether the wallet has received the payment for that.
  var isSettled: Bool { !settled.isEmpty }

  package mutating func load(_ open: OpenInvoice) { invoices.append(open) }

  package func needsInvoice(for request: InvoiceRequest, now: Timestamp) -> Bool {
    issuing.isDue(now: now) && (stated.map { $0.hash == request.replaces && !isSettled } ?? true)
  }

  /// Whether it is waiting to hear of a payment.
  package func watches(_ hash: PaymentHash) -> Bool { lookUps[hash] != nil }

  package mutating func issue(_ memo: InvoiceMemo, now: Timestamp, into steps: inout [LightningStep]) {
    if issuing.begin(now: now) { steps.append(.call(.makeInvoice(memo))) }
  }

  /// Forgets the invoices that are in the account, and asks about the payments that may have arrived.
  ///
  /// - Parameters:
  ///   - claims: the payer's entries that wait for this node's signature, ascending.
  ///   - pending: the invoice that the payer may have paid.
  ///   - mayCall: asked before each call.
  package mutating func followUp(
    _ book: LightningBook, claims: [PaymentHash], pending: PaymentHash?, mayCall: () -> Bool, now: Timestamp,
    into steps: inout [LightningStep]
  ) {
    forgetFinishedInvoices(book, now: now, into: &steps)
    // A claim is news, however long the wallet has been asked about its invoice.
    for hash in claims where !claimed.contains(hash) { lookUps[hash] = nil }
    claimed = Set(claims)
    let unsettled = invoices.filter { !settled.contains($0.hash) }
    let uncertain = unsettled.filter { $0.hash == pending || $0.stage == .replaced }.map(\.hash)
    lookUps = lookUps.filter { hash, _ in claimed.contains(hash) || unsettled.contains { $0.hash == hash } }
    for hash in claims + uncertain {
      var retry = lookUps[hash] ?? WalletRetry(at: claimed.contains(hash) ? now : now + Self.pendingPauseMilliseconds)
      if retry.isDue(now: now), mayCall(), retry.begin(now: now) { steps.append(.call(.lookUp(hash))) }
      lookUps[hash] = retry
    }
  }

  private mutating func forgetFinishedInvoices(_ book: LightningBook, now: Timestamp, into steps: inout [LightningStep])
  {
    let surplus = invoices.filter { $0.stage == .replaced }.dropLast(Self.maximumReplaced)
    for open in invoices {
      let isWrittenOff = !settled.contains(open.hash) && (open.isVoid(now: now) || surplus.contains(open))
      guard book.isAgreed(open.hash) || isWrittenOff else { continue }
      steps.append(.forget(open.hash))
      invoices.removeAll { $0.hash == open.hash }
      settled.remove(open.hash)
      issuing = WalletRetry()
    }
  }

  package mutating func take(
    _ answer: WalletAnswer, to call: LightningCall, now: Timestamp, into steps: inout [LightningStep]
  ) {
    if case .makeInvoice(let memo) = call.request, let node = call.node {
      takeInvoice(answer, for: memo, to: node, now: now, into: &steps)
    }
    guard case .lookUp(let hash) = call.request, watches(hash) else { return }
    let longestPause = longestPause(for: hash, now: now)
    lookUps[hash]?.end(now: now, longest: longestPause)
    if case .transfer(let transfer) = answer { take(transfer, into: &steps) }
  }

  private func longestPause(for hash: PaymentHash, now: Timestamp) -> TimeSpan {
    guard let stated, stated.hash == hash else { return claimed.contains(hash) ? .hour : .day }
    return now < stated.deadline + Self.urgentMilliseconds ? Self.urgentPauseMilliseconds : .minute
  }

  /// Takes the wallet's record of a payment that it ``watches(_:)``.
  package mutating func take(_ transfer: WalletTransfer, into steps: inout [LightningStep]) {
    guard transfer.direction == .incoming else { return }
    if transfer.state == .closed { steps.append(.search(.incoming, around: transfer.time)) }
    guard transfer.state == .settled else { return }
    if invoices.contains(where: { $0.hash == transfer.hash }) { settled.insert(transfer.hash) }
    steps.append(.confirm(transfer))
  }

  private mutating func takeInvoice(
    _ answer: WalletAnswer, for memo: InvoiceMemo, to node: NodeID, now: Timestamp, into steps: inout [LightningStep]
  ) {
    issuing.end(now: now, longest: .minute)
    guard case .invoice(let invoice) = answer else { return failure = answer.failure }
    guard let open = OpenInvoice(invoice, with: node, .issued, now: now), open.memo == memo else {
      failure = "it has changed the invoice's amount or description"
      return
    }
    // The payer has to learn of a payment that has arrived in the meantime.
    guard !isSettled else { return }
    for index in invoices.indices where invoices[index].stage == .issued {
      invoices[index].stage = .replaced
      steps.append(.store(invoices[index]))
    }
    invoices.append(open)
    failure = nil
    steps.append(.store(open))
  }
}
