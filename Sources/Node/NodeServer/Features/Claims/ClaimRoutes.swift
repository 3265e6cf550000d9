import Accounts
import Hummingbird
import Leases
import Market
import NIOCore
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles

/// Holdings, claims and evidence.
extension APIServer {
  func addClaimRoutes(_ api: RouterGroup<BasicRequestContext>, _ portfolio: Portfolio) {
    api.get("holdings") { _, _ in try await json(portfolio.holdings()) }
    api.get("claims") { request, _ in
      try await json(page(of: claims(request, portfolio), request, id: \.id))
    }
    api.post("claims") { request, _ in
      let asked = try await document(ClaimRequest.self, of: request)
      let isDryRun = asked.dryRun == true
      let granted = try await portfolio.grant(draft(asked, portfolio.ledger), isDryRun: isDryRun)
      var response = try json(granted, status: isDryRun ? .ok : .created)
      if !isDryRun { response.headers[.location] = "/v1/claims/\(granted.id)" }
      return response
    }
    api.get("claims/:id") { _, context in try await json(portfolio.document(of: claim(context, portfolio.ledger))) }
    api.post("claims/:id/instructions") { request, context in
      let file = try await claim(context, portfolio.ledger)
      let asked = try await document(ClaimInstructionRequest.self, of: request)
      guard (asked.askMicros != nil) == (asked.action == .reprice), (asked.node != nil) == (asked.action == .transfer)
      else {
        throw Problem.badRequest(
          "ask_micros is required for reprice and node is required for transfer; other actions take neither")
      }
      var transferee: NodeID?
      if let node = asked.node { transferee = try await party(node, portfolio.ledger) }
      let ask = try asked.askMicros.map(askPrice)
      return try await json(portfolio.perform(ClaimAction(asked.action), on: file, ask: ask, transferee: transferee))
    }
    api.get("evidence") { request, _ in try await evidence(request, portfolio.ledger) }
  }

  private func claims(_ request: Request, _ portfolio: Portfolio) async throws -> [ClaimDocument] {
    let isAll = try !isOwnScope(request)
    guard let digits = request.uri.queryParameters["provider"] else { return await portfolio.claims(isAll: isAll) }
    let ledger = portfolio.ledger
    let provider = try await counterparty(String(digits), ledger)
    _ = await ledger.leases?.outlooks(of: [provider])
    await ledger.ask([provider], opens: false)
    let keys = await ledger.read { $0.keys(of: provider).map(\.hex) }
    return await portfolio.claims(isAll: isAll).filter { keys.contains($0.provider) }
  }

  private func claim(_ context: BasicRequestContext, _ ledger: LedgerRuntime) async throws -> ClaimFile {
    let text = try context.parameters.require("id").lowercased()
    let found = await claims(matching: try prefix("claim", named: text), ledger)
    _ = try only("claim", named: text, hint: "; `holdings all` lists them", found: found.map(\.id))
    return found[0]
  }

  private func claims(matching prefix: IdentifierPrefix, _ ledger: LedgerRuntime) async -> [ClaimFile] {
    await ledger.read { accounts in accounts.claims.all.filter { prefix.matches($0.id) && accounts.role(in: $0) != nil }
    }
  }

  /// A lender or an investor. It may never have been seen, since it needs no feed.
  private func party(_ text: String, _ ledger: LedgerRuntime) async throws -> NodeID {
    guard let node = NodeID(hex: text.lowercased()) else { return try await counterparty(text, ledger) }
    return await runtime.read { core, _ in core.succession(from: node).last ?? node }
  }

  // MARK: Requests

  /// A machine of this node's cluster; nil without a name.
  private func machine(named text: String?) async throws -> MachineName? {
    guard let text else { return nil }
    guard await standing.machine.cluster?[MachineName(text)] != nil else {
      throw Problem.badRequest("machine is \"\(text.excerpt)\"; allowed: one that `standing machines` lists")
    }
    return MachineName(text)
  }

  private func draft(_ request: ClaimRequest, _ ledger: LedgerRuntime) async throws -> ClaimDraft {
    try request.checkFields()
    let start = try request.startMs.map { try time($0, "start_ms") }
    let end = try request.endMs.map { try time($0, "end_ms") }
    guard request.kind != .share else {
      let gpuClass = try request.gpuClass.map { runtime.genesis.gpuClass(at: try self.gpuClass(named: $0)).id }
      let period = Period(since: max(start ?? .zero, NodeRuntime.now), until: try required(end, "end_ms"))
      guard period.since < period.until, period.until - period.since <= Claim.Earnings.longestMilliseconds else {
        throw Problem.badRequest(
          "the period must end in the future and last at most ten years")
      }
      return .share(
        Claim.Earnings(period: period, gpuClass: gpuClass, machine: try await machine(named: request.machine)),
        investor: try await party(required(request.node, "node"), ledger),
        basisPoints: try required(request.basisPoints, "basis_points"), capMicros: request.capMicros,
        priceMicros: request.priceMicros ?? 0)
    }
    let sale = try await sale(try required(request.lease, "lease").lowercased(), ledger)
    let provider = sale.terms.provider
    await runtime.fetchProfiles(of: [provider])
    await runtime.waitForProfiles(of: [provider])
    let terms = await runtime.read { core, _ in core.profile(of: provider)?.profile.terms?.resale }
    var selection = HoursSelection()
    selection.gpus = request.gpus
    selection.start = start
    selection.end = end
    let lot = Int64(runtime.genesis.limits.lotGPUs)
    if let gpus = request.gpus, gpus < 1 || gpus % lot != 0 {
      throw Problem.badRequest("gpus is \(gpus); allowed: \(lot) or more\(lot > 1 ? ", in multiples of \(lot)" : "")")
    }
    let ask = try request.askMicros.map(askPrice)
    guard request.kind == .pledge else {
      return .resale(sale.trade, selection, ask: try required(ask, "ask_micros"), terms: terms)
    }
    let loanMicros = try required(request.priceMicros, "price_micros")
    let loan = Claim.Loan(
      dueTime: try time(required(request.dueMs, "due_ms"), "due_ms"),
      warningBasisPoints: request.warningBasisPoints ?? ClaimRequest.defaultWarningBasisPoints)
    return .pledge(
      sale.trade, selection, lender: try await party(required(request.node, "node"), ledger), loan,
      loanMicros: loanMicros,
      debtMicros: request.capMicros ?? loanMicros, ask: ask, terms: terms)
  }

