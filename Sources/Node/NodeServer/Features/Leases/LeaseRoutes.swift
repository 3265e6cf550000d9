import HTTPTypes
import Hummingbird
import NIOCore
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// What this node rents and lets.
extension APIServer {
  /// The most bytes of a log in one answer, and how many there are when a request names no number.
  static let maximumLogBytes = 1 << 20
  static let defaultLogBytes = 64 << 10

  func addLeaseRoutes(_ api: RouterGroup<BasicRequestContext>, _ desk: any LeaseDesk) {
    api.get("leases") { request, _ in try await json(leases(request, desk)) }
    api.get("leases/:id") { _, context in try await json(lease(context, desk)) }
    api.put("leases/:id/setup") { request, context in
      let lease = try await identifier(context, desk)
      let setup = try await document(LeaseSetupDocument.self, of: request)
      do throws(LeaseSetupError) { try setup.check() } catch { throw Problem.badRequest("\(error)") }
      return try await answer { () async throws(LeaseRefusal) in try await desk.setUp(lease, setup) }
    }
    api.post("leases/:id/end") { request, context in
      let lease = try await identifier(context, desk)
      let note = try await note(in: request) ?? ""
      return try await answer { () async throws(LeaseRefusal) in try await desk.end(lease, note: note) }
    }
    api.post("leases/:id/report") { request, context in
      let lease = try await identifier(context, desk)
      guard let note = try await note(in: request), !note.isEmpty else {
        throw Problem.badRequest("note is required: describe the problem in at most \(LeaseNote.maximumBytes) bytes")
      }
      return try await answer { () async throws(LeaseRefusal) in try await desk.report(lease, note: note) }
    }
    api.post("leases/:id/check") { _, context in
      let lease = try await identifier(context, desk)
      return try await answer { () async throws(LeaseRefusal) in try await desk.check(lease) }
    }
    api.post("leases/:id/sign") { request, context in
      let (lease, seen) = try await (identifier(context, desk), document(SignRequest.self, of: request))
      return try await answer { () async throws(LeaseRefusal) in try await desk.sign(lease, upTo: seen.claimedMicros) }
    }
    api.get("leases/:id/load") { _, context in
      let lease = try await identifier(context, desk)
      return try await answer { () async throws(LeaseRefusal) in try await desk.load(of: lease) }
    }
    api.get("leases/:id/log") { request, context in
      let lease = try await identifier(context, desk)
      let limit = try number(request, "bytes", allowed: 1...Self.maximumLogBytes) ?? Self.defaultLogBytes
      let bytes: [UInt8]
      do throws(LeaseRefusal) { bytes = try await desk.log(of: lease, limit: limit) } catch { throw Problem(error) }
      // The log is the renter's own program's, and a browser must not take it for a page.
      return Response(
        status: .ok, headers: [.contentType: "text/plain; charset=utf-8", .xContentTypeOptions: "nosniff"],
        body: .init(byteBuffer: ByteBuffer(bytes: bytes)))
    }
  }

  /// A page of the leases: the latest ones, or those before the one that the request names.
  private func leases(_ request: Request, _ desk: any LeaseDesk) async throws -> [LeaseDocument] {
    let states = try states(request)
    let limit = try number(request, "limit", allowed: 1...ListPage.maximumLimit) ?? ListPage.defaultLimit
    var leases = await desk.documents(nowMs: NodeRuntime.now.milliseconds).filter { tokens.isVisible(order: $0.bid) }
    if let before = request.uri.queryParameters["before"].map(String.init) {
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
  private func states(_ request: Request) throws -> Set<String>? {
    guard let text = request.uri.queryParameters["state"].map(String.init) else { return nil }
    let words = text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    for word in words where !LeaseDocument.states.contains(word) {
      throw Problem.badRequest(
        "state contains \"\(word.excerpt)\"; allowed: a comma-separated list of "
          + "\(LeaseDocument.states.joined(separator: ", "))")
    }
    return Set(words)
  }

  private func lease(_ context: BasicRequestContext, _ desk: any LeaseDesk) async throws -> LeaseDocument {
    let digits = try context.parameters.require("id").lowercased()
    let leases = await desk.documents(matching: digits, nowMs: NodeRuntime.now.milliseconds)
    let id = try identifier(context, among: leases).hex
    guard let lease = leases.first(where: { $0.id == id }) else {
      throw Problem.notFound("lease \(id) was not found; `leases` lists your leases")
    }
    return lease
  }

  private func identifier(_ context: BasicRequestContext, _ desk: any LeaseDesk) async throws -> TradeID {
    try identifier(context, among: await desk.leases(matching: context.parameters.require("id").lowercased()))
  }

  /// The lease that the path names by its id or the beginning of it.
  private func identifier(_ context: BasicRequestContext, among leases: [LeaseDocument]) throws -> TradeID {
    let text = try context.parameters.require("id").lowercased()
    if let id = TradeID(hex: text), TokenBook.current == nil { return id }
    let prefix = try prefix("lease", named: text)
    return try only(
      "lease", named: text, hint: "; `leases` lists them",
      found: leases.filter { tokens.isVisible(order: $0.bid) }.compactMap { TradeID(hex: $0.id) }.filter(prefix.matches)
    )
  }

  /// The note in the body of a request, which may have neither.
  private func note(in request: Request) async throws -> String? {
    let body = try await bytes(of: request, limit: Self.maximumBodyBytes)
    guard !body.isEmpty else { return nil }
    let document: LeaseNote
    do { document = try NodeJSON.decodeStrictly(LeaseNote.self, from: body) } catch {
      throw Problem.badRequest("\(error)")
    }
    guard document.note?.utf8.count ?? 0 <= LeaseNote.maximumBytes else {
      throw Problem.badRequest(
        "note has \(document.note?.utf8.count ?? 0) bytes; allowed: at most \(LeaseNote.maximumBytes)")
    }
    return document.note
  }

  private func answer<Document: Encodable>(_ ask: () async throws(LeaseRefusal) -> Document) async throws -> Response {
    let document: Document
    do throws(LeaseRefusal) { document = try await ask() } catch { throw Problem(error) }
    return try json(document)
  }
}

extension Problem {
  /// A refusal of the node's leases.
  fileprivate init(_ refusal: LeaseRefusal) {
    self =
      switch refusal {
      case .unknown: .notFound(refusal.description)
      case .rentersOnly, .over, .notNow: .notNow("Not possible for this lease", refusal.description)
      }
  }
}
