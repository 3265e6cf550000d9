import Foundation
import HTTPTypes
import Hummingbird
import Logging
import NIOCore
import NodeAPI
import NodeCrypto
import Store
import Synchronization

/// Honours `Idempotency-Key` on every route, as the route's `Repetition` decides.
final class KeyedRequests: Sendable {
  private let node: NodeRuntime
  /// The latest request under each key that is in use.
  private let running = Mutex<[Digest: Task<Response, any Error>]>([:])

  init(node: NodeRuntime) { self.node = node }

  func respond(to request: Request, context: APIRequestContext, by route: Routes.Entry) async throws -> Response {
    guard route.repetition != .harmless, let text = request.headers[.idempotencyKey] else {
      return try await route.respond(request, context)
    }
    let body = try await request.bytes(limit: APIServer.maximumBodyBytes)
    // A transactional route compares the bodies itself.
    let document = route.repetition == .transactional ? "" : Self.normalized(json: body)
    let content = [request.method.rawValue, request.uri.string, document]
    let key = try IdempotencyKey(text, request: content, token: Caller.token)
    let buffered = Request(head: request.head, body: RequestBody(buffer: ByteBuffer(bytes: body)))
    return try await inTurn(key) {
      try await self.answer(under: key, on: route) { try await route.respond(buffered, context) }
    }
  }

  /// Runs `work` after the earlier requests with the key. It continues if the client goes away, so that a retry finds
  /// its answer.
  private func inTurn(_ key: IdempotencyKey, _ work: @escaping @Sendable () async throws -> Response) async throws
    -> Response
  {
    let task = running.withLock { running in
      let earlier = running[key.digest]
      let task = Task {
        _ = await earlier?.result
        return try await work()
      }
      running[key.digest] = task
      return task
    }
    defer {
      running.withLock { if $0[key.digest] == task { $0[key.digest] = nil } }
    }
    return try await task.value
  }

  private func answer(under key: IdempotencyKey, on route: Routes.Entry, run: () async throws -> Response) async throws
    -> Response
  {
    let earlier = try lookUp(key, on: route)
    let step = route.repetition.step(after: earlier.history)
    switch step {
    case .refuseAsReused: throw Problem.keyReused
    case .refuseAsInterrupted: throw Problem.interrupted
    case .replay:
      let headers: HTTPFields = [.contentType: "application/json", .idempotentReplayed: "true"]
      return Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(bytes: earlier.answer)))
    case .recordAndRun: try await save(StoredRequest(request: key.request, answer: nil), under: key)
    case .run: break
    }

    let response: Response
    do {
      response = try await run()
    } catch {
      // Only a refusal shows that nothing has happened.
      let problem = (error as? any ProblemConvertible)?.problem ?? error as? Problem
      if step == .recordAndRun, problem?.mayTakeEffect == false { await conclude(key, with: nil) }
      throw error
    }
    guard route.repetition != .transactional else { return response }
    let body = try await BodyCollector.bytes(of: response.body)
    let kept = try Self.withoutSecret(body, from: route)
    await conclude(key, with: StoredRequest(request: key.request, answer: kept))
    return Response(
      status: response.status, headers: response.headers, body: .init(byteBuffer: ByteBuffer(bytes: body)))
  }

  // MARK: The store

  private func lookUp(_ key: IdempotencyKey, on route: Routes.Entry) throws(Problem) -> (
    history: Repetition.History, answer: [UInt8]
  ) {
    do throws(StoreError) {
      // A transactional route looks for its own keys.
      if route.repetition != .transactional, try node.store.orderKey(key.digest) != nil { return (.otherRequest, []) }
      guard let stored = try node.store.request(under: key.digest) else { return (.unused, []) }
      guard stored.request == key.request else { return (.otherRequest, []) }
      guard let answer = stored.answer else { return (.begun, []) }
      return (.answered, answer)
    } catch {
      throw Problem(.storeFailing(error.description))
    }
  }

  /// Writes after whatever the request has queued for the store.
  private func save(_ stored: StoredRequest?, under key: IdempotencyKey) async throws {
    let time = node.clock.now
    try await withCheckedThrowingContinuation { continuation in
      node.writer.afterCommits { store in
        let result = Result { try store.setRequest(stored, under: key.digest, time: time) }
        continuation.resume(with: result.mapError { Problem(.storeFailing("\($0)")) })
      }
    }
  }

  /// The client gets its answer even if this fails. A repeat is then handled as after a crash.
  private func conclude(_ key: IdempotencyKey, with stored: StoredRequest?) async {
    do {
      try await save(stored, under: key)
    } catch {
      node.logger.warning("could not save the outcome of a request", metadata: ["why": "\(error)"])
    }
  }

  // MARK: Bodies

  /// The same text for the same document, whatever its layout. Invalid JSON is left for the route to refuse.
  private static func normalized(json bytes: [UInt8]) -> String {
    let object = try? JSONSerialization.jsonObject(with: Data(bytes))
    let sorted = object.flatMap { try? JSONSerialization.data(withJSONObject: $0, options: .sortedKeys) }
    return String(decoding: sorted ?? Data(bytes), as: UTF8.self)
  }

  /// A token's secret is never written to disk.
  private static func withoutSecret(_ answer: [UInt8], from route: Routes.Entry) throws -> [UInt8] {
    guard [API.createToken.path, API.rotateToken.path].contains(route.path) else { return answer }
    var token = try NodeJSON.decode(TokenDocument.self, from: answer)
    token.secret = nil
    token.link = nil
    return Array(try NodeJSON.encode(token))
  }
}

/// Reads the body of a response.
private final class BodyCollector: ResponseBodyWriter {
  private var collected: [UInt8] = []

  static func bytes(of body: ResponseBody) async throws -> [UInt8] {
    let collector = BodyCollector()
    try await body.write(collector)
    return collector.collected
  }

  func write(_ buffer: ByteBuffer) { collected += buffer.readableBytesView }

  func finish(_ trailingHeaders: HTTPFields?) {}
}
