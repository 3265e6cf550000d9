import Market
import NIOCore
import NIOHTTP1
import Serving

/// One readiness probe, from its connection to its result.
final class ProbeRequest: AnswerReader {
  enum Result: Equatable {
    case passed
    /// The server has answered with another status.
    case failed(status: UInt)
    case disconnected
    case timedOut(milliseconds: TimeSpan)
    /// It has timed out while the server was working on requests, on a machine that is alive.
    case busy

    var isSilent: Bool {
      switch self {
      case .disconnected, .timedOut: true
      case .passed, .failed, .busy: false
      }
    }

    var problem: String? {
      switch self {
      case .passed, .busy: nil
      case .failed(let status): "the probe got status \(status)"
      case .disconnected: Traffic.Share.noConnection
      case .timedOut(let milliseconds): "the probe got no answer within \(milliseconds.seconds) s"
      }
    }
  }

  private let probe: ReadinessProbe
  /// Whether it leaves out the body, and accepts any answer but a server error.
  private let isBrief: Bool
  /// Nil once the result is known.
  private var report: ((Result) -> Void)?
  private var attempt: Attempt?
  private var timeout: Scheduled<Void>?
  /// Nil until the head of the answer has arrived.
  private var result: Result?

  init(_ probe: ReadinessProbe, isBrief: Bool, report: @escaping (Result) -> Void) {
    self.probe = probe
    self.isBrief = isBrief
    self.report = report
  }

  func send(to upstream: Upstream, timeoutMs: TimeSpan) {
    timeout = upstream.loop.assumeIsolated().scheduleTask(in: .milliseconds(Int64(timeoutMs))) {
      self.finish(withoutAnswer: .timedOut(milliseconds: timeoutMs))
    }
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
      result = isGood ? .passed : .failed(status: code)
    case .body: break
    // Hanging up any earlier would fill the server's log with broken pipes.
    case .end: finish(withoutAnswer: .disconnected)
    }
  }

  func flush() {}

  func replicaFailed() { finish(withoutAnswer: .disconnected) }

  private func finish(withoutAnswer silence: Result) {
    let report = report.take()
    timeout.take()?.cancel()
    attempt.take()?.cancel()
    report?(result ?? silence)
  }
}
