import HTTPTypes
import Hummingbird
import Market
import NIOCore
import NodeAPI

/// Server-sent events.
struct EventRoutes: Sendable {
  let events: EventHub
  let sources: [any EventSource]
  let genesis: Genesis

  /// The longest silence on a connection; then a comment is sent, which shows both sides that the connection is alive.
  static let heartbeat = Duration.seconds(15)

  func addRoutes(to routes: inout Routes) {
    routes.addResponse(API.events) { request in
      let filter = try eventFilter(request)
      let position = request.http.headers[.lastEventID].flatMap(events.position(ofID:))
      let listener = try await events.listen(to: filter.topics, of: sources)
      return Response(
        status: .ok, headers: [.contentType: "text/event-stream", .cacheControl: "no-store"],
        body: ResponseBody { writer in
          try await request.http.body.consumeWithInboundCloseHandler { _ in
            try await tell(listener, from: position, filter: filter, &writer)
          } onInboundClosed: {
            listener.cancel()
          }
          try await writer.finish(nil)
        })
    }
  }

  /// Writes events until the node stops or the client disconnects. A slow reader delays only this task;
  /// ``ConnectionDeadlines`` closes the connection of a client that does not read at all.
  private func tell(
    _ listener: EventHub.Listener, from first: UInt64?, filter: EventFilter, _ writer: inout any ResponseBodyWriter
  ) async throws {
    var position = first
    var lastWrite = ContinuousClock.now
    try await writer.write(ByteBuffer(string: "retry: 1000\n\n"))
    for await _ in listener.wakes {
      var isBehind = true
      while isBehind {
        switch events.next(after: position, filter: filter) {
        case .reset(let frame, let next):
          try await writer.write(frame)
          position = next
          lastWrite = .now
        case .events(let frames, let next):
          position = next
          guard frames.readableBytes > 0 else { continue }
          try await writer.write(frames)
          lastWrite = .now
        case .upToDate: isBehind = false
        }
      }
      if let position, .now - lastWrite >= Self.heartbeat {
        try await writer.write(events.heartbeat(at: position))
        lastWrite = .now
      }
    }
  }

  private func eventFilter(_ request: RouteRequest<some Any>) throws -> EventFilter {
    var filter = EventFilter()
    if let names = try request.words("topics", among: EventTopic.allCases.map(\.rawValue)) {
      filter.topics = Set(names.compactMap(EventTopic.init))
    }
    if let name = request.query("gpu_class") {
      try genesis.requireClass(named: name)
      filter.gpuClass = name
    }
    return filter
  }
}
