import Accounts
import Foundation
import Invoicing
import Market
import NodeAPI
import NodeCrypto
import Records
import Settlement

/// The lines of a statement for what claims have charged and credited.
extension InvoiceDocument {
  /// The line for a posting. Its proof is the posting, which the provider has signed.
  ///
  /// - Parameter taxBasisPoints: the rate of a sale of GPU time; nil for a loan or a share, which bears no tax here.
  func line(_ signed: Signed<ClaimPosting>, taxBasisPoints: Int64?) throws -> InvoiceLineDocument {
    let posting = signed.statement
    let creditor = posting.kind.isCharge ? signed.signer : posting.party
    let debtor = posting.kind.isCharge ? posting.party : signed.signer
    let side = try side(seller: creditor, buyer: debtor, currency: currency)
    var line = InvoiceLineDocument(
      id: posting.id.hex, kind: ClaimPosting.lineKind, timeMs: posting.time.milliseconds, counterparty: side.other,
      text: posting.text, gpuSeconds: 0, grossMicros: side.sign * posting.micros, taxMicros: 0, paidMicros: 0,
      proof: Data(ClaimRecord.posting(signed).encoded()).base64EncodedString())
    line.taxBasisPoints = taxBasisPoints == 0 ? nil : taxBasisPoints
    line.taxMicros = TaxTreatment.tax(includedIn: line.grossMicros, basisPoints: taxBasisPoints ?? 0)
    return line
  }

  /// The posting that a line's proof shows.
  func posting(proof: Data, network: NetworkID) throws -> Signed<ClaimPosting> {
    let record = try ClaimRecord(decoding: Array(proof))
    guard case .posting(let signed) = record else { throw InvoiceError("the proof is not the posting of a claim") }
    try record.verify(network: network)
    return signed
  }
}
