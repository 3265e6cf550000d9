import Accounts
import Channels
import Deposits
import Foundation
import NodeAPI
import NodeCrypto
import Records
import Settlement

/// The lines of a statement for what channels have paid.
extension StatementDocument {
  /// The line for a channel's month. Its proof is the month's highest voucher and the highest one before.
  func line(_ payment: ChannelPayment) throws -> StatementLineDocument {
    let voucher = payment.voucher.statement
    let side = try side(seller: voucher.provider, buyer: payment.voucher.signer, currency: currency)
    let proof = AccountMessage(vouchers: [payment.voucher] + (payment.previous.map { [$0] } ?? []))
    return StatementLineDocument(
      id: payment.id.hex, kind: ChannelPayment.kind, timeMs: voucher.time, counterparty: side.other,
      text: payment.text, gpuSeconds: 0, grossMicros: 0, taxMicros: 0,
      paidMicros: side.sign * min(payment.micros, payment.provenMicros),
      proof: Data(proof.encoded()).base64EncodedString())
  }

  /// The payment that a line's proof shows. The line may state less, since a withdrawal can leave a voucher uncovered.
  func payment(of shown: StatementLineDocument, proof: Data, network: NetworkID) throws -> ChannelPayment {
    let vouchers = try AccountMessage(decoding: Array(proof)).vouchers.sorted { $0.statement.time < $1.statement.time }
    guard let latest = vouchers.last, vouchers.count <= 2,
      vouchers.allSatisfy({ $0.statement.channel == latest.statement.channel })
    else { throw InvoiceError("the proof is not one or two vouchers of one channel") }
    for voucher in vouchers {
      try voucher.verifySignature(network: network)
      try voucher.statement.verifyWalletSignature()
    }
    let payment = ChannelPayment(
      voucher: latest, previous: vouchers.dropLast().last, micros: Int64(clamping: shown.paidMicros.magnitude))
    guard payment.provenMicros > 0 else { throw InvoiceError("the vouchers show no payment") }
    return payment
  }
}
