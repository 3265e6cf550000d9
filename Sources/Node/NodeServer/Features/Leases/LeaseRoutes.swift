import HTTPTypes
import Hummingbird
import NIOCore
import NIOPosix
import NodeAPI
import NodeCrypto
import NodeFiles
import Purchasing
import WorkerProtocol

/// What this node rents and rents out.
struct LeaseRoutes: Sendable {
  let desk: any LeaseDesk
  let tokens: TokenBook
  let clock: NodeClock
  let directory: DataDirectory

  func addRoutes(to routes: inout Routes) {
    routes.add(API.leases) { request in try await leases(request) }
    routes.add(API.lease) { request in try await lease(request) }
    routes.add(API.setUpLease) { try await setUp(identifier($0), as: $0.body()) }
    routes.add(API.endLease) { try await end(identifier($0), as: $0) }
    routes.add(API.planEnding) { try await planEnding(from: identifier($0), countsEarlierLeases: false) }
    routes.add(API.reportLease) { request in
      let lease = try await identifier(request)
      let note = try await checkedBody(of: request).note ?? ""
      guard !note.isEmpty else {
        throw Problem.badRequest("note is required: describe the problem in at most \(LeaseNote.maximumBytes) bytes")
      }
      return try await desk.report(lease, note: note)
    }
    routes.add(API.openTunnel) { try await openTunnel(to: lease($0)) }
    routes.add(API.checkLease) { try await desk.check(identifier($0)) }
    routes.add(API.signLease) { try await desk.sign(identifier($0), upTo: $0.body().claimedMicros) }
    routes.add(API.leaseLoad) { try await desk.load(of: identifier($0)) }
    routes.addResponse(API.leaseLog) { try await .log(desk.log(of: identifier($0), limit: $0.logBytes())) }
  }

  func setUp(_ lease: TradeID, as setup: LeaseSetupDocument) async throws -> LeaseDocument {
    do throws(LeaseSetupError) { try setup.check() } catch { throw Problem.badRequest("\(error)") }
    return try await desk.setUp(lease, setup)
  }

  func end(_ lease: TradeID, as request: RouteRequest<LeaseNote>) async throws -> LeaseDocument {
    let body = try await checkedBody(of: request)
    return try await desk.end(lease, note: body.note ?? "", keepsExtensions: body.keepsExtensions == true)
  }

  func planEnding(from id: TradeID, countsEarlierLeases: Bool) async throws -> EndingPlan {
    guard let lease = await desk.leases(matching: id.hex).first,
      let priced = await desk.endingPlan(from: id, countsEarlierLeases: countsEarlierLeases)
    else { throw LeaseRefusal.unknown(id) }
    guard !lease.isOver else { throw LeaseRefusal.over(id) }
    guard lease.role == .renter else { return priced }
    let seesWorkspaces = Caller.token == nil
    return try await NIOThreadPool.singleton.runIfActive {
      var plan = priced
      var workspaces: [WorkspaceDocument] = []
      do {
        if seesWorkspaces { workspaces = try WorkspaceFolder.all(in: directory).map(\.document) }
      } catch {
        plan.warnings.append("If a workspace is on this lease, it has not been saved: \(error)")
      }
      plan.addWork(on: lease.id, workspaces: workspaces, job: OpenJobs(in: directory).job(on: lease.id))
      plan.addUnsavedWork(on: lease)
      return plan
    }
  }

  /// The tunnel is a process of its own, so that it outlives a restart of the node.
  private func openTunnel(to lease: LeaseDocument) async throws -> TunnelDocument {
    guard lease.role == .renter, !lease.isOver, let tool = lease.tool else {
      throw LeaseRefusal.notNow("lease \(lease.name) runs no tool with a known port for you")
    }
    let folder = TunnelFolder(of: lease.rental ?? lease.id, ports: tool.ports, in: directory)
    return try await NIOThreadPool.singleton.runIfActive {
      if let problem = try folder.takeProblem() { throw LeaseRefusal.notNow(problem) }
      try folder.process.start()
      return TunnelDocument(url: try folder.address())
    }
  }

  /// A page of the leases: the latest ones, or those before the one that the request names.
  private func leases(_ request: RouteRequest<some Any>) async throws -> [LeaseDocument] {
    let states = try request.words("state", among: LeaseDocument.State.knownCases.map(\.rawValue))
    let limit = try request.number("limit", allowed: 1...ListPage.maximumLimit) ?? ListPage.defaultLimit
    var leases = await desk.documents(nowMs: clock.now.milliseconds).filter(tokens.isVisible)
    if let before = request.query("before") {
      guard TradeID(hex: before) != nil else {
        throw Problem.badRequest("before is \"\(before.excerpt)\"; allowed: the id of a lease, 64 hexadecimal digits")
      }
      guard let index = leases.firstIndex(where: { $0.id == before }) else {
        throw Problem.notFound("lease \(before) was not found; `leases` lists your leases")
      }
      leases.removeSubrange(index...)
    }
    return leases.filter { states?.contains($0.state.rawValue) ?? true }.suffix(limit).map { tokens.marked($0) }
  }

  private func lease(_ request: RouteRequest<some Any>) async throws -> LeaseDocument {
    let digits = try request.parameter("id").lowercased()
    let leases = await desk.documents(matching: digits, nowMs: clock.now.milliseconds)
    if leases.isEmpty, let forgotten = await desk.forgottenLease(named: digits) { return tokens.marked(forgotten) }
    let id = try identifier(request, among: leases)
    guard let lease = leases.first(where: { $0.id == id.hex }) else { throw LeaseRefusal.unknown(id) }
    return tokens.marked(lease)
  }

  /// The lease that the path names, if the caller may see it.
  func identifier(_ request: RouteRequest<some Any>) async throws -> TradeID {
    try identifier(request, among: await desk.leases(matching: request.parameter("id").lowercased()))
  }

  /// The lease that the path names by its id or the beginning of it.
  private func identifier(_ request: RouteRequest<some Any>, among leases: [LeaseDocument]) throws -> TradeID {
    let text = try request.parameter("id").lowercased()
    if let id = TradeID(hex: text), Caller.token == nil { return id }
    let visible = leases.filter(tokens.isVisible).compactMap { TradeID(hex: $0.id) }
    return try IdentifierQuery("lease", text).only(among: visible, hint: "`leases` lists them")
  }

  /// The body of a request, which may have none.
  private func checkedBody(of request: RouteRequest<LeaseNote>) async throws -> LeaseNote {
    let body = try await request.body(ifEmpty: LeaseNote(note: nil))
    let note = body.note ?? ""
    guard note.utf8.count <= LeaseNote.maximumBytes else {
      throw Problem.badRequest("note has \(note.utf8.count) bytes; allowed: at most \(LeaseNote.maximumBytes)")
    }
    return body
  }
}

extension LeaseRefusal: ProblemConvertible {
  var problem: Problem {
    switch self {
    case .unknown: .notFound(description)
    case .rentersOnly, .over, .notNow: .notNow("Not possible for this lease", description)
    }
  }
}
