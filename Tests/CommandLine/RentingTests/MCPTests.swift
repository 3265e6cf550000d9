import Testing

@testable import P2PNode
@testable import Renting

private func request(_ id: Int, _ method: String, _ parameters: String = "") -> String {
  #"{"jsonrpc": "2.0", "id": \#(id), "method": "\#(method)", "params": {\#(parameters)}}"#
}

private func metadata(_ version: String) -> String {
  #""_meta": {"io.modelcontextprotocol/protocolVersion": "\#(version)", "#
    + #""io.modelcontextprotocol/clientCapabilities": {}}"#
}

@Suite("Messages of the Model Context Protocol")
struct MCPProtocolTests {
  private func reply(to line: String) -> JSONValue? {
    if case .reply(let message) = MCPProtocol.action(for: line) { message } else { nil }
  }

  @Test(
    "the handshake agrees on a version that the client can know",
    arguments: [
      ("2025-11-25", "2025-11-25"), ("2025-06-18", "2025-06-18"), ("2024-11-05", "2024-11-05"),
      ("2025-03-26", "2024-11-05"), ("2026-07-28", "2025-11-25"), ("1.0", "2025-11-25"),
    ])
  func handshake(requested: String, agreed: String) {
    let result = reply(to: request(1, "initialize", #""protocolVersion": "\#(requested)""#))?["result"]
    #expect(result?["protocolVersion"]?.text == agreed)
    #expect(result?["resultType"] == nil)
  }

  @Test("a 2026-07-28 client gets the fields that its version requires", arguments: ["server/discover", "tools/list"])
  func stateless(method: String) throws {
    let result = try #require(reply(to: request(1, method, metadata("2026-07-28")))?["result"])
    #expect(result["resultType"]?.text == "complete")
    #expect(result["ttlMs"] != nil)
    #expect(result["cacheScope"]?.text == "public")
    #expect(result["_meta"]?["io.modelcontextprotocol/serverInfo"]?["name"]?.text == "p2pnode")
  }

  @Test("an unsupported version is refused with the supported ones, before any tool runs")
  func unsupported() throws {
    let line = request(1, "tools/call", #""name": "launch", "# + metadata("2030-01-01"))
    let error = try #require(reply(to: line)?["error"])
    let expected: JSONValue = ["supported": .strings(["2026-07-28"]), "requested": "2030-01-01"]
    #expect(error["code"] == .integer(-32022))
    #expect(error["data"] == expected)
  }

  @Test(
    "a bad message gets the error code of the specification",
    arguments: [
      ("{", -32700), ("[\(request(1, "ping"))]", -32600), (#"{"id": null, "method": "ping"}"#, -32600),
      (#"{"id": true, "method": "ping"}"#, -32600), (#"{"id": 1}"#, -32600), (request(1, "prompts/list"), -32601),
      (request(1, "ping", metadata("2026-07-28")), -32601), (request(1, "server/discover"), -32602),
      (request(1, "tools/list", #""_meta": {"io.modelcontextprotocol/protocolVersion": "2026-07-28"}"#), -32602),
      (request(1, "tools/call", #""name": "buy""#), -32602),
      (request(1, "tools/call", #""name": "launch", "arguments": "ls""#), -32602),
    ] as [(String, Int64)])
  func errors(line: String, code: Int64) {
    #expect(reply(to: line)?["error"]?["code"] == .integer(code))
  }

  @Test(
    "notifications, responses and blank lines get no reply",
    arguments: [
      " ", #"{"method": "notifications/initialized"}"#, #"{"method": "notifications/cancelled"}"#,
      #"{"id": 1, "result": {}}"#,
    ])
  func silent(line: String) {
    #expect(MCPProtocol.action(for: line) == .ignore)
  }
}

@Suite("Concurrent requests of the Model Context Protocol", .timeLimit(.minutes(5)))
struct MCPServerTests {
  /// A server whose `status` runs until it is cancelled, and whose other tools return at once.
  private final class Session: Sendable {
    let server: MCPServer
    let messages: AsyncStream<JSONValue>
    private let output: AsyncStream<JSONValue>.Continuation

    init() {
      let stream = AsyncStream.makeStream(of: JSONValue.self)
      messages = stream.stream
      output = stream.continuation
      server = MCPServer(
        runTool: { tool, _ in
          let endless = AsyncStream.makeStream(of: Int.self)
          defer { endless.continuation.finish() }
          if tool == .status { for await _ in endless.stream {} }
          return tool.rawValue
        },
        send: { [continuation = stream.continuation] in continuation.yield($0) })
    }

    func call(_ id: Int, _ tool: String) { server.receive(request(id, "tools/call", #""name": "\#(tool)""#)) }

    func cancel(_ id: Int) {
      server.receive(#"{"method": "notifications/cancelled", "params": {"requestId": \#(id)}}"#)
    }

    func next() async -> JSONValue? { await messages.first { _ in true } }

    /// Ends the input and returns the messages that have not been read.
    func finish() async -> [JSONValue] {
      await server.finish()
      output.finish()
      var rest: [JSONValue] = []
      for await message in messages { rest.append(message) }
      return rest
    }
  }

  private let session = Session()

  @Test("a running tool holds up neither a ping nor another tool, and gets no response once it is cancelled")
  func concurrent() async {
    session.call(1, "status")
    session.server.receive(request(2, "ping"))
    #expect(await session.next()?["id"] == .integer(2))
    session.call(3, "logs")
    #expect(await session.next()?["id"] == .integer(3))
    session.cancel(99)
    session.cancel(1)
    #expect(await session.finish().isEmpty)
  }

  @Test("a call is answered even if the input ends right after it")
  func endOfInput() async {
    session.call(1, "logs")
    let content = await session.finish().map { $0["result"]?["content"] }
    let expected = JSONValue.array([["type": "text", "text": "logs"]])
    #expect(content == [expected])
  }

  @Test("an id that is in use, and a call beyond the limit, are refused")
  func refusals() async {
    let ids = 1...MCPServer.maximumCalls
    for id in ids { session.call(id, "status") }
    session.call(1, "logs")
    session.call(0, "logs")
    for id in ids { session.cancel(id) }
    let codes = await session.finish().map { $0["error"]?["code"] }
    #expect(codes == [.integer(-32600), .integer(-32603)])
  }
}
