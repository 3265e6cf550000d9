import NIOCore
import NIOHTTP1

/// What gets a replica's answer.
protocol AnswerReader: AnyObject {
  func receive(_ part: HTTPClientResponsePart)
  /// Nothing more has arrived for now.
  func flush()
  /// The connection has failed before the end of the answer.
  func replicaFailed()
}

/// One request at one replica.
final class Attempt {
  let upstream: Upstream
  let startTime: NIODeadline
  private(set) var connection: ReplicaConnection?
  /// Whether the replica may have got the request.
  private(set) var wasSent = false
  private let request: ForwardedRequest
  /// Nil once the answer is complete, or no longer wanted.
  private var reader: (any AnswerReader)?
  private var head: HTTPResponseHead?
  private var isConnectionReused = false

  init(_ request: ForwardedRequest, at upstream: Upstream, for reader: any AnswerReader) {
    self.request = request
    self.upstream = upstream
    self.reader = reader
    startTime = upstream.loop.now
  }

  func start() {
    guard request.sharesConnection, let idle = upstream.takeIdleConnection() else { return connect() }
    isConnectionReused = true
    send(over: idle)
  }

  /// Hangs up unless the answer is complete, which tells the server to stop working on it.
  func cancel() {
    reader = nil
    connection.take()?.close()
  }

  private func connect() {
    isConnectionReused = false
    ReplicaConnection.open(to: upstream.route.socket, on: upstream.loop) { [self] opened in
      guard let opened else { return connectionFailed() }
      if reader == nil { opened.close() } else { send(over: opened) }
    }
  }

  private func send(over opened: ReplicaConnection) {
    connection = opened
    opened.attempt = self
    wasSent = true
    request.write(to: opened.channel)
  }

  // MARK: What the connection reports

  func receive(_ part: HTTPClientResponsePart) {
    let reader = reader
    switch part {
    case .head(let received): head = received
    case .body: break
    case .end: finish()
    }
    reader?.receive(part)
  }

  private func finish() {
    reader = nil
    connection?.attempt = nil
    guard request.sharesConnection, head?.isKeepAlive == true, let finished = connection.take() else { return }
    upstream.keep(finished)
  }

  func flush() { reader?.flush() }

  func connectionFailed() {
    connection.take()?.close()
    // A healthy server may close an idle connection just as a request is on its way.
    if isConnectionReused, head == nil { return connect() }
    reader.take()?.replicaFailed()
  }
}
