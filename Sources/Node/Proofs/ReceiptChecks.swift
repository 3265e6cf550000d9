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
  package static func verdicts(of documents: [ArraySlice<UInt8>]) async -> [ReceiptVerdict] {
    await withCheckedContinuation { continuation in
      queue.async { continuation.resume(returning: verdicts(of: [(nil, documents)])) }
    }
  }

  /// The verdict on a file; nil unless it is an invoice or evidence.
  package static func verdict(ofReport file: [UInt8]) -> ReceiptVerdict? {
    var verdict = ReceiptVerdict(position: 1, checking: [])
    return checkReport(&verdict, file) ? verdict : nil
  }

  /// - Returns: whether the file is a statement of account or evidence.
  private static func checkReport(_ verdict: inout ReceiptVerdict, _ file: [UInt8]) -> Bool {
    var kind = "statement"
    do {
      if let (invoice, isUnchanged) = try StatementFormat.read(file) {
        let sum = try invoice.verify()
        guard isUnchanged else { throw InvoiceError("the visible content does not match the signed proofs") }
        verdict.invoice = sum
      } else {
        kind = "evidence file"
        guard let (evidence, isUnchanged) = try EvidenceFormat.read(file) else { return false }
        let summary = try evidence.verify()
        guard isUnchanged else { throw EvidenceError("the visible page does not match the signed documents") }
        verdict.evidence = summary
      }
      verdict.valid = true
      verdict.error = nil
    } catch {
      verdict.error = "in this \(kind), \(error)"
    }
    return true
  }

  /// A document that is not a valid receipt may be an invoice, evidence, the report of a power event or a proof.
  @Sendable
  private static func checkProof(_ verdict: inout ReceiptVerdict, _ bytes: ArraySlice<UInt8>) {
    if checkReport(&verdict, Array(bytes)) { return }
    do {
      if let report = try? NodeJSON.decodeStrictly(ShedReportDocument.self, from: Array(bytes)) {
        guard report.isSigned else { throw EvidenceError("the node's signature on this report is not valid") }
        verdict.shed = report
      } else if let document = try? NodeJSON.decode(BrokenLeaseDocument.self, from: bytes) {
        verdict.brokenLease = try document.verify()
      } else {
        guard let document = try? NodeJSON.decode(FraudProofDocument.self, from: bytes) else { return }
        verdict.fraud = try document.verify()
      }
      verdict.valid = true
      verdict.error = nil
    } catch {
      verdict.error = "\(error)"
    }
  }
}
