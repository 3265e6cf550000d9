import Hummingbird
import NodeAPI
import NodeCore
import NodeCrypto

/// Whether receipts and proofs of fraud are valid, and the proofs that this node has.
extension APIServer {
  /// The largest body of a request to verify, in bytes: more than a thousand receipts.
  static let maximumVerifyBytes = ReceiptVerdict.maximumDocumentBytes
  /// The most documents of a request to verify.
  static let maximumVerifyDocuments = 2048

  func addVerificationRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.get("proofs") { _, _ in
      try await json(
        runtime.read { core, _ in core.fraudProofs.map { FraudProofDocument($0, genesis: core.genesis) } })
    }
    api.post("verify") { request, _ in
      let body = try await bytes(of: request, limit: Self.maximumVerifyBytes)
      let documents: [ArraySlice<UInt8>]
      do throws(NodeJSONError) {
        documents = try ReceiptVerdict.documents(in: body, atMost: Self.maximumVerifyDocuments)
      } catch {
        if case .tooMany = error { throw Problem.badRequest(error.description) }
        throw Problem.badRequest("the body is not a complete receipt or list of receipts: \(error)")
      }
      var verdicts = await ReceiptChecks.verdicts(of: documents)
      let handovers = await handovers(of: Set(verdicts.flatMap(\.parties)))
      for index in verdicts.indices { verdicts[index].note(handovers) }
      return try json(verdicts)
    }
  }

  /// Which of these keys were handed over, as far as this node knows.
  private func handovers(of keys: Set<String>) async -> [String: ReceiptVerdict.Handover] {
    guard !keys.isEmpty else { return [:] }
    return await runtime.read { core, _ in
      var known: [String: ReceiptVerdict.Handover] = [:]
      for key in keys {
        guard let node = NodeID(hex: key), let next = core.successor(of: node) else { continue }
        known[key] = ReceiptVerdict.Handover(
          key: key, successor: next.key.hex, handedOverMs: next.time.milliseconds)
      }
      return known
    }
  }
}
