import CommandSupport
import Foundation
import Market
import NodeAPI
import NodeClient
import NodeConsole
import NodeCrypto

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

  /// A claim is on one lease, so a resale of an extended rental makes several.
  private func grant(_ asked: ClaimRequest, _ text: DocumentText) async throws -> CommandResult {
    if asked.kind == .resale, let name = asked.lease, case let byHand = try await holdingsByHand(ofRental: name),
      !byHand.isEmpty
    {
      return try await sublet(byHand, as: asked, text)
    }
    var requests = try await requests(for: asked)
    var repriced: [ClaimDocument] = []
    let namesOnlyPrice = asked.kind == .resale && asked.gpus == nil && asked.startMs == nil && asked.endMs == nil
    if namesOnlyPrice, let name = asked.lease {
      repriced = try await openResales(of: name).filter { $0.hours?.soldGpuSeconds != $0.hours?.gpuSeconds }
      requests.removeAll { request in repriced.contains { $0.hours?.lease == request.lease } }
    }
    if !repriced.isEmpty { requests = await grantable(requests).map(\.request) }
    if let question, !requests.isEmpty {
      var lines: [String] = []
      for request in requests {
        let preview = try await client.call(API.grantClaim, body: request.asDryRun)
        lines += [text.facts(of: preview)] + preview.warnings
      }
      let verb = asked.kind == .resale ? "Put it on sale" : "Offer this \(asked.kind.rawValue)"
      guard await question((lines + ["\(verb)?"]).joined(separator: "\n")) else {
        return .declined("Nothing was offered.")
      }
    }
    var granted: [ClaimDocument] = []
    for request in requests { granted.append(try await client.call(API.grantClaim, body: request)) }
    guard repriced.isEmpty else {
      return try await instruct(
        all: repriced + granted, ClaimInstructionRequest(.reprice, askMicros: asked.askMicros), text)
    }
    // Programs get one claim, as they do for a rental without extensions.
    return show(granted[0]) { _ in granted.map(text.claim).joined(separator: "\n\n") }
  }

  /// One request for each open lease that has some of the hours. A pledge secures one loan, so it takes only the first.
  ///
  /// - Returns: at least one, so that the node says why nothing can be granted.
  private func requests(for asked: ClaimRequest) async throws -> [ClaimRequest] {
    guard let name = asked.lease else { return [asked] }
    let all = try await client.rental(named: name).openLeases(named: name).map { id in
      var request = asked
      request.lease = id.hex
      return request
    }
    guard all.count > 1 else { return all.isEmpty ? [asked] : all }
    let possible = await grantable(all).map(\.request)
    return possible.isEmpty ? [all[0]] : Array(possible.prefix(asked.kind == .resale ? possible.count : 1))
  }

  /// Those of the requests that the node would grant, and what each would come to.
  private func grantable(_ requests: [ClaimRequest]) async -> [(request: ClaimRequest, preview: ClaimDocument)] {
    var found: [(request: ClaimRequest, preview: ClaimDocument)] = []
    for request in requests {
      if let preview = try? await client.call(API.grantClaim, body: request.asDryRun) {
        found.append((request, preview))
      }
    }
    return found
  }

  private func stopReselling(_ lease: String, _ text: DocumentText) async throws -> CommandResult {
    let sublets = try await holdingsByHand(ofRental: lease).flatMap { $0.subletting?.offers ?? [] }
    guard sublets.isEmpty else { return try await withdrawSublets(sublets, text) }
    let onSale = try await openResales(of: lease)
    guard !onSale.isEmpty else {
      return failure(
        kind: "not-now", title: "Nothing is on sale", status: 409, detail: "lease \(lease) has no hours on sale")
    }
    return try await instruct(all: onSale, ClaimInstructionRequest(.withdraw), text)
  }

  /// Hours stay on sale after their lease has been ended.
  private func openResales(of name: String) async throws -> [ClaimDocument] {
    let ids = try await client.rental(named: name).leases(from: name)
    return try await client.call(API.claims).filter { claim in
      claim.hours.map { ids.map(\.hex).contains($0.lease) } == true && claim.actions.contains(.reprice)
    }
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

  /// The resales of leases' free hours, at the prices that they were bought for.
  func resales(of ids: [TradeID]) async -> [(request: ClaimRequest, preview: ClaimDocument)] {
    var requests: [ClaimRequest] = []
    for id in ids {
      var request = ClaimRequest(.resale)
      request.lease = id.hex
      request.askMicros = try? await client.call(API.lease, id).priceMicros
      requests.append(request)
    }
    return await grantable(requests)
  }

  private func prove(_ subject: EvidenceSubject, to file: String?) async throws -> CommandResult {
    let query: APIRequest.Query =
      switch subject {
      case .id(let id): ["id": id]
      case .period(let start, let end): ["start_ms": start, "end_ms": end]
      }
    let evidence = try await client.call(API.evidenceDocument, query: query)
    let name = evidence.subject.map(IdentifierPrefix.short) ?? "\(Month(of: evidence.startMs))"
    let path = file ?? "evidence-\(name).html"
    do {
      guard Self.mayHoldEvidence(path) else {
        let detail = "\(path) is a link, or is not an evidence file; choose another name"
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

  /// Writing replaces whatever has that name, even a device such as /dev/null, or a link such as /dev/stdout.
  private static func mayHoldEvidence(_ path: String) -> Bool {
    guard let attributes = try? FileManager.default.attributesOfItem(atPath: path) else { return true }
    guard attributes[.type] as? FileAttributeType == .typeRegular,
      let present = FileManager.default.contents(atPath: path)
    else { return false }
    return present.isEmpty || (try? EvidenceFormat.read(Array(present))) != nil
  }
}

extension ClaimRequest {
  fileprivate var asDryRun: ClaimRequest {
    var request = self
    request.dryRun = true
    return request
  }
}
