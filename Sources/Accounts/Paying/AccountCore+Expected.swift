import Market
import NodeCrypto
import Records
import Settlement

extension AccountCore {
  /// The payments that a program may confirm: those that went by one of this node's methods at its own rate, and are
  /// dated within a week of now.
  ///
  /// `earlier` counts the payments of the same amount that come first. Where a transfer has no reference, there have to
  /// be more transfers than that.
  public func expected(now: Timestamp) -> [(payment: Payment, earlier: Int)] {
    let waiting = waitingPayments.filter { payment in
      guard payment.payee == own, payment.kind != .correction, let method = payment.method else { return false }
      guard policy.methods.contains(method), abs(payment.time - now) <= Self.paymentAgeMilliseconds else {
        return false
      }
      let number = accounts[presentKey(of: payment.payer)]?.number ?? 0
      return method.kind != .token || number > 0 && payment.sent % 1_000_000 == number * 100
    }
    guard !waiting.isEmpty else { return [] }
    var counted = accounts.values.flatMap(\.journal.payments.values).filter { $0.state == .agreed }.map(\.payment)
      .filter { ownKeys.contains($0.payee) }
    return waiting.map { payment in
      defer { counted.append(payment) }
      // What was confirmed by hand may name another method than it took.
      let earlier = counted.count {
        $0.sent == payment.sent || $0.payer == payment.payer && $0.micros == payment.micros
      }
      return (payment, earlier)
    }
  }
}
