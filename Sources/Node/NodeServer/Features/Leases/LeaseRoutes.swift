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
    routes.addList(API.leases) { request in try await leases(request) }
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
    routes.add(API.eraseLease) { try await erase(lease($0)) }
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
    try await desk.end(lease, as: checkedBody(of: request))
  }

  func planEnding(from id: TradeID, countsEarlierLeases: Bool) async throws -> EndingPlan {
    guard let lease = await desk.leases(matching: id.hex).first else { throw LeaseRefusal.unknown(id) }
    guard !lease.isOver else { throw LeaseRefusal.over(id) }
    let priced = try await desk.endingPlan(from: id, countsEarlierLeases: countsEarlierLeases)
    guard lease.role == .renter else { return priced }
    let token = Caller.token
    let (work, workspace) = try await NIOThreadPool.singleton.runIfActive {
      var plan = priced
      // An extension's cancellation leaves the files alone.
      let workspace = WorkspaceFolder.byRental(in: directory, visibleTo: token)[lease.rental ?? lease.id]
        .flatMap {
          $0.document.state != .stopped && ($0.document.lease == lease.id || lease.state == .ready) ? $0 : nil
        }
      var damaged: [WorkspaceDocument] = []
      do {
        if token == nil {
          damaged = try WorkspaceFolder.all(in: directory).map(\.document).filter { $0.state == .unknown }
        }
      } catch {
        plan.warnings.append("If a workspace is on this lease, it has not been saved: \(error)")
      }
      plan.addWork(workspace: workspace?.name, damaged: damaged, job: OpenJobs(in: directory).job(on: lease.id))
      plan.addUnsavedWork(on: lease)
      return (plan, workspace)
    }
    var plan = work
    await workspace?.addFiles(on: lease, to: &plan)
    return plan
  }

  private func erase(_ lease: LeaseDocument) async throws -> LeaseDocument {
    let folder = try await NIOThreadPool.singleton.runIfActive {
      WorkspaceFolder.byRental(in: directory)[lease.rental ?? lease.id]
    }
    if let workspace = folder?.document, workspace.state != .stopped, workspace.problem == nil, lease.isOver {
      throw LeaseRefusal.notNow("the files of lease \(lease.name) are still being saved; try again afterwards")
    }
    let erased = try await desk.erase(identifier(lease.id.hex, among: [lease]))
    try await NIOThreadPool.singleton.runIfActive { try folder?.dismissTrouble() }
    return erased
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
  private func leases(_ request: RouteRequest<some Any>) async throws -> Listing<LeaseDocument> {
    let states = try LeaseStates(request)
    let limit = try request.limit() ?? ListPage.defaultLimit
    var ids = await desk.listedLeases(onlyLive: states.needsOnlyLive)
    if let before: TradeID = try request.identifier("before", of: "a lease") {
      guard let index = ids.firstIndex(of: before), await desk.leases(matching: before.hex).allSatisfy(tokens.isVisible)
      else { throw Problem.notFound("lease \(before.hex) was not found; `leases` lists your leases") }
      ids.removeSubrange(index...)
    }
    let leases = await ids.latest(limit) { ids in
      await desk.leases(Array(ids)).filter { tokens.isVisible($0) && states.includes($0.state) }
    }
    return Listing(leases.map { tokens.marked($0.markedIfEndingSoon(atMs: clock.now)) })
  }

  private func lease(_ request: RouteRequest<some Any>) async throws -> LeaseDocument {
    let digits = try await digits(in: request)
    let leases = await desk.leases(matching: digits).map { $0.markedIfEndingSoon(atMs: clock.now) }
    if leases.isEmpty, let forgotten = await desk.forgottenLease(named: digits) { return tokens.marked(forgotten) }
    let id = try identifier(digits, among: leases)
    guard let lease = leases.first(where: { $0.id == id }) else { throw LeaseRefusal.unknown(id) }
    return tokens.marked(lease)
  }

  /// The lease that the path names, if the caller may see it.
  func identifier(_ request: RouteRequest<some Any>) async throws -> TradeID {
    let digits = try await digits(in: request)
    return try identifier(digits, among: await desk.leases(matching: digits))
  }

  /// The digits by which the path names a lease. A workspace's name stands for its latest rental, unless a lease begins so.
  func digits(in request: RouteRequest<some Any>) async throws -> String {
    let name = try request.parameter("id")
    let digits = name.lowercased()
    guard Caller.token == nil, WorkspaceDocument.isName(name) else { return digits }
    if IdentifierPrefix(digits) != nil, await !desk.leases(matching: digits).isEmpty { return digits }
    let folder = WorkspaceFolder(name, in: directory)
    if let rental = try await NIOThreadPool.singleton.runIfActive({ try? folder.latestRental() }) { return rental.hex }
    guard IdentifierPrefix(digits) == nil else { return digits }
    throw Problem.badRequest(
      "lease is \"\(name)\"; allowed: an id, or its first \(IdentifierPrefix.shortest) or more hexadecimal digits, "
        + "or a name that `workspaces` lists")
  }

  /// The lease with an id or the beginning of it.
  private func identifier(_ text: String, among leases: [LeaseDocument]) throws -> TradeID {
    if let id = TradeID(hex: text), Caller.token == nil { return id }
    let visible = leases.filter(tokens.isVisible).map(\.id)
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

/// The states of leases or rentals that a request asks for.
struct LeaseStates: Sendable {
  /// Nil for all.
  private let states: [LeaseDocument.State]?
  /// Whether nothing that is over is asked for, or can be the item that a page ends before.
  let needsOnlyLive: Bool

  init(_ request: RouteRequest<some Any>) throws {
    states = try request.words("state", among: LeaseDocument.State.knownCases.map(\.rawValue))?
      .map(LeaseDocument.State.init(name:))
    needsOnlyLive = states?.contains(where: \.isOver) == false && request.query("before") == nil
  }

  func includes(_ state: LeaseDocument.State) -> Bool { states?.contains(state) ?? true }
}
