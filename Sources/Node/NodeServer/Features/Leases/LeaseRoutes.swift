import HTTPTypes
import Hummingbird
import NIOCore
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// What this node rents and rents out.
struct LeaseRoutes: Sendable {
  let desk: any LeaseDesk
  let tokens: TokenBook
  let clock: NodeClock

  func addRoutes(to routes: inout Routes) {
    routes.add(API.leases) { request in try await leases(request) }
    routes.add(API.lease) { request in try await lease(request) }
    routes.add(API.setUpLease) { request in
      let lease = try await identifier(request)
      let setup = try await request.body()
      do throws(LeaseSetupError) { try setup.check() } catch { throw Problem.badRequest("\(error)") }
      return try await desk.setUp(lease, setup)
    }
    routes.add(API.endLease) { try await desk.end(identifier($0), note: note(in: $0)) }
    routes.add(API.reportLease) { request in
      let lease = try await identifier(request)
      let note = try await note(in: request)
      guard !note.isEmpty else {
        throw Problem.badRequest("note is required: describe the problem in at most \(LeaseNote.maximumBytes) bytes")
      }
      return try await desk.report(lease, note: note)
    }
    routes.add(API.checkLease) { try await desk.check(identifier($0)) }
    routes.add(API.signLease) { try await desk.sign(identifier($0), upTo: $0.body().claimedMicros) }
    routes.add(API.leaseLoad) { try await desk.load(of: identifier($0)) }
    routes.addResponse(API.leaseLog) { try await .log(desk.log(of: identifier($0), limit: $0.logBytes())) }
  }

  /// A page of the leases: the latest ones, or those before the one that the request names.
  private func leases(_ request: RouteRequest<some Any>) async throws -> [LeaseDocument] {
    let states = try request.words("state", among: LeaseDocument.State.knownCases.map(\.rawValue))
    let limit = try request.number("limit", allowed: 1...ListPage.maximumLimit) ?? ListPage.defaultLimit
    var leases = await desk.documents(nowMs: clock.now.milliseconds).filter { tokens.isVisible(order: $0.bid) }
    if let before = request.query("before") {
      guard TradeID(hex: before) != nil else {
        throw Problem.badRequest("before is \"\(before.excerpt)\"; allowed: the id of a lease, 64 hexadecimal digits")
      }
      guard let index = leases.firstIndex(where: { $0.id == before }) else {
        throw Problem.notFound("lease \(before) was not found; `leases` lists your leases")
      }
      leases.removeSubrange(index...)
    }
    return leases.filter { states?.contains($0.state.rawValue) ?? true }.suffix(limit)
  }

  private func lease(_ request: RouteRequest<some Any>) async throws -> LeaseDocument {
    let digits = try request.parameter("id").lowercased()
    let leases = await desk.documents(matching: digits, nowMs: clock.now.milliseconds)
    let id = try identifier(request, among: leases)
    guard let lease = leases.first(where: { $0.id == id.hex }) else { throw LeaseRefusal.unknown(id) }
    return lease
  }

  private func identifier(_ request: RouteRequest<some Any>) async throws -> TradeID {
    try identifier(request, among: await desk.leases(matching: request.parameter("id").lowercased()))
  }

  /// The lease that the path names by its id or the beginning of it.
  private func identifier(_ request: RouteRequest<some Any>, among leases: [LeaseDocument]) throws -> TradeID {
    let text = try request.parameter("id").lowercased()
    if let id = TradeID(hex: text), Caller.token == nil { return id }
    let visible = leases.filter { tokens.isVisible(order: $0.bid) }.compactMap { TradeID(hex: $0.id) }
    return try IdentifierQuery("lease", text).only(among: visible, hint: "`leases` lists them")
  }

  /// The note in the body of a request; empty if there is no note or no body.
  private func note(in request: RouteRequest<LeaseNote>) async throws -> String {
    let note = try await request.body(ifEmpty: LeaseNote(note: nil)).note ?? ""
    guard note.utf8.count <= LeaseNote.maximumBytes else {
      throw Problem.badRequest("note has \(note.utf8.count) bytes; allowed: at most \(LeaseNote.maximumBytes)")
    }
    return note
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
