import Lightning
import Market

/// Pays one other node's invoices, one at a time.
///
/// A paid attempt is forgotten once it is in the account. An abandoned one is kept, in case it is reported after all.
package struct LightningPayer: Sendable {
  /// An invoice that expires sooner is replaced.
  private static let shortestLifeMilliseconds: TimeSpan = 20_000
  private static let maximumAbandoned = 8
  /// After so many invoices in a row have failed, the payer rests between them.
  private static let eagerAttempts = 3
  private static let restMilliseconds: TimeSpan = 600_000
  /// A renter's wallet may never be able to receive, and nothing waits for a refund.
  private static let refundRestMilliseconds: TimeSpan = 6 * 3_600_000

  /// What the other node is asked for.
  package private(set) var request: InvoiceRequest?
  /// Why the last attempt was abandoned.
  private var lastError: String?
  /// The oldest first.
  private var attempts: [PaymentAttempt] = []
  private var hasRequested = false
  private var hasAdopted = false
  private var failureCount = 0
  private var restsUntil = Timestamp.zero

  /// The invoice whose payment may be under way.
  package var pending: OpenInvoice? { attempts.first(where: \.isUndecided)?.open }
  /// Why the wallet is not making that payment, once it has said so.
  package var failure: String? { attempts.compactMap(\.refusal).first }
  package var isEmpty: Bool { attempts.isEmpty }
  package var isIdle: Bool { attempts.allSatisfy { $0.open.stage == .abandoned } }

  /// Why no new invoice is asked for yet; nil if one may be.
  package func reasonToRest(now: Timestamp) -> String? {
    now < restsUntil ? lastError ?? "the payment was not made" : nil
  }

  /// What is paid or may be, and is not in the account yet.
  package func reserved(besides book: LightningBook) -> [InvoiceMemo] {
    attempts.map(\.open).filter { $0.stage != .abandoned && book.entries[$0.hash]?.isIncoming != false }.map(\.memo)
  }

  package mutating func load(_ open: OpenInvoice) { attempts.append(PaymentAttempt(resuming: open)) }

  package mutating func takeOver(from former: LightningPayer) { for attempt in former.attempts { load(attempt.open) } }

  // MARK: Beginning a payment

  /// Takes over an invoice that this node may have paid before it lost its disk. The payee could make up any number of
  /// them, so it gets one.
  package mutating func adopt(_ open: OpenInvoice, isSettled: Bool, isRestored: Bool, into steps: inout [LightningStep])
  {
    guard !hasAdopted, !knows(open.hash), isSettled || (isRestored && !hasRequested) else { return }
    hasAdopted = true
    load(open)
    steps.append(.store(open))
  }

  package mutating func withdrawRequest() { request = nil }

  /// Asks for an invoice, or begins to pay the one that the payee has stated.
  ///
  /// - Parameters:
  ///   - stated: the hash of the payee's invoice.
  ///   - payable: that invoice, if it has passed this node's checks.
  package mutating func pursue(
    _ due: InvoiceRequest, stated: PaymentHash?, payable: OpenInvoice?, now: Timestamp,
    into steps: inout [LightningStep]
  ) {
    // What is due grows by the minute, which is no reason for another invoice.
    let isStillRight = request.map { $0.purpose == due.purpose && (due.micros / 2...due.micros).contains($0.micros) }
    var wanted = isStillRight == true ? request ?? due : due
    hasRequested = true
    guard let payable, !knows(payable.hash), payable.memo.purpose == wanted.purpose,
      payable.memo.satoshis == payable.memo.rate.satoshis(for: wanted.micros, as: wanted.purpose),
      payable.deadline >= now + Self.shortestLifeMilliseconds
    else {
      wanted.replaces = stated
      request = wanted
      return
    }
    request = nil
    attempts.append(PaymentAttempt(paying: payable))
    steps.append(.store(payable))
  }

  package func knows(_ hash: PaymentHash) -> Bool { attempts.contains { $0.open.hash == hash } }

  // MARK: Finding out what has become of it

  /// Makes the calls that are due. Everything that this node has stored so far must be on disk.
  ///
  /// - Parameter settled: the invoice that the payee says is paid.
  package mutating func followUp(
    _ book: LightningBook, settled: PaymentHash?, hasWallet: Bool, isRentDue: Bool, now: Timestamp,
    into steps: inout [LightningStep]
  ) {
    let surplus = Set(attempts.map(\.open).filter { $0.stage == .abandoned }.dropLast(Self.maximumAbandoned))
    attempts.removeAll { attempt in
      let open = attempt.open
      let isEntered = book.entries[open.hash]?.isIncoming == false
      guard isEntered || surplus.contains(open) || (open.isVoid(now: now) && open.stage != .paid) else { return false }
      steps.append(.forget(open.hash))
      return true
    }
    for index in attempts.indices {
      let open = attempts[index].open
      if open.hash == settled || open.stage == .paid {
        attempts[index].decide(wasPaid: true)
      } else if hasWallet, let request = attempts[index].nextRequest(isRentDue: isRentDue, now: now) {
        steps.append(.call(request))
      }
      follow(attempts[index], from: open.stage, now: now, into: &steps)
    }
  }

  /// - Parameter earlierPayment: finds the last payment that the node has made before a moment.
  package mutating func take(
    _ answer: WalletAnswer, to call: LightningCall, earlierPayment: (Timestamp) -> PaymentHash?, now: Timestamp,
    into steps: inout [LightningStep]
  ) {
    guard let index = attempts.firstIndex(where: { $0.awaitsAnswer(to: call) }) else { return }
    let stage = attempts[index].open.stage
    attempts[index].take(answer, to: call, earlierPayment: earlierPayment, now: now)
    follow(attempts[index], from: stage, now: now, into: &steps)
  }

  /// The invoices on which the owner may decide: those that no wallet can begin to pay any more.
  package func lapsedInvoices(now: Timestamp) -> [OpenInvoice] {
    attempts.filter { $0.hasLapsed(at: now) && $0.open.stage != .paid }.map(\.open)
  }

  /// Takes the owner's word for what the wallet has left open.
  package mutating func resolve(_ hash: PaymentHash, wasPaid: Bool, now: Timestamp, into steps: inout [LightningStep]) {
    guard let index = attempts.firstIndex(where: { $0.open.hash == hash }) else { return }
    let stage = attempts[index].open.stage
    attempts[index].decide(wasPaid: wasPaid)
    follow(attempts[index], from: stage, now: now, into: &steps)
    restsUntil = .zero
  }

  /// Takes the steps that an attempt's new stage calls for.
  private mutating func follow(
    _ attempt: PaymentAttempt, from earlierStage: OpenInvoice.Stage, now: Timestamp, into steps: inout [LightningStep]
  ) {
    let open = attempt.open
    if open.stage == .paid {
      failureCount = 0
      steps.append(.enter(open))
      return
    }
    guard open.stage != earlierStage else { return }
    steps.append(.store(open))
    guard open.stage == .abandoned else { return }
    lastError = attempt.error
    failureCount += 1
    let rest = open.memo.purpose == .refund ? Self.refundRestMilliseconds : Self.restMilliseconds
    if failureCount >= Self.eagerAttempts { restsUntil = now + rest }
  }
}
