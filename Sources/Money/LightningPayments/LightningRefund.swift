import Lightning
import NodeCrypto
import Payments

/// The part of an advance that was paid by Lightning, and goes back the same way. Both nodes derive the same.
package struct LightningRefund: Hashable, Sendable {
  package let micros: Int64
  /// The highest rate at which that part was paid. At the present rate, a prepayment would be a free bet on bitcoin.
  package let rate: BitcoinRate
  package let isOwedByThisNode: Bool

  /// Nil for less than a satoshi.
  ///
  /// - Complexity: O(payments log payments).
  package init?(
    ofAdvance advanceMicros: Int64, among signed: some Sequence<SignedPayment>, ownKeys: Set<NodeID>, isReceived: Bool
  ) {
    let payments = signed.filter { $0.state == .agreed && $0.payment.kind != .correction }
    var unexplained = advanceMicros
    var refunded: Int64 = 0
    var micros: Int64 = 0
    var highestRate: BitcoinRate?
    // Leases use up the oldest payments, so the advance is in the newest.
    for payment in payments.map(\.payment).sorted(by: { ($0.time, $0.key) > ($1.time, $1.key) }) where unexplained > 0 {
      let isByInvoice = payment.paymentHash != nil
      guard ownKeys.contains(payment.payee) == isReceived else {
        if isByInvoice, payment.kind == .refund { refunded += payment.micros }
        continue
      }
      let returned = isByInvoice ? min(refunded, payment.micros) : 0
      let part = min(unexplained, payment.micros - returned)
      refunded -= returned
      unexplained -= part
      guard isByInvoice, part > 0, let rate = payment.bitcoinRate else { continue }
      micros += part
      highestRate = max(rate, highestRate ?? rate)
    }
    guard let rate = highestRate, rate.worth(ofSatoshis: rate.satoshis(for: micros, as: .refund)) > 0 else {
      return nil
    }
    self.micros = micros
    self.rate = rate
    isOwedByThisNode = isReceived
  }
}
