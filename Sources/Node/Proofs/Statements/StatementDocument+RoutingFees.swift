import Foundation
import LightningPayments
import NodeAPI
import Payments

/// The lines of a statement for routing fees. They have no proof, because only the issuer's wallet knows of them.
extension StatementLineDocument {
  /// The line that follows this payment's. A fee is both bought and paid, so it leaves the balance as it is.
  func routingFeeLine(micros: Int64) -> StatementLineDocument {
    StatementLineDocument(
      id: id, kind: RoutingFee.lineKind, timeMs: timeMs, counterparty: counterparty, text: RoutingFee.wording,
      gpuSeconds: 0, grossMicros: -micros, taxMicros: 0, paidMicros: -micros, proof: "")
  }

  /// Whether the line's proof is a payment of a Lightning invoice.
  fileprivate var isLightningPayment: Bool {
    guard let proof = Data(base64Encoded: proof), let signed = try? SignedPayment(decoding: Array(proof)) else {
      return false
    }
    return signed.payment.lineKind == kind && signed.payment.paymentHash != nil
  }
}

extension StatementDocument {
  /// Checks that the fee at `index` belongs to the line before it, and that this is the issuer's Lightning payment.
  func verifyRoutingFee(at index: Int) throws {
    let micros = Int64(clamping: lines[index].paidMicros.magnitude)
    guard let payment = lines[..<index].last, payment.isLightningPayment, payment.paidMicros < 0,
      Payment.amounts.contains(micros), lines[index] == payment.routingFeeLine(micros: micros)
    else { throw InvoiceError("it is not the fee of a Lightning payment that the issuer has made") }
  }
}
