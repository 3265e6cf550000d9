import NIOCore
import NIOHTTP1

/// Reads one client's requests within the limits, and writes the answers.
final class ClientConnection: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = HTTPServerRequestPart

  private enum State {
    case idle
    case reading(HTTPRequestHead)
    case answering(OpenRequest)
    /// What else arrives is dropped.
    case closing
  }

  let channel: any Channel
  let codec: HTTPCodec
  private let pool: ReplicaPool
  private let access: AccessPolicy
  private var state = State.idle
  private var body = ByteBuffer()
  private var keepsAlive = false
  /// Whether a web page may read the present answer.
  private var sharesAnswer = false
  /// How the client is asked for the key. Only a browser is asked for a password, which makes it show its dialog.
  private var challenge: String = "Bearer"
  private var deadline: Scheduled<Void>?

  init(_ channel: any Channel, pool: ReplicaPool, access: AccessPolicy, codec: HTTPCodec) {
    self.channel = channel
    self.pool = pool
    self.access = access
    self.codec = codec
  }

  // MARK: The connection

  func channelActive(context: ChannelHandlerContext) {
    pool.connectionCount += 1
    channel.closeFuture.assumeIsolated().whenComplete { [self] _ in
      pool.connectionCount -= 1
      if case .answering(let request) = state { request.cancel() }
      endRequest(.closing)
    }
    guard pool.connectionCount <= pool.limits.connections else { return refuse(.overloaded) }
    guard access.isKey != nil || LocalUsers.admits(channel) else { return refuse(.otherUser) }
    setDeadline(in: pool.limits.clientTime)
  }

  func handlerRemoved(context: ChannelHandlerContext) { setDeadline(in: nil) }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    guard case .answering(let request) = state else { return }
    request.setReading(channel.isWritable)
    setDeadline(in: channel.isWritable ? nil : pool.limits.clientTime)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    switch state {
    case .idle where error is HTTPParserError, .reading where error is HTTPParserError: refuse(.badRequest)
    default: channel.close(promise: nil)
    }
  }

  private func setDeadline(in time: TimeAmount?) {
    deadline?.cancel()
    deadline = time.map { time in
      pool.loop.assumeIsolated().scheduleTask(in: time) { [self] in
        if case .reading = state { refuse(.timedOut) } else { channel.close(promise: nil) }
      }
    }
  }

  // MARK: Requests

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    switch (state, Self.unwrapInboundIn(data)) {
    case (.idle, .head(let head)): begin(head)
    case (.reading, .body(let part)): append(part)
    case (.reading(let head), .end):
      var forwarded = ForwardedRequest(head, body: body)
      forwarded.hasServiceKey = access.isKey != nil
      if pool.options.posesAsLocalhost { forwarded.poseAsLocalhost() }
      let request = OpenRequest(forwarded, version: head.version, client: self, pool: pool)
      state = .answering(request)
      setDeadline(in: nil)
      request.dispatch()
    // A client that pipelines repeats its requests when the connection closes.
    default: keepsAlive = false
    }
  }

  private func begin(_ received: HTTPRequestHead) {
    // The answers to a client that keeps asking without reading would pile up in memory.
    guard channel.isWritable else { return channel.close(promise: nil) }
    sharesAnswer = access.sharesAnswer(to: received)
    challenge = received.isNavigation ? #"Basic realm="any name, with the service's key as password""# : "Bearer"
    switch access.judge(received) {
    case .forward(let head): read(head)
    case .allowPreflight(let headers):
      pool.log(received, from: channel, outcome: "204 preflight")
      answerAndClose(HTTPResponseHead(version: .http1_1, status: .noContent, headers: headers), ByteBuffer())
    case .reload:
      let page = ByteBuffer(string: AccessPolicy.reloadingPage)
      let headers: HTTPHeaders = [
        "content-type": "text/html", "content-length": "\(page.readableBytes)", "cache-control": "no-store",
      ]
      answerAndClose(HTTPResponseHead(version: .http1_1, status: .ok, headers: headers), page)
    case .refuse(let refusal):
      pool.log(received, from: channel, outcome: "\(refusal.status.code) \(refusal.rawValue)")
      refuse(refusal)
    }
  }

  private func read(_ admitted: HTTPRequestHead) {
    var head = admitted
    if pool.options.forwardsAddresses, let address = channel.remoteAddress?.ipAddress {
      let chain = head.headers["x-forwarded-for"] + [address]
      head.headers.replaceOrAdd(name: "x-forwarded-for", value: chain.joined(separator: ", "))
    }
    guard head.method != .CONNECT else { return refuse(.badRequest) }
    let length = head.headers.first(name: "content-length").map { Int($0) ?? .max } ?? 0
    guard length <= pool.maximumRequestBytes else { return refuse(.tooLarge) }
    // The decoder reads nothing after a request for an upgrade.
    keepsAlive = head.version == .http1_1 && head.isKeepAlive && !head.headers.contains(name: "upgrade")
    state = .reading(head)
    guard head.headers[canonicalForm: "expect"].contains(where: { $0.lowercased() == "100-continue" }) else { return }
    write(.head(HTTPResponseHead(version: .http1_1, status: .continue)))
    channel.flush()
  }

  private func append(_ part: ByteBuffer) {
    guard body.readableBytes + part.readableBytes <= pool.maximumRequestBytes else { return refuse(.tooLarge) }
    guard pool.requestBytes + part.readableBytes <= pool.maximumTotalBytes else { return refuse(.overloaded) }
    pool.requestBytes += body.writeImmutableBuffer(part)
  }

  private func endRequest(_ next: State) {
    if case .answering(let request) = state { request.endUse() }
    pool.requestBytes -= body.readableBytes
    body = ByteBuffer()
    state = next
    setDeadline(in: nil)
  }

  // MARK: Answers

  func write(_ part: HTTPServerResponsePart, promise: EventLoopPromise<Void>? = nil) {
    channel.pipeline.syncOperations.write(NIOAny(part), promise: promise)
  }

  func beginAnswer(_ received: HTTPResponseHead) {
    var head = received
    head.version = .http1_1
    if sharesAnswer, !head.headers.contains(name: AccessPolicy.allowOriginHeader) {
      head.headers.add(name: AccessPolicy.allowOriginHeader, value: "*")
    }
    if !keepsAlive { head.headers.add(name: "connection", value: "close") }
    write(.head(head))
  }

  func endAnswer() {
    endRequest(keepsAlive ? .idle : .closing)
    setDeadline(in: pool.limits.clientTime)
    guard keepsAlive else { return close(after: .end(nil)) }
    write(.end(nil))
    channel.flush()
  }

  /// Closes the connection without the end of the answer, so that the client cannot take it for complete.
  ///
  /// - Parameter isFramed: whether the client expects a length or a last chunk. If not, only a reset is an error.
  func breakAnswer(closingMessage: String, isFramed: Bool) {
    endRequest(.closing)
    setDeadline(in: Refusal.linger)
    if !isFramed { _ = (channel as? any SocketOptionProvider)?.setSoLinger(.init(l_onoff: 1, l_linger: 0)) }
    close(after: .body(.byteBuffer(ByteBuffer(string: closingMessage))))
  }

  func refuse(_ refusal: Refusal) {
    let text = ByteBuffer(string: refusal.json)
    var head = HTTPResponseHead(version: .http1_1, status: refusal.status)
    head.headers = ["content-type": "application/json", "content-length": "\(text.readableBytes)"]
    if refusal.status == .serviceUnavailable { head.headers.add(name: "retry-after", value: "5") }
    if refusal == .invalidKey { head.headers.add(name: "www-authenticate", value: challenge) }
    answerAndClose(head, text)
  }

  func answer(with status: StatusAnswers.Answer, hasBody: Bool) {
    var head = HTTPResponseHead(version: .http1_1, status: .ok)
    head.headers = ["content-type": status.contentType, "content-length": "\(status.body.readableBytes)"]
    answerAndClose(head, hasBody ? status.body : ByteBuffer())
  }

  private func answerAndClose(_ head: HTTPResponseHead, _ text: ByteBuffer) {
    keepsAlive = false
    endRequest(.closing)
    beginAnswer(head)
    write(.body(.byteBuffer(text)))
    write(.end(nil))
    channel.flush()
    setDeadline(in: Refusal.linger)
  }

  private func close(after part: HTTPServerResponsePart) {
    let written = pool.loop.makePromise(of: Void.self)
    written.futureResult.whenComplete { [channel] _ in channel.close(promise: nil) }
    write(part, promise: written)
    channel.flush()
  }
}
