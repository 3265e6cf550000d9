import NIOCore
import NIOHTTP1
import NodeAPI

extension NodeClient {
  /// Calls `body` with each event of `topics` as it happens. Returns when the node ends the stream,
  /// as it does when it stops; throws when there is no node, when the stream breaks off, and when it is silent for
  /// ``timeoutSeconds``: a node sends something every 15 s.
  ///
  /// - Parameters:
  ///   - gpuClass: narrows the book and the trades to one class.
  ///   - last: the id of the last event received. The stream resumes after it, or else begins with a reset.
  public func events(
    _ topics: [EventTopic], gpuClass: String?, after last: String?, _ body: @Sendable (NodeEvent) async -> Void
  ) async throws(NodeClientError) {
    let names = topics.map(\.rawValue).joined(separator: ",")
    let request = APIRequest(API.events, query: ["topics": names, "gpu_class": gpuClass])
    try await exchange(
      request, accepts: "text/event-stream", headers: last.map { ["Last-Event-ID": $0] } ?? [:]
    ) { answer in
      guard answer.status == 200 else {
        throw NodeClientError.unexpectedAnswer(
          request: request.description, reason: "HTTP status \(answer.status) instead of 200")
      }
      var parser = ServerEventParser()
      do {
        while let piece = try await answer.next() {
          for event in try parser.events(in: piece.readableBytesView) {
            if let event = try NodeEvent(event) { await body(event) }
          }
        }
      } catch let error where error is ServerEventTooLong || error is NodeJSONError {
        throw NodeClientError.unexpectedAnswer(request: request.description, reason: "\(error)")
      }
    }
  }
}

extension NodeAPIClient {
  /// Repeats `check` until it returns a value: after each event of `topics`, and once a second so that it
  /// notices deadlines. Without events, which an API token does not get, it polls instead.
  public func wait<Outcome>(on topics: [EventTopic], until check: () async throws -> Outcome?) async throws -> Outcome {
    let pause = Duration.milliseconds(100)
    // Most waits are over in a moment, and a first listener makes the node read its whole book.
    for _ in 0..<2 {
      if let outcome = try await check() { return outcome }
      try await Task.sleep(for: pause)
    }
    let (wakes, waker) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    @Sendable func wake(every interval: Duration) async {
      while (try? await Task.sleep(for: interval)) != nil { waker.yield() }
    }
    let clock = Task { await wake(every: .seconds(1)) }
    defer { clock.cancel() }
    let listener = Task {
      // A stream begins with a reset, so no change is missed. If the node is gone, `check` reports that.
      try? await events(topics, gpuClass: nil, after: nil) { _ in waker.yield() }
      await wake(every: pause)
    }
    defer { listener.cancel() }
    for await _ in wakes {
      if let outcome = try await check() { return outcome }
    }
    throw CancellationError()
  }
}
