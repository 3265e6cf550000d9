import Dispatch
import NodeAPI

/// Checks receipts and proofs of fraud on all cores.
package enum ReceiptChecks {
  private static let queue = DispatchQueue(label: "p2pnode.verify", qos: .utility)

  /// The verdicts on the documents of some files, in their order; this thread waits for them.
  package static func verdicts(of files: [(name: String?, documents: [ArraySlice<UInt8>])]) -> [ReceiptVerdict] {
    ReceiptBatch.check(files, another: checkProof)
  }

  /// The verdicts on documents, without blocking a thread that tasks run on. One caller is served at a time.
  static func verdicts(of documents: [ArraySlice<UInt8>]) async -> [ReceiptVerdict] {
    await withCheckedContinuation { continuation in
      queue.async { continuation.resume(returning: verdicts(of: [(nil, documents)])) }
    }
  }

  /// The verdict on a file; nil unless it is an invoice or evidence.
  package static func verdict(ofReport file: [UInt8]) -> ReceiptVerdict? {
    var verdict = ReceiptVerdict(position: 1, checking: [])
    return checkInvoice(&verdict, file) || checkEvidence(&verdict, file) ? verdict : nil
  }

  /// - Returns: whether it is an evidence file.
  private static func checkEvidence(_ verdict: inout ReceiptVerdict, _ file: [UInt8]) -> Bool {
    do {
      guard let (evidence, isUnchanged) = try EvidenceFormat.read(file) else { return false }
      let summary = try evidence.verify()
      guard isUnchanged else { throw EvidenceError("the visible page does not match the signed documents") }
      verdict.evidence = summary
      verdict.valid = true
      verdict.error = nil
    } catch {
      verdict.error = "in this evidence file, \(error)"
    }
    return true
  }

  /// - Returns: whether it is an invoice.
  private static func checkInvoice(_ verdict: inout ReceiptVerdict, _ file: [UInt8]) -> Bool {
    do {
      guard let (invoice, isUnchanged) = try InvoiceFormat.read(file) else { return false }
      let sum = try invoice.verify()
      guard isUnchanged else { throw InvoiceError("the visible content does not match the signed proofs") }
      (verdict.invoice, verdict.valid, verdict.error) = (sum, true, nil)
    } catch {
      verdict.error = "in this statement, \(error)"
    }
    return true
  }

  /// A document that is not a valid receipt may be an invoice, evidence, the report of a power event or a proof.
  @Sendable
  private static func checkProof(_ verdict: inout ReceiptVerdict, _ bytes: ArraySlice<UInt8>) {
    if checkInvoice(&verdict, Array(bytes)) || checkEvidence(&verdict, Array(bytes)) { return }
    if let report = try? NodeJSON.decodeStrictly(ShedReportDocument.self, from: Array(bytes)) {
      verdict.valid = report.isSigned
      (verdict.shed, verdict.error) =
        verdict.valid ? (report, nil) : (nil, "the node's signature on this report is not valid")
      return
    }
    if let document = try? NodeJSON.decode(BrokenLeaseDocument.self, from: bytes) {
      do {
        verdict.brokenLease = try document.verify()
        verdict.valid = true
        verdict.error = nil
      } catch {
        verdict.error = error.description
      }
      return
    }
    guard let document = try? NodeJSON.decode(FraudProofDocument.self, from: bytes) else { return }
    do {
      verdict.fraud = try document.verify()
      (verdict.valid, verdict.error) = (true, nil)
    } catch {
      verdict.error = error.description
    }
  }
}