  private func sale(_ digits: String, _ ledger: LedgerRuntime) async throws -> Sale {
    _ = try prefix("lease", named: digits)
    let found = await ledger.onQueue { ledger.core.sales.matching(digits) }
    _ = try only("lease", named: digits, hint: "; `leases` lists them", found: found.map(\.trade))
    return found[0]
  }

  private func required<Value>(_ value: Value?, _ name: String) throws(Problem) -> Value {
    guard let value else { throw .badRequest("\(name) is required") }
    return value
  }

  private func time(_ milliseconds: Int64, _ name: String) throws(Problem) -> Timestamp {
    guard let time = UInt64(exactly: milliseconds).flatMap(Timestamp.init(wire:)) else {
      throw .badRequest("\(name) is \(milliseconds); allowed: 0 to \(Timestamp.maximum.milliseconds)")
    }
    return time
  }

  private func askPrice(_ micros: Int64) throws -> Price {
    do {
      try OrderRules.check(Price(micros: micros), genesis: runtime.genesis)
    } catch {
      throw Problem.badRequest(error.description)
    }
    return Price(micros: micros)
  }

  // MARK: Evidence

  private func evidence(_ request: Request, _ ledger: LedgerRuntime) async throws -> Response {
    let query = request.uri.queryParameters
    let name = String(query["format"] ?? "json")
    guard let format = EvidenceFormat(rawValue: name) else {
      throw Problem.badRequest("format is \"\(name.excerpt)\"; allowed: json, html")
    }
    let times = 0...Int(Timestamp.maximum.milliseconds)
    let start = try number(request, "start_ms", allowed: times)
    let end = try number(request, "end_ms", allowed: times)
    let subject: EvidenceWriter.Subject
    if let text = query["id"]?.lowercased(), start == nil, end == nil {
      subject = try await self.subject(named: text, ledger)
    } else if query["id"] == nil, let start, let end, start < end {
      subject = .period(
        Period(since: Timestamp(milliseconds: Int64(start)), until: Timestamp(milliseconds: Int64(end))))
    } else {
      throw Problem.badRequest("set either id, or start_ms and a later end_ms")
    }
    let evidence = try await EvidenceWriter(ledger: ledger).evidence(of: subject)
    guard format == .html else { return try json(evidence) }
    let file = "evidence-\(evidence.subject.map(DocumentText.short) ?? "period").html"
    return Response(
      status: .ok,
      headers: [.contentType: "text/html; charset=utf-8", .contentDisposition: "attachment; filename=\(file)"],
      body: .init(byteBuffer: ByteBuffer(string: try format.text(evidence) + "\n")))
  }

  private func subject(named text: String, _ ledger: LedgerRuntime) async throws -> EvidenceWriter.Subject {
    let prefix = try prefix("lease or claim", named: text)
    let files = await claims(matching: prefix, ledger)
    let charges = await ledger.read { $0.charges.filter { prefix.matches($0.sale.trade) } }
    let ids = files.map(\.id) + charges.compactMap { Digest(bytes: $0.sale.trade.bytes) }
    _ = try only("lease or claim", named: text, hint: "; `leases all` and `holdings all` list them", found: ids)
    return files.first.map(EvidenceWriter.Subject.claim) ?? .lease(charges[0])
  }
}

extension ClaimRequest {
  /// Refuses a field that means nothing for the request's kind, since its sender expects it to have an effect.
  fileprivate func checkFields() throws(Problem) {
    let fields: [(name: String, isGiven: Bool, kinds: [ClaimDocument.Kind])] = [
      ("lease", lease != nil, [.resale, .pledge]), ("gpus", gpus != nil, [.resale, .pledge]),
      ("ask_micros", askMicros != nil, [.resale, .pledge]), ("node", node != nil, [.share, .pledge]),
      ("price_micros", priceMicros != nil, [.share, .pledge]), ("cap_micros", capMicros != nil, [.share, .pledge]),
      ("due_ms", dueMs != nil, [.pledge]), ("warning_basis_points", warningBasisPoints != nil, [.pledge]),
      ("basis_points", basisPoints != nil, [.share]), ("gpu_class", gpuClass != nil, [.share]),
      ("machine", machine != nil, [.share]),
    ]
    guard let misplaced = fields.first(where: { $0.isGiven && !$0.kinds.contains(kind) }) else { return }
    throw .badRequest("\(misplaced.name) does not apply to a \(kind.rawValue)")
  }
}
