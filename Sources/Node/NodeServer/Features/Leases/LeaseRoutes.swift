import HTTPTypes
import Hummingbird
import NIOCore
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// What this node rents and lets.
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
    routes.add(API.endLease) { request in
      let lease = try await identifier(request)
      let note = try await note(in: request) ?? ""
      return try await desk.end(lease, note: note)
    }
    routes.add(API.reportLease) { request in
      let lease = try await identifier(request)
      guard let note = try await note(in: request), !note.isEmpty else {
        throw Problem.badRequest("note is required: describe the problem in at most \(LeaseNote.maximumBytes) bytes")
      }
      return try await desk.report(lease, note: note)
    }
    routes.add(API.checkLease) { request in
      let lease = try await identifier(request)
      return try await desk.check(lease)
    }
    routes.add(API.signLease) { request in
      let (lease, seen) = try await (identifier(request), request.body())
      return try await desk.sign(lease, upTo: seen.claimedMicros)
    }
    routes.add(API.leaseLoad) { request in
      let lease = try await identifier(request)
      return try await desk.load(of: lease)
    }
    routes.addResponse(API.leaseLog) { request in
      let lease = try await identifier(request)
      return .log(try await desk.log(of: lease, limit: request.logBytes()))
    }
  }

  /// A page of the leases: the latest ones, or those before the one that the request names.
  private func leases(_ request: RouteRequest<some Any>) async throws -> [LeaseDocument] {
    let states = try states(request)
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
    return leases.filter { states?.contains($0.state) ?? true }.suffix(limit)
  }

  /// The states that a request names; nil for all.
  private func states(_ request: RouteRequest<some Any>) throws -> Set<LeaseDocument.State>? {
    guard let text = request.query("state") else { return nil }
    let words = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    let known = LeaseDocument.State.knownCases.map(\.rawValue)
    for word in words where !known.contains(word) {
      throw Problem.badRequest(
        "state contains \"\(word.excerpt)\"; allowed: a comma-separated list of "
          + "\(known.joined(separator: ", "))")
    }
    return Set(words.map(LeaseDocument.State.init(name:)))
  }

  private func lease(_ request: RouteRequest<some Any>) async throws -> LeaseDocument {
    let digits = try request.parameter("id").lowercased()
    let leases = await desk.documents(matching: digits, nowMs: clock.now.milliseconds)
    let id = try identifier(request, among: leases).hex
    guard let lease = leases.first(where: { $0.id == id }) else {
      throw Problem.notFound("lease \(id) was not found; `leases` lists your leases")
    }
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

  /// The note in the body of a request, which may have neither.
  private func note(in request: RouteRequest<LeaseNote>) async throws -> String? {
    let document = try await request.body(ifEmpty: LeaseNote(note: nil))
    guard document.note?.utf8.count ?? 0 <= LeaseNote.maximumBytes else {
      throw Problem.badRequest(
        "note has \(document.note?.utf8.count ?? 0) bytes; allowed: at most \(LeaseNote.maximumBytes)")
    }
    return document.note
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
