import Lightning
import Market

/// The payment of one invoice, and the evidence of what has become of it.
///
/// It is paid only with its preimage, or when the payee says that it has the money. It is abandoned only when it can no
/// longer arrive. For that, its deadline must have passed, and the wallet has to give one of three proofs:
///
/// - It has refused every request to pay.
/// - It reports the payment as failed.
/// - It does not know the payment, but knows the one before. Otherwise it might be another wallet, or one that looks up
///   only what it receives.
///
/// Without any of these, the attempt stays undecided until the owner decides.
struct PaymentAttempt: Sendable {
  private enum Question: Equatable {
    case pay
    case lookUp
    case lookUpEarlier(PaymentHash)
  }

  /// How long after an invoice's deadline a wallet with a slow clock may still begin to pay it.
  private static let skewMilliseconds: TimeSpan = 60_000
  private static let repeatPauseMilliseconds: TimeSpan = 10_000
  /// How long a wallet may look for a route.
  private static let routingMilliseconds: TimeSpan = 60_000

  /// The payer stores it whenever its stage changes.
  private(set) var open: OpenInvoice
  /// What the wallet has answered instead of the preimage.
  private(set) var error: String?
  private var question: Question
  private var retry = WalletRetry()
  /// When the requests to pay were made that the wallet has not answered. It may have received them, or may yet.
  private var lostRequests: Set<Timestamp> = []
  /// Whether the wallet's last word leaves room for a payment that is under way.
  private var mayBeUnderWay = false
  /// Whether the need for a refused payment has passed since. The refusal then says nothing about the next request.
  private var isShelved = false

  init(paying open: OpenInvoice) {
    self.open = open
    question = .pay
  }

  /// An attempt from before a restart or a restore.
  init(resuming open: OpenInvoice) {
    self.open = open
    question = .lookUp
    if open.stage != .refused { lostRequests = [.zero] }
  }

  var isUndecided: Bool { [.paying, .adopted, .refused].contains(open.stage) }
  /// Why the wallet is not making the payment, once it has said so.
  var refusal: String? { open.stage == .refused && !isShelved ? error : nil }
  private var isInDoubt: Bool { !lostRequests.isEmpty || mayBeUnderWay || (question == .pay && retry.isUnderWay) }

  /// Whether no wallet can begin the payment any more.
  func hasLapsed(at time: Timestamp) -> Bool { time > open.deadline + Self.skewMilliseconds }

  mutating func decide(wasPaid: Bool) { open.stage = wasPaid ? .paid : .abandoned }

  /// The call to make now. There is none if the stage changes instead, because that has to be on disk first.
  ///
  /// - Parameter isRentDue: a refused payment of rent is repeated only then. Otherwise it would come back as a refund,
  ///   at the cost of two routing fees.
  package mutating func nextRequest(isRentDue: Bool, now: Timestamp) -> WalletRequest? {
    let isNeedless = open.stage == .refused && open.memo.purpose == .payment && !isRentDue
    if isNeedless { isShelved = true }
    guard retry.isDue(now: now) else { return nil }
    if question == .pay, now >= open.deadline || !isUndecided || isNeedless { question = .lookUp }
    if question == .pay, open.stage == .refused {
      open.stage = .paying
      isShelved = false
      return nil
    }
    _ = retry.begin(now: now)
    switch question {
    case .pay: return .pay(open.invoice, deadline: open.deadline)
    case .lookUp: return .lookUp(open.hash)
    case .lookUpEarlier(let hash): return .lookUp(hash)
    }
  }

  func awaitsAnswer(to call: LightningCall) -> Bool {
    guard !isLate(call) else { return true }
    guard retry.isUnderWay else { return false }
    switch (question, call.request) {
    case (.pay, .pay(let invoice, _)): return invoice.hash == open.hash
    case (.lookUp, .lookUp(let hash)): return hash == open.hash
    case (.lookUpEarlier(let earlier), .lookUp(let hash)): return hash == earlier
    default: return false
    }
  }

  private func isLate(_ call: LightningCall) -> Bool {
    guard case .pay(let invoice, _) = call.request else { return false }
    return invoice.hash == open.hash && lostRequests.contains(call.time)
  }

  /// - Parameter earlierPayment: finds the last payment that the node has made before a moment.
  package mutating func take(
    _ answer: WalletAnswer, to call: LightningCall, earlierPayment: (Timestamp) -> PaymentHash?, now: Timestamp
  ) {
    defer { if open.stage == .paying || open.stage == .refused { open.stage = isInDoubt ? .paying : .refused } }
    guard !isLate(call) else { return takeOutcome(answer, of: call) }
    retry.end(now: now, longest: isUndecided ? .minute : .day)
    let record = answer.outgoingState
    switch exchange(&question, with: .lookUp) {
    case .pay: takeOutcome(answer, of: call)
    case .lookUp where record == .settled: open.stage = .paid
    case .lookUp where isUndecided: weigh(answer, askedAt: call.time, earlierPayment: earlierPayment, now: now)
    case .lookUpEarlier where record != nil && isUndecided: open.stage = .abandoned
    case .lookUp, .lookUpEarlier: break
    }
  }

  private mutating func takeOutcome(_ answer: WalletAnswer, of call: LightningCall) {
    let wasLate = lostRequests.remove(call.time) != nil
    switch answer {
    case .paid: return open.stage = .paid
    // With no other request open, this is about the payment that the wallet had under way.
    case .refused: if lostRequests.isEmpty, wasLate { mayBeUnderWay = false }
    case .unanswered: lostRequests.insert(call.time)
    default: mayBeUnderWay = true
    }
    error = answer.failure
  }

  private mutating func weigh(
    _ answer: WalletAnswer, askedAt time: Timestamp, earlierPayment: (Timestamp) -> PaymentHash?, now: Timestamp
  ) {
    if case .unanswered = answer { return }
    let record = answer.outgoingState
    guard record != .underWay else { return mayBeUnderWay = true }
    if record == .failed { mayBeUnderWay = false }
    if !hasLapsed(at: time) {
      // An invoice can be paid only once, but a wallet may count a repeated request against its budget.
      guard record != .unknown || !isInDoubt else { return }
      // An attempt that outlasts the invoice can end as expired instead of failed, which only the owner can decide.
      let isTooLate = record == .failed && now + Self.repeatPauseMilliseconds + Self.routingMilliseconds > open.deadline
      if open.stage != .adopted, !isTooLate { question = .pay }
      retry = WalletRetry(at: now + Self.repeatPauseMilliseconds)
    } else if record == .failed || !isInDoubt {
      open.stage = .abandoned
    } else if answer == .notFound, let earlier = earlierPayment(open.invoice.creationTime) {
      question = .lookUpEarlier(earlier)
      retry.skipPause()
    }
  }
}

extension WalletAnswer {
  /// Nil unless it is the record of an outgoing payment.
  fileprivate var outgoingState: WalletTransfer.State? {
    guard case .transfer(let transfer) = self, transfer.direction == .outgoing else { return nil }
    return transfer.state
  }
}
