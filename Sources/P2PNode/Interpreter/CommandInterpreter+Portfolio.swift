import Foundation
import Market
import NodeAPI
import NodeClient
import NodeConsole

/// Resales, shares, pledges and evidence.
extension CommandInterpreter {
  func perform(_ command: PortfolioCommand, _ text: DocumentText) async throws -> CommandResult {
    switch command {
    case .holdings(let isAll, let provider): try await holdings(isAll: isAll, provider: provider, text)
    case .grant(let request): try await grant(request, text)
    case .stopReselling(let lease): try await stopReselling(lease, text)
    case .instruct(let id, let request): try await instruct(id, request, text)
    case .prove(let subject, let file): try await prove(subject, to: file)
    }
  }

  private func holdings(isAll: Bool, provider: String?, _ text: DocumentText) async throws -> CommandResult {
    let claims = try await client.call(API.claims, query: ["scope": isAll ? "all" : nil, "provider": provider])
    let holdings = try await client.call(API.holdings).filter { $0.provider.hasPrefix(provider ?? "") }
    let portfolio = PortfolioDocument(holdings: holdings, claims: claims)
    guard let provider else { return show(portfolio, text.portfolio) }
    let profile = try await client.call(API.profile, provider)
    let promised = Market.Decimal.percent(basisPoints: profile.promisedBasisPoints ?? 0)
    let line = profile.signedMs == nil ? "has published no profile" : "has promised \(promised) of its earnings"
    return show(portfolio) { "\(text.portfolio($0))\n\(IdentifierPrefix.short(profile.node)) \(line)." }
  }

  private func grant(_ request: ClaimRequest, _ text: DocumentText) async throws -> CommandResult {
    let namesOnlyPrice =
      request.kind == .resale && request.gpus == nil && request.startMs == nil && request.endMs == nil
    if namesOnlyPrice, let lease = request.lease {
      let onSale = try await openResales(of: lease).filter { $0.hours?.soldGpuSeconds != $0.hours?.gpuSeconds }
      let reprice = ClaimInstructionRequest(.reprice, askMicros: request.askMicros)
      if !onSale.isEmpty { return try await instruct(all: onSale, reprice, text) }
    }
    if let question {
      let preview = try await client.call(API.grantClaim, body: request.asDryRun)
      let verb = request.kind == .resale ? "Put it on sale" : "Offer this \(request.kind.rawValue)"
      guard await question(([text.facts(of: preview)] + preview.warnings + ["\(verb)?"]).joined(separator: "\n")) else {
        return .declined("Nothing was offered.")
      }
    }
    return show(try await client.call(API.grantClaim, body: request), text.claim)
  }

  private func stopReselling(_ lease: String, _ text: DocumentText) async throws -> CommandResult {
    let onSale = try await openResales(of: lease)
    guard !onSale.isEmpty else {
      return failure(
        kind: "not-now", title: "Nothing is on sale", status: 409, detail: "lease \(lease) has no hours on sale")
    }
    return try await instruct(all: onSale, ClaimInstructionRequest(.withdraw), text)
  }

  private func openResales(of lease: String) async throws -> [ClaimDocument] {
    let id = try await client.call(API.lease, lease).id
    return try await client.call(API.claims).filter { $0.hours?.lease == id && $0.actions.contains(.reprice) }
  }

  private func instruct(all claims: [ClaimDocument], _ request: ClaimInstructionRequest, _ text: DocumentText)
    async throws -> CommandResult
  {
    var changed: [ClaimDocument] = []
    for claim in claims { changed.append(try await client.call(API.instructClaim, claim.id, body: request)) }
    guard changed.count > 1 else { return show(changed[0], text.claim) }
    return show(changed) { $0.map(text.claim).joined(separator: "\n\n") }
  }

  /// A person is asked before anything that costs money or cannot be undone.
  private func instruct(_ id: String, _ request: ClaimInstructionRequest, _ text: DocumentText)
    async throws -> CommandResult
  {
    if let question, [.accept, .repay, .foreclose, .transfer].contains(request.action) {
      let claim = try await client.call(API.claim, id)
      let lines =
        [text.facts(of: claim)] + claim.warnings.map(TerminalText.clean) + [Self.question(request, claim, text)]
      if claim.actions.contains(request.action), await !question(lines.joined(separator: "\n")) {
        return .declined("Nothing was changed.")
      }
    }
    return show(try await client.call(API.instructClaim, id, body: request), text.claim)
  }

  private static func question(_ request: ClaimInstructionRequest, _ claim: ClaimDocument, _ text: DocumentText)
    -> String
  {
    let provider = IdentifierPrefix.short(claim.provider)
    switch request.action {
    case .accept where claim.priceMicros > 0 && claim.transferee == nil:
      return "Accept it, and pay \(provider) \(text.money(claim.priceMicros))?"
    case .repay: return "Pay \(provider) \(text.money(claim.outstandingMicros ?? 0)) for the lender?"
    case .foreclose: return "Sell the pledged hours?"
    case .transfer: return "Give the share to \(request.node ?? ""), if it accepts?"
    case .accept, .decline, .withdraw, .reprice: return "Accept it?"
    }
  }

  /// The resale of a lease's free hours that would make up for what ending it costs; nil if there can be none.
  func resale(insteadOfEnding lease: LeaseDocument) async -> (request: ClaimRequest, preview: ClaimDocument)? {
    var request = ClaimRequest(.resale)
    request.lease = lease.id
    request.askMicros = lease.priceMicros
    return (try? await client.call(API.grantClaim, body: request.asDryRun)).map { (request, $0) }
  }

  private func prove(_ subject: EvidenceSubject, to file: String?) async throws -> CommandResult {
    let query: APIRequest.Query =
      switch subject {
      case .id(let id): ["id": id]
      case .period(let start, let end): ["start_ms": start, "end_ms": end]
      }
    let evidence = try await client.call(API.evidenceDocument, query: query)
    let name = evidence.subject.map(IdentifierPrefix.short) ?? "\(Month(of: Timestamp(milliseconds: evidence.startMs)))"
    let path = file ?? "evidence-\(name).html"
    do {
      if let present = FileManager.default.contents(atPath: path), !present.isEmpty,
        (try? EvidenceFormat.read(Array(present))) == nil
      {
        let detail = "\(path) already exists and is not an evidence file; choose another name"
        return failure(kind: "bad-file", title: "The file was not written", status: 400, detail: detail)
      }
      let format: EvidenceFormat = path.hasSuffix(".json") ? .json : .html
      try Data((format.text(evidence) + "\n").utf8).write(to: URL(fileURLWithPath: path), options: .atomic)
    } catch {
      let detail = "\(path) cannot be written: \(error.localizedDescription)"
      return failure(kind: "bad-file", title: "The file was not written", status: 400, detail: detail)
    }
    return show(EvidenceFileDocument(file: path, summary: evidence.summary)) { written in
      let summary = written.summary.map { DocumentText.evidence($0, colours: colours) + "\n" } ?? ""
      return summary + TerminalText.clean("Wrote \(path). Anyone can check it with: p2pnode verify FILE")
    }
  }
}

extension ClaimRequest {
  fileprivate var asDryRun: ClaimRequest {
    var request = self
    request.dryRun = true
    return request
  }
}
