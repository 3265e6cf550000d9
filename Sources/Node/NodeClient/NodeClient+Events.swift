import NIOCore
import NIOHTTP1
import NodeAPI

extension NodeClient {
  /// Calls `body` with each event of `topics` as it happens: `GET /v1/events`. Returns when the node ends the stream,
  /// as it does when it stops; throws when there is no node, when the stream breaks off, and when nothing has come for
  /// ``timeoutSeconds``: a node sends something every 15 s.
  ///
  /// - Parameters:
  ///   - gpuClass: narrows the book and the trades to one class.
  ///   - last: the id of the last event that came, to go on after it; the stream begins with a reset if that cannot be.
  public func events(
    _ topics: [EventTopic], gpuClass: String?, after last: String?, _ body: @Sendable (NodeEvent) async -> Void
  ) async throws(NodeClientError) {
    let narrowed = gpuClass.map { "&gpu_class=\(Self.percentEncoded($0))" } ?? ""
    let target = "/v1/events?topics=\(topics.map(\.rawValue).joined(separator: ","))\(narrowed)"
    let request = "GET \(target)"
    try await exchange(
      .GET, target, accepts: "text/event-stream", headers: last.map { ["Last-Event-ID": $0] } ?? [:]
    ) { answer in
      guard answer.status == 200 else {
        throw NodeClientError.unexpectedAnswer(
          request: request, reason: "HTTP status \(answer.status) instead of 200")
      }
      var parser = ServerEventParser()
      do {
        while let piece = try await answer.next() {
          for event in try parser.events(in: piece.readableBytesView) {
            if let event = try NodeEvent(event) { await body(event) }
          }
        }
      } catch let error as ServerEventTooLong {
        throw NodeClientError.unexpectedAnswer(request: request, reason: error.description)
      } catch let error as NodeJSONError {
        throw NodeClientError.unexpectedAnswer(request: request, reason: error.description)
      }
    }
  }
}
