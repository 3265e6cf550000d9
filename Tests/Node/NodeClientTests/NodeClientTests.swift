import Glibc
import NIOCore
import NodeAPI
import NodeClient
import TestFiles
import Testing

@testable import ClientFixtures

@Suite("The client of the node's API")
struct NodeClientTests {
  private let temporary: TemporaryDirectory

  init() throws {
    temporary = try TemporaryDirectory()
  }

  /// What `body` gives when the server in the data directory answers every request with `answer` and closes.
  private func withServer<Output: Sendable>(
    answer: String, _ body: (NodeClient) async throws -> Output
  ) async throws -> Output {
    let socket = try SocketAddress(unixDomainSocketPath: NodeSocket.path(inDataDirectory: temporary.path))
    return try await TestServer.run(at: socket) { connection in
      try await connection.send(answer)
    } _: { _ in
      try await body(NodeClient(dataDirectory: temporary.path))
    }
  }

  private func http(_ status: String, _ body: String) -> String {
    "HTTP/1.1 \(status)\r\nContent-Type: application/json\r\nContent-Length: \(body.utf8.count)\r\n\r\n\(body)"
  }

  /// The error of a request when the server answers with `answer`.
  private func failure(
    answer: String, _ request: @escaping (NodeClient) async throws -> Void
  ) async throws -> NodeClientError? {
    try await withServer(answer: answer) { client in
      do {
        try await request(client)
        return nil
      } catch {
        return error as? NodeClientError
      }
    }
  }

  @Test("an answer is read")
  func answer() async throws {
    let body = try NodeJSON.text(FakeNode.network)
    #expect(try await withServer(answer: http("200 OK", body)) { try await $0.call(API.network) } == FakeNode.network)
  }

  @Test("an answer without a body is enough for stop")
  func noContent() async throws {
    try await withServer(answer: "HTTP/1.1 204 No Content\r\n\r\n") { _ = try await $0.send(APIRequest(API.stop)) }
  }

  @Test("an id cannot change a request's path or query")
  func escaping() {
    let request = APIRequest(API.why, "a/b?c", query: ["node": "x&y", "limit": nil])
    #expect(request.description == "GET /v1/orders/a%2Fb%3Fc/why?node=x%26y")
  }

  @Test("a state from a newer node is read as unknown")
  func newerState() async throws {
    let body = try NodeJSON.text(FakeNode.status).replacing("running", with: "migrating")
    let status = try await withServer(answer: http("200 OK", body)) { try await $0.call(API.status) }
    #expect(status.state == .unknown)
  }

  @Test("a problem document is passed on")
  func problem() async throws {
    let problem = ProblemDocument(type: "urn:p2pnode:x", title: "X", status: 404, detail: "no order 3f2a")
    let answer = http("404 Not Found", try NodeJSON.text(problem))
    let error = try await failure(answer: answer) { _ = try await $0.call(API.order, "3f2a") }
    #expect(error == .problem(problem))
    #expect(error?.description == "no order 3f2a")
  }

  @Test("an answer that is not a node's is reported as such")
  func foreign() async throws {
    let page = try await failure(answer: http("500 Internal Server Error", "<html>")) {
      _ = try await $0.call(API.status)
    }
    #expect(
      page == .unexpectedAnswer(request: "GET /v1/status", reason: "HTTP status 500 without a problem document"))
  }

  @Test("a document with other fields is reported as such")
  func otherShape() async throws {
    let shape = try await failure(answer: http("200 OK", "{}")) { _ = try await $0.trades(.all) }
    guard case .unexpectedAnswer("GET /v1/trades?limit=1000&scope=all", _)? = shape else {
      Issue.record("\(String(describing: shape))")
      return
    }
  }

  @Test("a connection that ends before the answer is reported as lost")
  func connectionLost() async throws {
    let error = try await failure(answer: "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf") {
      _ = try await $0.call(API.status)
    }
    #expect(error == .connectionLost(request: "GET /v1/status", reason: "it closed the connection"))
  }

  @Test("a server that does not speak HTTP is reported as such")
  func noHTTP() async throws {
    let error = try await failure(answer: "220 mail.example.com ESMTP\r\n") { _ = try await $0.call(API.status) }
    guard case .unexpectedAnswer("GET /v1/status", _)? = error else {
      Issue.record("\(String(describing: error))")
      return
    }
  }

  @Test("without a node, the error names the directory, at once")
  func noNode() async throws {
    let error = await failure(in: temporary.path)
    #expect(error == .noNode(dataDirectory: temporary.path))
  }

  @Test("the socket of a killed node counts as no node")
  func staleSocket() async throws {
    let path = try NodeSocket.path(inDataDirectory: temporary.path)
    let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    let status = withUnsafePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    try #require(status == 0)
    close(descriptor)
    #expect(await failure(in: temporary.path) == .noNode(dataDirectory: temporary.path))
  }

  @Test("without a data directory, the error says how to create a node")
  func noDirectory() async throws {
    let error = await failure(in: temporary.file("none"))
    #expect(error == .noDataDirectory(path: temporary.file("none")))
    #expect(error?.description.contains("p2pnode join INVITATION --data \(temporary.file("none"))") == true)
  }

  @Test("the error of an unanswered change says that it may have been made; that of a query does not")
  func doubt() {
    let doubt = "the request may still have taken effect"
    #expect(NodeClientError.timeout(request: "POST /v1/orders", seconds: 30).description.contains(doubt))
    #expect(NodeClientError.cancelled(request: "DELETE /v1/orders/3f2a").description.contains(doubt))
    #expect(!NodeClientError.timeout(request: "GET /v1/orders", seconds: 30).description.contains(doubt))
  }

  @Test("a path that is too long for a socket is refused with its length and the limit")
  func longPath() async throws {
    let path = "/" + String(repeating: "x", count: 120)
    #expect(
      await failure(in: path) == .socket(.tooLong(path: path + "/node.sock", byteCount: 131)))
  }

  private func failure(in dataDirectory: String) async -> NodeClientError? {
    do throws(NodeClientError) {
      _ = try await NodeClient(dataDirectory: dataDirectory).call(API.status)
      return nil
    } catch { return error }
  }
}
