import Lightning
import Market
import NodeCrypto
import Records

/// Pays one other node's invoices, one at a time.
///
/// | stage | ends when | next |
/// |---|---|---|
/// | `paying`, `adopted` | the wallet or the payee reports the payment | `paid` |
/// | `paying`, `adopted` | the wallet knows no payment under way, after the last one could have begun | `abandoned` |
/// | `abandoned` | the wallet or the payee reports the payment after all | `paid` |
/// | `paid` | the payment is in the account | forgotten |
///
/// No error from the wallet ends an attempt: a relay may have repeated the request, and the first one may have paid.
struct LightningPayer: Sendable {
  private struct Attempt: Sendable {
    var open: OpenInvoice
    var retry = WalletRetry()
    /// Whether the next call pays, instead of asking what has become of the payment.
    var shouldPay = false
    /// What the wallet has answered instead of the preimage.
    var error: String?

    var isUndecided: Bool { open.stage == .paying || open.stage == .adopted }
  }

  /// How long after an invoice's deadline a wallet with a slow clock may still begin to pay it.
  private static let skewMilliseconds: Int64 = 60_000
  /// An invoice that expires sooner is replaced.
  private static let shortestLifeMilliseconds: Int64 = 20_000
  private static let repeatPauseMilliseconds: Int64 = 10_000
  private static let maximumAbandoned = 8
  /// After so many invoices in a row have failed, the payer rests between them.
  private static let eagerAttempts = 3
  private static let restMilliseconds: Int64 = 600_000
  /// A renter's wallet may never be able to receive, and nothing waits for a refund.
  private static let refundRestMilliseconds: Int64 = 6 * 3_600_000

  /// What the other node is asked for.
  private(set) var request: InvoiceRequest?
  /// Why the last attempt has not succeeded, once the wallet has confirmed that.
  private(set) var failure: String?
  /// The oldest first.
  private var attempts: [Attempt] = []
  private var hasRequested = false
  private var hasAdopted = false
  private var failureCount = 0
  private var restsUntil = Timestamp.zero

  /// The invoice whose payment may be under way.
  var pending: OpenInvoice? { attempts.first(where: \.isUndecided)?.open }
  var isEmpty: Bool { attempts.isEmpty }
  var isIdle: Bool { attempts.allSatisfy { $0.open.stage == .abandoned } }

  /// Why no new invoice is asked for yet; nil if one may be.
  func reasonToRest(now: Timestamp) -> String? { now < restsUntil ? failure ?? "the payment was not made" : nil }

  /// What is paid or may be, and is not in the account yet.
  func reserved(besides book: LightningBook) -> [InvoiceMemo] {
    attempts.map(\.open).filter { $0.stage != .abandoned && book.entries[$0.hash]?.isIncoming != false }.map(\.memo)
  }

  mutating func load(_ open: OpenInvoice) { attempts.append(Attempt(open: open)) }

  mutating func takeOver(from former: LightningPayer) { for attempt in former.attempts { load(attempt.open) } }

  // MARK: Beginning a payment

  /// Takes over an invoice that this node may have paid before it lost its disk. The payee could make up any number of
  /// them, so it gets one.
  mutating func adopt(_ open: OpenInvoice, isSettled: Bool, isRestored: Bool, into steps: inout [LightningStep]) {
    guard !hasAdopted, !knows(open.hash), isSettled || (isRestored && !hasRequested) else { return }
    hasAdopted = true
    attempts.append(Attempt(open: open))
    steps.append(.store(open))
  }

  mutating func withdrawRequest() { request = nil }

  /// Asks for an invoice, or begins to pay the one that the payee has stated.
  ///
  /// - Parameters:
  ///   - stated: the hash of the payee's invoice.
  ///   - payable: that invoice, if it has passed this node's checks.
  mutating func pursue(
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
    failure = nil
    attempts.append(Attempt(open: payable, shouldPay: true))
    steps.append(.store(payable))
  }

  private func knows(_ hash: PaymentHash) -> Bool { attempts.contains { $0.open.hash == hash } }

  // MARK: Finding out what has become of it

  /// Makes the calls that are due. Everything that this node has stored so far must be on disk.
  ///
  /// - Parameter settled: the invoice that the payee says is paid.
  mutating func followUp(
    _ book: LightningBook, settled: PaymentHash?, hasWallet: Bool, now: Timestamp, into steps: inout [LightningStep]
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
        notePaid(index, into: &steps)
      } else if hasWallet, attempts[index].retry.begin(now: now) {
        let pays = attempts[index].shouldPay && now < open.deadline
        steps.append(.call(pays ? .pay(open.invoice, deadline: open.deadline) : .lookUp(open.hash)))
      }
    }
  }

  mutating func take(_ answer: WalletAnswer, to call: LightningCall, now: Timestamp, into steps: inout [LightningStep])
  {
    guard let index = attempts.firstIndex(where: { $0.open.hash == call.request.paymentHash }) else { return }
    attempts[index].shouldPay = false
    attempts[index].retry.end(now: now, longest: attempts[index].isUndecided ? .minute : .day)
    switch (call.request, answer) {
    case (.pay, .paid): notePaid(index, into: &steps)
    case (.pay, .failed(let reason)): attempts[index].error = reason
    case (.lookUp, .transfer(let transfer)) where !transfer.isIncoming:
      if transfer.state == .settled { notePaid(index, into: &steps) }
      if transfer.state == .failed { noteUnpaid(index, at: call.time, now: now, into: &steps) }
    case (.lookUp, .notFound): noteUnpaid(index, at: call.time, now: now, into: &steps)
    default: break
    }
  }

  private mutating func notePaid(_ index: Int, into steps: inout [LightningStep]) {
    attempts[index].open.stage = .paid
    failure = nil
    failureCount = 0
    steps.append(.enter(attempts[index].open))
  }

  private mutating func noteUnpaid(_ index: Int, at time: Timestamp, now: Timestamp, into steps: inout [LightningStep])
  {
    guard attempts[index].isUndecided else { return }
    let open = attempts[index].open
    failure = attempts[index].error ?? failure
    guard time <= open.deadline + Self.skewMilliseconds else {
      attempts[index].open.stage = .abandoned
      failureCount += 1
      let rest = open.memo.purpose == .refund ? Self.refundRestMilliseconds : Self.restMilliseconds
      if failureCount >= Self.eagerAttempts { restsUntil = now + rest }
      return steps.append(.store(attempts[index].open))
    }
    // Paying the same invoice again is always safe.
    attempts[index].shouldPay = open.stage == .paying
    attempts[index].retry = WalletRetry(at: now + Self.repeatPauseMilliseconds)
  }
}

extension WalletRequest {
  var paymentHash: PaymentHash? {
    switch self {
    case .pay(let invoice, _): invoice.hash
    case .lookUp(let hash): hash
    case .describe, .balance, .makeInvoice, .history: nil
    }
  }
}
