import NIOCore
import NIOHTTP1

/// One request on its way to a replica, and the answer on its way back.
final class OpenRequest: AnswerReader {
  private static let maximumAttempts = 3

  private let request: ForwardedRequest
  private let version: HTTPVersion
  private let client: ClientConnection
  private let pool: ReplicaPool
  private var attempt: Attempt?
  private var attemptCount = 0
  private var waitingDeadline: Scheduled<Void>?
  /// The replica's head, once the client has got it.
  private var answer: HTTPResponseHead?
  /// The answer so far, if it is kept for the time when the service sleeps.
  private var recording: StatusAnswers.Answer?
  /// Whether it keeps the service awake.
  private var isUse: Bool = false

  init(_ request: ForwardedRequest, version: HTTPVersion, client: ClientConnection, pool: ReplicaPool) {
    self.request = request
    self.version = version
    self.client = client
    self.pool = pool
    pool.totals.requests += 1
    if !pool.statusAnswers.covers(request.head) { beginUse() }
  }

  private func beginUse() {
    if !isUse { pool.beginUse() }
    isUse = true
  }

  /// The client has its answer, or has left.
  func endUse() {
    if isUse { pool.endUse() }
    isUse = false
  }

  // MARK: Sending

  /// Sends the request to the least busy replica, or waits until there is one.
  func dispatch() {
    guard let upstream = pool.leastBusy() else { return wait() }
    waitingDeadline.take()?.cancel()
    let attempt = Attempt(request.authorized(like: upstream.route.probe), at: upstream, for: self)
    self.attempt = attempt
    attemptCount += 1
    upstream.begin(self)
    attempt.start()
  }

  private func wait() {
    // A monitor has to see the outage.
    if !isUse, pool.waking?.canWake == false { return fail(.noReplica) }
    if let status = pool.statusAnswers.answer(to: request.head) {
      pool.log(request.head, from: client.channel, outcome: "200 asleep")
      return client.answer(with: status, hasBody: request.head.method != .HEAD)
    }
    beginUse()
    guard pool.enqueue(self) else { return fail(.overloaded) }
    if waitingDeadline == nil { restartWait() }
  }

  /// Gives it the time that the pool allows now.
  func restartWait() {
    waitingDeadline?.cancel()
    waitingDeadline = pool.loop.assumeIsolated().scheduleTask(in: pool.waitingTime) { self.fail(.noReplica) }
  }

  /// Lets go of the replica, which tells its server to stop working on the request.
  func cancel() {
    if let deadline = waitingDeadline.take() {
      deadline.cancel()
      pool.dequeue(self)
    }
    guard let attempt = attempt.take() else { return }
    attempt.upstream.end(self)
    attempt.cancel()
  }

  /// Reads from the replica only as fast as the client takes the answer.
  func setReading(_ isReading: Bool) { attempt?.connection?.setReading(isReading) }

  // MARK: The answer

  private var hasBody: Bool { request.head.method != .HEAD && answer?.status.mayHaveResponseBody == true }
  private var hasLength: Bool { answer?.headers.contains(name: "content-length") == true }
  private var isChunkedForClient: Bool { hasBody && !hasLength && version == .http1_1 }

  func receive(_ part: HTTPClientResponsePart) {
    guard let attempt else { return }
    attempt.upstream.noteActivity()
    switch part {
    case .head(let head): begin(head, in: attempt)
    case .body(let bytes):
      recording?.body.writeImmutableBuffer(bytes)
      if recording?.body.readableBytes ?? 0 > StatusAnswers.maximumBytes { recording = nil }
      client.write(.body(.byteBuffer(bytes)))
    case .end: end(attempt)
    }
  }

  func flush() { client.channel.flush() }

  private func begin(_ head: HTTPResponseHead, in attempt: Attempt) {
    let isSwitching = head.status == .switchingProtocols
    guard !isSwitching || request.asksForWebSocket else { return replicaFailed() }
    answer = head
    recording = pool.statusAnswers.recording(head, to: request.head)
    attempt.upstream.note(latency: pool.loop.now - attempt.startTime)
    judge(head.status, of: attempt)
    guard !isSwitching else { return client.write(.head(head)) }

    var forwarded = head
    forwarded.headers.removeHopByHop()
    request.correct(answerHeaders: &forwarded.headers)
    if let length = head.headers.first(name: "content-length") {
      forwarded.headers.replaceOrAdd(name: "content-length", value: length)
    }
    if isChunkedForClient { forwarded.headers.add(name: "transfer-encoding", value: "chunked") }
    client.beginAnswer(forwarded)
  }

