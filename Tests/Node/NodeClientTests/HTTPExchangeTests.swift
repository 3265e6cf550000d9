import NIOCore
import NIOHTTP1
import TestFiles
import Testing

@testable import ClientFixtures
@testable import NodeClient

@Suite("The HTTP client")
struct HTTPExchangeTests {
  /// Where a server can listen.
  enum Listener: CaseIterable { case unixSocket, port }

  private let temporary: TemporaryDirectory

  init() throws { temporary = try TemporaryDirectory() }

  private func address(_ listener: Listener = .unixSocket) throws -> SocketAddress {
    switch listener {
    case .unixSocket: try SocketAddress(unixDomainSocketPath: temporary.file("http.sock"))
    case .port: try SocketAddress(ipAddress: "127.0.0.1", port: 0)
    }
  }

  /// The status and the body of the answer to `GET /` when the server sends `pieces` and closes the connection.
  private func answer(_ pieces: [String], upTo limit: Int = 1 << 20) async throws -> (status: Int, body: String) {
    try await TestServer.run(at: address()) { connection in
      for piece in pieces { try await connection.send(piece) }
    } _: { address in
      try await get(address, upTo: limit)
    }
  }

  private func get(
    _ address: SocketAddress, upTo limit: Int = 1 << 20, silence: TimeAmount = .seconds(60)
  ) async throws -> (status: Int, body: String) {
    try await HTTPExchange(server: address, silence: silence).send(.GET, "/", headers: [:], body: nil) { answer in
      (answer.status, String(decoding: try await answer.bytes(upTo: limit), as: UTF8.self))
    }
  }

  @Test("a request comes as it was made, on a Unix socket and on a port", arguments: Listener.allCases)
  func request(listener: Listener) async throws {
    let echo = try await TestServer.run(at: address(listener)) { connection in
      let echo = connection.request
      try await connection.send("HTTP/1.1 201 Created\r\nContent-Length: \(echo.utf8.count)\r\n\r\n\(echo)")
    } _: { address in
      try await HTTPExchange(server: address, silence: .seconds(60)).send(
        .POST, "/v1/orders?a=b", headers: ["Accept": "text/plain"], body: Array("grün".utf8)
      ) { answer in
        #expect(answer.status == 201)
        return String(decoding: try await answer.bytes(upTo: 1 << 20), as: UTF8.self)
      }
    }
    let lines = echo.split(separator: "\r\n").map(String.init)
    #expect(lines.first == "POST /v1/orders?a=b HTTP/1.1")
    #expect(
      Set(lines.dropFirst().dropLast()) == [
        "Host: localhost", "Connection: close", "Accept: text/plain", "Content-Length: 5",
      ])
    #expect(lines.last == "grün")
  }

  @Test("it does not matter in which pieces an answer comes")
  func pieces() async throws {
    let text = "HTTP/1.1 404 Not Found\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n5\r\ndefgh\r\n0\r\n\r\n"
    let answer = try await answer(text.map { String($0) })
    #expect(answer.status == 404 && answer.body == "abcdefgh")
  }

  @Test("a body is read while it comes")
  func streamed() async throws {
    let (taken, taking) = AsyncStream<Void>.makeStream()
    let pieces = try await TestServer.run(at: address()) { connection in
      try await connection.send("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\n")
      // The rest is sent only when the client has the first piece.
      for await _ in taken.prefix(1) {}
      try await connection.send("6\r\nsecond\r\n0\r\n\r\n")
    } _: { address in
      try await HTTPExchange(server: address, silence: .seconds(60)).send(.GET, "/", headers: [:], body: nil) {
        answer in
        var pieces: [String] = []
        while let piece = try await answer.next() {
          pieces.append(String(buffer: piece))
          taking.yield()
        }
        return pieces
      }
    }
    #expect(pieces == ["first", "second"])
  }

  @Test(
    "a connection that ends before the answer does is an error",
    arguments: [
      "", "HTTP/1.1 200", "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf",
      "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\n",
    ])
  func earlyEnd(text: String) async throws {
    let error = await #expect(throws: (any Error).self) { _ = try await answer([text]) }
    #expect(error as? HTTPExchangeError == .closed || error as? HTTPParserError == .invalidEOFState)
  }

  @Test(
    "a server that says nothing more is given up", arguments: ["", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"])
  func silence(text: String) async throws {
    try await TestServer.run(at: address()) { connection in
      try await connection.send(text)
      try await connection.waitForEnd()
    } _: { address in
      _ = await #expect(throws: HTTPExchangeError.silent) {
        _ = try await get(address, silence: .milliseconds(100))
      }
    }
  }

  @Test("an answer may have as many bytes as are allowed, and no more")
  func limit() async throws {
    let text = "HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\n0123456789"
    #expect(try await answer([text], upTo: 10).body == "0123456789")
    await #expect(throws: HTTPExchangeError.tooLong(limit: 9)) { _ = try await answer([text], upTo: 9) }
  }

  @Test("of an answer without end no more is read than is allowed")
  func endless() async throws {
    try await TestServer.run(at: address()) { connection in
      try await connection.send("HTTP/1.1 200 OK\r\n\r\n")
      while true { try await connection.send(String(repeating: "x", count: 1 << 16)) }
    } _: { address in
      _ = await #expect(throws: HTTPExchangeError.tooLong(limit: 1 << 20)) { _ = try await get(address) }
    }
  }

  @Test("an answer is read that comes before the whole request is sent")
  func earlyAnswer() async throws {
    let status = try await TestServer.run(at: address(), headOnly: true) { connection in
      try await connection.send("HTTP/1.1 413 Content Too Large\r\nContent-Length: 0\r\n\r\n")
      try await connection.waitForEnd()
    } _: { address in
      let body = [UInt8](repeating: 0, count: 16 << 20)
      return try await HTTPExchange(server: address, silence: .seconds(60)).send(
        .POST, "/", headers: [:], body: body
      ) { answer in answer.status }
    }
    #expect(status == 413)
  }

  @Test("a request that is cancelled ends at once")
  func cancelled() async throws {
    let (asked, asking) = AsyncStream<Void>.makeStream()
    try await TestServer.run(at: address()) { connection in
      asking.yield()
      try await connection.waitForEnd()
    } _: { address in
      let request = Task { try await get(address).status }
      for await _ in asked.prefix(1) {}
      request.cancel()
      _ = await #expect(throws: CancellationError.self) { _ = try await request.value }
    }
  }
}
