import Lightning
import Market
import Payments

/// What the Lightning network has charged for one of this node's payments. The other node never hears of it.
public struct RoutingFee: Hashable, Sendable {
  /// The date of the payment.
  public let time: Timestamp
  public let millisatoshis: Int64
  public let isForRefund: Bool
  /// What it is worth at the payment's rate.
  public let micros: Int64

  /// Nil if there was none, or the wallet has not stated it.
  package init?(of payment: Payment, in fees: [PaymentHash: Int64]) {
    guard let hash = payment.paymentHash, let fee = fees[hash], fee > 0, let rate = payment.bitcoinRate else {
      return nil
    }
    time = payment.time
    millisatoshis = fee
    isForRefund = payment.kind == .refund
    micros = rate.worth(ofSatoshis: fee) / 1000
  }

  /// The sum of some fees, rounded up.
  public static func satoshis(for fees: [RoutingFee]) -> Int64 { (fees.sum(\.millisatoshis) + 999) / 1000 }
}