  private func judge(_ status: HTTPResponseStatus, of attempt: Attempt) {
    let latencyMs = (pool.loop.now - attempt.startTime).nanoseconds / 1_000_000
    pool.log(
      request.head, from: client.channel, outcome: "\(status.code) \(attempt.upstream.route.name) \(latencyMs)ms")
    if status.code >= 500 {
      pool.totals.errors += 1
      // Every replica gives these two to a request that it cannot understand.
      let isClientsFault = status == .notImplemented || status == .httpVersionNotSupported
      attempt.upstream.noteError("a request got status \(status.code)", isReplicasFault: !isClientsFault)
    } else if status == .unauthorized, request.lacksServerKey {
      pool.totals.errors += 1
      let advice = "If the server has a key of its own, add it to the headers of readiness_probe"
      attempt.upstream.noteError("a request got status 401. \(advice)", isReplicasFault: false)
    } else if status == .forbidden, request.looksForeign {
      let advice = "If the server checks Host or Origin, serve it with --as-localhost"
      attempt.upstream.noteError("a request got status 403. \(advice)", isReplicasFault: false)
    } else if status == .switchingProtocols {
      attempt.upstream.noteSuccess()
    }
  }

  private func end(_ attempt: Attempt) {
    guard answer?.status != .switchingProtocols else { return openTunnel(attempt) }
    let isChunked = answer?.headers[canonicalForm: "transfer-encoding"].last?.lowercased() == "chunked"
    guard hasBody, !hasLength, !isChunked else { return complete() }
    // Such an answer ends with its connection, which is also how a crash looks.
    flush()
    attempt.upstream.probe { [self] result in
      guard self.attempt != nil else { return }
      if result.isSilent { replicaFailed() } else { complete() }
    }
  }

  private func complete() {
    if let answer, answer.status.code < 500 { attempt?.upstream.noteSuccess() }
    if let recording { pool.statusAnswers.keep(recording, to: request.head) }
    cancel()
    client.endAnswer()
  }

  private func openTunnel(_ attempt: Attempt) {
    guard let connection = attempt.connection else { return }
    client.write(.end(nil))
    flush()
    let replicaEnd = Tunnel.End(channel: connection.channel, codec: connection.codec, handler: connection)
    let clientEnd = Tunnel.End(channel: client.channel, codec: client.codec, handler: client)
    Tunnel.join(client: clientEnd, replica: replicaEnd, onReplicaData: attempt.upstream.noteActivity)
  }

  // MARK: Failures

  /// Repeats the request elsewhere if that is safe, and otherwise lets the client know.
  func replicaFailed() {
    guard let failed = attempt else { return }
    cancel()
    if answer?.status.code ?? 0 < 500 {
      failed.upstream.noteError("a request lost its connection", isReplicasFault: true)
    }
    guard let answer else {
      failed.upstream.suspect()
      let isSafe = !failed.wasSent || request.isRepeatable
      guard isSafe, attemptCount < Self.maximumAttempts else { return fail(.replicaFailed) }
      pool.totals.retries += 1
      return dispatch()
    }
    if answer.status.code < 500 { pool.totals.errors += 1 }
    guard answer.status != .switchingProtocols else { return client.channel.close(promise: nil) }
    let isEventStream = answer.headers.first(name: "content-type")?.hasPrefix("text/event-stream") == true
    let takesEvent = isEventStream && !hasLength && !answer.headers.contains(name: "content-encoding")
    let event = takesEvent ? "\n\ndata: \(Refusal.replicaFailed.json)\n\n" : ""
    client.breakAnswer(closingMessage: event, isFramed: hasLength || isChunkedForClient)
  }

  private func fail(_ refusal: Refusal) {
    cancel()
    pool.totals.errors += 1
    pool.log(request.head, from: client.channel, outcome: "\(refusal.status.code) \(refusal.rawValue)")
    client.refuse(refusal)
  }
}
