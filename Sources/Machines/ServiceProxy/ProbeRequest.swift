import NIOCore
import NIOHTTP1
import Serving

/// One readiness probe, from its connection to its result.
final class ProbeRequest: AnswerReader {
  enum Result {
    case passed
    /// The server has answered with another status.
    case failed
    case silent
  }

  private let probe: ReadinessProbe
  /// Whether it leaves out the body, and accepts any answer but a server error.
  private let isBrief: Bool
  /// Nil once the result is known.
  private var report: ((Result) -> Void)?
  private var attempt: Attempt?
  private var timeout: Scheduled<Void>?
  private var result = Result.silent

  init(_ probe: ReadinessProbe, isBrief: Bool, report: @escaping (Result) -> Void) {
    self.probe = probe
    self.isBrief = isBrief
    self.report = report
  }

  func send(to upstream: Upstream) {
    timeout = upstream.loop.assumeIsolated().scheduleTask(in: .milliseconds(probe.timeoutMs)) { self.finish() }
    let attempt = Attempt(request, at: upstream, for: self)
    self.attempt = attempt
    attempt.start()
  }

  private var request: ForwardedRequest {
    var head = HTTPRequestHead(version: .http1_1, method: .GET, uri: probe.path)
    head.headers.add(contentsOf: probe.headers.map { ($0.name, $0.value) })
    guard let body = probe.body, !isBrief else { return ForwardedRequest(head, body: ByteBuffer()) }
    head.method = .POST
    head.headers.replaceOrAdd(name: "content-type", value: "application/json")
    return ForwardedRequest(head, body: ByteBuffer(string: body))
  }

  func receive(_ part: HTTPClientResponsePart) {
    switch part {
    case .head(let head):
      let code = head.status.code
      let isGood = isBrief ? code < 500 || head.status == .notImplemented : (200..<300).contains(code)
      result = isGood ? .passed : .failed
    case .body: break
    // Hanging up any earlier would fill the server's log with broken pipes.
    case .end: finish()
    }
  }

  func flush() {}

  func replicaFailed() { finish() }

  private func finish() {
    let report = report.take()
    timeout.take()?.cancel()
    attempt.take()?.cancel()
    report?(result)
  }
}
