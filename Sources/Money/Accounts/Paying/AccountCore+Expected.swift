import Market
import NodeCrypto
import Payments

/// A payment that a program may confirm, with what it needs to avoid crediting one transfer twice.
public struct ExpectedPayment: Hashable, Sendable {
  public let payment: Payment
  /// The method that it names.
  public let method: PaymentMethod
  /// How many confirmed or older waiting payments could be the same transfer. Where a transfer has no reference, there
  /// must be more transfers of the amount than that.
  public let earlier: Int
  /// The sum of the confirmed payments that may have used this payer's transfers, in the units of ``Payment/sent``.
  public let credited: Int64
  /// A time at which all of those were already confirmed.
  public let creditedBefore: Timestamp
  /// When the node was last restored; nil if it never was. An account's number may have had another owner before.
  public let restoreTime: Timestamp?
}

extension AccountCore {
  /// A payment to this node that it has confirmed.
  private struct Credit {
    let payment: Payment
    /// The payer's present key.
    let payer: NodeID
    let confirmedBefore: Timestamp
  }

  /// The payments that a program may confirm, the oldest first: those that went to one of this node's addresses at a
  /// valid rate, and are dated within a week of now.
  ///
  /// - Complexity: O(waiting payments × confirmed payments).
  public func expectedPayments(times: ConfirmationTimes, now: Timestamp) -> [ExpectedPayment] {
    let waiting = waitingPayments.filter { isExpected($0, now: now) }
    guard !waiting.isEmpty else { return [] }
    let credits = allCredits(times: times, now: now)
    return waiting.enumerated().compactMap { index, payment -> ExpectedPayment? in
      guard let method = payment.method else { return nil }
      let related = credits.filter { mayHaveUsedTransfers($0, of: payment, by: method) }
      let credited = related.reduce(Int128(0)) { $0 + $1.payment.amount(in: method) }
      let predecessors = credits.map(\.payment) + waiting[..<index]
      return ExpectedPayment(
        payment: payment, method: method, earlier: predecessors.count { couldBeSameTransfer($0, payment) },
        credited: Int64(clamping: credited), creditedBefore: related.map(\.confirmedBefore).max() ?? .zero,
        restoreTime: restoreTime)
    }
  }

  /// The latest confirmed payment of the same payer that a waiting payment could repeat, if it is from the same week.
  public func possibleDuplicate(of payment: Payment) -> Payment? {
    let confirmed = journal(of: payment.payer).payments.values.filter { $0.state == .agreed }.map(\.payment)
    let similar = confirmed.filter { other in
      isMoneyToThisNode(other) && other.paymentHash == nil && other.hasAboutTheSameWorth(as: payment)
        && abs(other.time - payment.time) <= Self.paymentAgeMilliseconds
    }
    return similar.max { ($0.time, $0.key) < ($1.time, $1.key) }
  }

  private func isMoneyToThisNode(_ payment: Payment) -> Bool {
    ownKeys.contains(payment.payee) && payment.kind != .correction
  }

  private func isExpected(_ payment: Payment, now: Timestamp) -> Bool {
    guard payment.payee == own, isMoneyToThisNode(payment), let method = payment.method else { return false }
    guard policy.accepts(method), abs(payment.time - now) <= Self.paymentAgeMilliseconds else { return false }
    guard let account = accounts[presentKey(of: payment.payer)] else { return false }
    // An account in doubt may lack the payments that have used a transfer.
    guard doubt(about: account) == nil, account.journal.payments[payment.key] != nil else { return false }
    return method.kind != .token || payment.accountTag == account.number
  }

  private func allCredits(times: ConfirmationTimes, now: Timestamp) -> [Credit] {
    var credits: [Credit] = []
    for (payer, account) in accounts {
      let time = times.time(of: payer, account.journal) ?? now
      for (key, stored) in account.journal.payments where isMoneyToThisNode(stored.payment) {
        guard stored.payment.paymentHash == nil else { continue }
        // A confirmation uses up its transfer as soon as it is signed, before the journal counts it.
        guard let signed = account.record[key]?.payment, signed.state == .agreed else { continue }
        credits.append(
          Credit(payment: signed.payment, payer: payer, confirmedBefore: stored.state == .agreed ? time : now))
      }
    }
    return credits
  }

  /// Whether a confirmed payment may have been for one of the transfers that could cover `payment`.
  private func mayHaveUsedTransfers(_ credit: Credit, of payment: Payment, by method: PaymentMethod) -> Bool {
    let isSameDestination = credit.payment.method?.hasSameDestination(as: method) == true
    guard credit.payer == presentKey(of: payment.payer) else {
      // The owner may have confirmed by hand a payment that carries another account's number.
      return isSameDestination && payment.accountTag != nil && credit.payment.accountTag == payment.accountTag
    }
    // A payment that was confirmed by hand may name no method, or another one than the money took.
    return isSameDestination || credit.payment.method == nil || credit.payment.hasAboutTheSameWorth(as: payment)
  }

  private func couldBeSameTransfer(_ earlier: Payment, _ payment: Payment) -> Bool {
    if earlier.sent == payment.sent { return true }
    guard presentKey(of: earlier.payer) == presentKey(of: payment.payer) else { return false }
    // Two different amounts by the same method are two transfers, however close they are.
    let isSameMethod = earlier.method?.kind == payment.method?.kind
    return isSameMethod ? earlier.micros == payment.micros : earlier.hasAboutTheSameWorth(as: payment)
  }
}

extension Payment {
  /// Whether the two differ by no more than rounding or a fee explains: a cent plus 2 %.
  fileprivate func hasAboutTheSameWorth(as other: Payment) -> Bool {
    let cent = Decimal.microsPerUnit / 100
    return abs(micros - other.micros) <= cent + max(micros, other.micros) / 50
  }

  /// How much of a method's currency this payment stands for, in the units of ``sent``.
  fileprivate func amount(in other: PaymentMethod) -> Int128 {
    method?.currency == other.currency ? Int128(sent) : other.exactAmount(worth: micros)
  }
}
