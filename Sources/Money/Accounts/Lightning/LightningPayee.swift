import Lightning
import Market
import NodeCrypto

/// Issues invoices to one other node, and asks the wallet which of them are paid.
///
/// It has one open invoice at a time, which it replaces only when the payer says that it has not paid it. A payer that
/// has lost its disk is therefore shown the invoice that it was paying.
struct LightningPayee: Sendable {
  private(set) var issued: OpenInvoice?
  /// Whether the wallet has received the payment for that.
  private(set) var isSettled = false
  /// Why the wallet has made no invoice.
  private(set) var failure: String?
  private var issuing = WalletRetry()
  private var lookUps: [PaymentHash: WalletRetry] = [:]
  /// The hashes that the payer has claimed, as of the last review.
  private var claimed: Set<PaymentHash> = []

  mutating func load(_ open: OpenInvoice) { issued = open }

  /// Whether a request needs a new invoice now.
  func needsInvoice(for request: InvoiceRequest, now: Timestamp) -> Bool {
    issuing.isDue(now: now) && (issued.map { $0.hash == request.replaces && !isSettled } ?? true)
  }

  mutating func issue(_ memo: InvoiceMemo, now: Timestamp, into steps: inout [LightningStep]) {
    if issuing.begin(now: now) { steps.append(.call(.makeInvoice(memo))) }
  }

  /// Forgets the open invoice once it is in the account, and asks about the payments that the payer has reported.
  ///
  /// - Parameters:
  ///   - claims: the payer's entries that wait for this node's signature, ascending.
  ///   - pending: the invoice that the payer may have paid.
  ///   - mayCall: asked before each call.
  mutating func followUp(
    _ book: LightningBook, claims: [PaymentHash], pending: PaymentHash?, mayCall: () -> Bool, now: Timestamp,
    into steps: inout [LightningStep]
  ) {
    if let open = issued, book.isAgreed(open.hash) || (open.isVoid(now: now) && !isSettled) {
      steps.append(.forget(open.hash))
      self = LightningPayee(lookUps: lookUps, claimed: claimed)
    }
    // A claim is news, however long the wallet has been asked about its invoice.
    for hash in claims where !claimed.contains(hash) { lookUps[hash] = nil }
    claimed = Set(claims)
    let isUncertain = pending == issued?.hash && !isSettled
    let hashes = claims + (isUncertain ? [pending].compactMap { $0 } : [])
    lookUps = lookUps.filter { claimed.contains($0.key) || $0.key == issued?.hash }
    for hash in hashes {
      // The payer's own wallet usually tells it within a second or two.
      var retry = lookUps[hash] ?? WalletRetry(at: claimed.contains(hash) ? now : now + 5000)
      if retry.isDue(now: now), mayCall(), retry.begin(now: now) { steps.append(.call(.lookUp(hash))) }
      lookUps[hash] = retry
    }
  }

  mutating func take(_ answer: WalletAnswer, to call: LightningCall, now: Timestamp, into steps: inout [LightningStep])
  {
    if case .makeInvoice(let memo) = call.request, let node = call.node {
      takeInvoice(answer, for: memo, to: node, now: now, into: &steps)
    }
    guard case .lookUp(let hash) = call.request, lookUps[hash] != nil else { return }
    lookUps[hash]?.end(now: now, longest: hash == issued?.hash ? .minute : .hour)
    guard case .transfer(let transfer) = answer, transfer.hash == hash, transfer.isIncoming, transfer.state == .settled
    else { return }
    if hash == issued?.hash { isSettled = true }
    steps.append(.confirm(transfer))
  }

  private mutating func takeInvoice(
    _ answer: WalletAnswer, for memo: InvoiceMemo, to node: NodeID, now: Timestamp, into steps: inout [LightningStep]
  ) {
    issuing.end(now: now, longest: .minute)
    guard case .invoice(let invoice) = answer else {
      if case .failed(let reason) = answer { failure = reason }
      return
    }
    guard let open = OpenInvoice(invoice, with: node, .issued, now: now), open.memo == memo else {
      failure = "it has changed the invoice's amount or description"
      return
    }
    // The payer has to learn of a payment that has arrived in the meantime.
    guard !isSettled else { return }
    if let replaced = issued { steps.append(.forget(replaced.hash)) }
    issued = open
    failure = nil
    steps.append(.store(open))
  }
}

extension LightningPayee {
  fileprivate init(lookUps: [PaymentHash: WalletRetry], claimed: Set<PaymentHash>) {
    self.lookUps = lookUps
    self.claimed = claimed
  }
}
