import Claims
import Foundation
import Invoicing
import NodeAPI
import NodeCrypto
import Records
import Settlement

/// The lines of a statement for what claims have charged and credited.
extension StatementDocument {
  /// The lines for a posting, which add up to its amount. Their proof is the posting, which the provider has signed.
  ///
  /// - Parameters:
  ///   - lenderMicros: what a borrower repays through it. That gets an untaxed second line, so the first shows the sale.
  ///   - taxBasisPoints: the rate of a sale of GPU time; nil for a loan or a share, which bears no tax here.
  func postingLines(_ signed: Signed<ClaimPosting>, lenderMicros: Int64, taxBasisPoints: Int64?) throws
    -> [StatementLineDocument]
  {
    let posting = signed.statement
    guard lenderMicros <= posting.maximumLenderMicros else { throw InvoiceError("it sets off more than was signed") }
    let creditor = posting.kind.isCharge ? signed.signer : posting.party
    let debtor = posting.kind.isCharge ? posting.party : signed.signer
    let side = try side(seller: creditor, buyer: debtor, currency: currency)
    func line(_ kind: String, _ text: String, micros: Int64) -> StatementLineDocument {
      StatementLineDocument(
        id: posting.id.hex, kind: kind, timeMs: posting.time, counterparty: side.other,
        text: text, gpuSeconds: 0, grossMicros: side.sign * micros, taxMicros: 0, paidMicros: 0,
        proof: Data(ClaimRecord.posting(signed).encoded()).base64EncodedString())
    }
    let setOffMicros = posting.kind.isCharge ? lenderMicros : -lenderMicros
    var first = line(ClaimPosting.lineKind, posting.text, micros: posting.micros - setOffMicros)
    first.taxBasisPoints = taxBasisPoints == 0 ? nil : taxBasisPoints
    first.taxMicros = TaxTreatment.tax(includedIn: first.grossMicros, basisPoints: taxBasisPoints ?? 0)
    guard lenderMicros > 0 else { return [first] }
    return [first, line(ClaimPosting.setOffKind, posting.setOffWording, micros: setOffMicros)]
  }

  /// The posting that a line's proof shows.
  func posting(proof: Data, network: NetworkID) throws -> Signed<ClaimPosting> {
    let record = try ClaimRecord(decoding: Array(proof))
    guard case .posting(let signed) = record else { throw InvoiceError("the proof is not the posting of a claim") }
    try record.verify(network: network)
    return signed
  }
}

extension ClaimPosting {
  fileprivate var maximumLenderMicros: Int64 {
    if let sale { return max(0, sale.paidMicros - micros) }
    return kind == .hours ? micros : 0
  }
}
