import Hummingbird
import NIOCore
import NodeAPI

/// The handlers of the routes that `API` declares.
struct Routes: Sendable {
  struct Entry: Sendable {
    let method: API.Method
    let path: String
    let access: API.Access
    let repetition: Repetition
    let need: API.Need
    let needOfAll: API.Need
    let respond: @Sendable (Request, APIRequestContext) async throws -> Response
  }

  private(set) var entries: [Entry] = []

  /// Answers a route with its document.
  mutating func add<Body, Answer: Encodable & SendableMetatype>(
    _ route: APIRoute<Body, Answer>, _ answer: @escaping @Sendable (RouteRequest<Body>) async throws -> Answer
  ) {
    addResponse(route) { try await .json(answer($0)) }
  }

  /// Answers a route whose list can be long.
  mutating func addList<Item>(
    _ route: APIRoute<NoBody, [Item]>, _ list: @escaping @Sendable (RouteRequest<NoBody>) async throws -> Listing<Item>
  ) {
    addResponse(route) { try await list($0).response() }
  }

  /// Answers a route that chooses its status, headers or format.
  mutating func addResponse<Body>(
    _ route: APIRoute<Body, some Any>, _ respond: @escaping @Sendable (RouteRequest<Body>) async throws -> Response
  ) {
    let entry = Entry(
      method: route.method, path: route.path, access: route.access, repetition: route.repetition, need: route.need,
      needOfAll: route.needOfAll
    ) { request, context in
      try await respond(RouteRequest(http: request, context: context))
    }
    entries.append(entry)
  }
}

extension Response {
  static func json(_ document: some Encodable, status: HTTPResponse.Status = .ok) throws -> Response {
    let body = ByteBuffer(bytes: try NodeJSON.encode(document))
    return Response(status: status, headers: [.contentType: "application/json"], body: .init(byteBuffer: body))
  }

  /// A file that a browser saves.
  static func download(_ text: String, named name: String, mediaType: String) -> Response {
    let headers: HTTPFields = [
      .contentType: "\(mediaType); charset=utf-8", .contentDisposition: "attachment; filename=\(name)",
    ]
    return Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(string: text + "\n")))
  }

  /// What a stranger's machine has written, which a browser must not take for a page.
  static func log(_ bytes: some Sequence<UInt8>) -> Response {
    let headers: HTTPFields = [.contentType: "text/plain; charset=utf-8", .xContentTypeOptions: "nosniff"]
    return Response(status: .ok, headers: headers, body: .init(byteBuffer: ByteBuffer(bytes: bytes)))
  }
}
