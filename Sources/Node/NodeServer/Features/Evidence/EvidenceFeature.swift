import Accounts
import Hummingbird
import Leases
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Proofs

/// Exports evidence and proofs of fraud, and verifies signed documents.
struct EvidenceFeature: NodeFeature {
  let portfolio: Portfolio

  private var ledger: LedgerRuntime { portfolio.ledger }
  private var node: NodeRuntime { portfolio.node }

  /// The largest body of a request to verify, in bytes: more than a thousand receipts.
  static let maximumVerifyBytes = ReceiptVerdict.maximumDocumentBytes
  /// The most documents of a request to verify.
  static let maximumVerifyDocuments = 2048

  func addRoutes(to routes: inout Routes) {
    routes.addResponse(API.evidence) { try await evidence($0) }
    routes.add(API.proofs) { _ in
      try await node.allFraudProofs().map { FraudProofDocument($0, genesis: node.genesis) }
    }
    routes.add(API.verify) { request in
      let body = try await request.bytes(limit: Self.maximumVerifyBytes)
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
      return verdicts
    }
  }

  /// Which of these keys were handed over, as far as this node knows.
  private func handovers(of keys: Set<String>) async -> [String: ReceiptVerdict.Handover] {
    guard !keys.isEmpty else { return [:] }
    return await node.read { core, _ in
      var known: [String: ReceiptVerdict.Handover] = [:]
      for key in keys {
        guard let other = NodeID(hex: key), let next = core.successor(of: other) else { continue }
        known[key] = ReceiptVerdict.Handover(
          key: key, successor: next.key.hex, handedOverMs: next.time)
      }
      return known
    }
  }

  // MARK: Evidence

  private func evidence(_ request: RouteRequest<some Any>) async throws -> Response {
    let isHTML = try request.word("format", among: ["json", "html"]) == "html"
    let start = try request.time("start_ms")
    let end = try request.time("end_ms")
    let subject: EvidenceWriter.Subject
    if let text = request.query("id")?.lowercased(), start == nil, end == nil {
      subject = try await self.subject(named: text)
    } else if request.query("id") == nil, let start, let end, start < end {
      subject = .period(Period(since: start, until: end))
    } else {
      throw Problem.badRequest("set either id, or start_ms and a later end_ms")
    }
    let evidence = try await EvidenceWriter(ledger: ledger).evidence(of: subject)
    guard isHTML else { return try Response.json(evidence) }
    let file = "evidence-\(evidence.subject.map(IdentifierPrefix.short) ?? "period").html"
    return .download(try EvidenceFormat.html.text(evidence), named: file, mediaType: "text/html")
  }

  private func subject(named text: String) async throws -> EvidenceWriter.Subject {
    let query = try IdentifierQuery("lease or claim", plural: "leases or claims", text)
    let files = await portfolio.files(matching: query)
    let charges = await ledger.read { $0.charges(in: query.range()) }
    let ids = files.map(\.id) + charges.map { Digest(retagging: $0.sale.trade) }
    try query.only(among: ids, hint: "`leases all` and `holdings all` list them")
    return files.first.map(EvidenceWriter.Subject.claim) ?? .lease(charges[0])
  }
}
