import ServiceProxy
import Testing

@testable import ProxyFixtures

@Suite("A service's proxy", .timeLimit(.minutes(2)))
struct ProxyTests {
  private static let stream = "HTTP/1.1 200 OK\r\ncontent-type: text/event-stream\r\ntransfer-encoding: chunked\r\n\r\n"
  private static let token = "9\r\ndata: a\n\n\r\n"
  private static let lastChunk = "0\r\n\r\n"
  private static let done = "HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\ndone"

  @Test("an answer is passed on as it is written, and the connection serves the next request")
  func streaming() async throws {
    try await Stage.with(["a"]) { stage in
      let client = try await stage.request("POST /v1/completions", body: "prompt")
      let server = try await stage.next().peer
      #expect(await server.read(until: "prompt").contains("content-length: 6"))
      server.send(Self.stream + Self.token)
      await client.read(until: "data: a")
      server.send(Self.lastChunk)
      await client.read(until: Self.lastChunk)

      client.send("HEAD / HTTP/1.1\r\nconnection: close\r\n\r\n")
      try await stage.next().peer.send("HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\n")
      let answer = await client.read()
      #expect(answer.contains("content-length: 4") && answer.hasSuffix("close\r\n\r\n"), "\(answer)")
    }
  }

  @Test("requests that can be repeated share a connection, and get a new one if the server closes it")
  func sharedConnection() async throws {
    try await Stage.with(["a"], probePause: .hours(1)) { stage in
      let first = try await stage.request("GET /1")
      let shared = try await stage.next().peer
      shared.send(Self.done)
      await first.read(until: "done")

      _ = try await stage.request("POST /orders")
      #expect(try await stage.next().peer !== shared)

      let second = try await stage.request("POST /v1/completions")
      #expect(try await stage.next().peer === shared)
      shared.close()
      try await stage.next().peer.send(Self.done)
      await second.read(until: "done")
      #expect(try await stage.proxy.traffic().retries == 0)
    }
  }

  @Test("a request goes to the least busy replica, and a client that leaves frees its place")
  func balancing() async throws {
    try await Stage.with(["a", "b"]) { stage in
      let staying = try await stage.request("GET /1")
      let first = try await stage.next()
      for _ in 0..<2 {
        let leaving = try await stage.request("GET /2")
        let second = try await stage.next()
        #expect(second.replica != first.replica)
        leaving.close()
        await second.peer.read()
      }
      first.peer.send(Self.done)
      await staying.read(until: "done")
      #expect(try await stage.proxy.traffic().replicas.map(\.openRequests) == [0, 0])
    }
  }

  @Test("a replica that is draining or fails its probe finishes its requests, and gets no others")
  func rotation() async throws {
    try await Stage.with(["a", "b"]) { stage in
      try await stage.route(to: ["a", "b"], draining: "b")
      let early = try await stage.request("GET /1")
      let first = try await stage.next()
      stage.setLoading("a")
      try await stage.wait { !$0.share(of: "a").passesProbe }
      #expect(try await stage.proxy.traffic().share(of: "a").probeProblem == "the probe got status 503")
      let late = try await stage.request("GET /2")
      try await stage.wait { $0.requests == 2 }
      #expect(try await stage.proxy.traffic().replicas.map(\.openRequests) == [1, 0])

      first.peer.send(Self.done)
      await early.read(until: "done")
      stage.setLoading(nil)
      try await stage.next().peer.send(Self.done)
      await late.read(until: "done")
    }
  }

  @Test("a frozen replica's request is repeated elsewhere")
  func freezing() async throws {
    try await Stage.with(["a", "b"]) { stage in
      try await stage.route(to: ["a", "b"], draining: "b")
      let client = try await stage.request("POST /v1/chat/completions", body: "prompt")
      #expect(try await stage.next().replica == "a")
      try await stage.route(to: ["a", "b"], draining: "b", frozen: "a")
      try await stage.wait { $0.retries == 1 }
      try await stage.route(to: ["b"])
      let second = try await stage.next()
      #expect(await second.peer.read(until: "prompt").hasPrefix("POST /v1/chat/completions"))
      second.peer.send(Self.done)
      await client.read(until: "done")
    }
  }

  @Test("a server that is too busy for its probe keeps its request while its machine is alive")
  func busy() async throws {
    try await Stage.with(["a"]) { stage in
      var greetings = try await stage.startMachine().makeAsyncIterator()
      let client = try await stage.request("POST /v1/chat/completions", body: "prompt")
      let server = try await stage.next().peer
      try await stage.route(to: ["a"], frozen: "a")
      for _ in 0..<3 { await greetings.next() }
      #expect(try await stage.proxy.traffic().share(of: "a").passesProbe)
      server.send(Self.done)
      await client.read(until: "done")
      #expect(try await stage.proxy.traffic().retries == 0)
      try await stage.wait { $0.share(of: "a").probeProblem?.contains("no answer") == true }
    }
  }

  @Test("a replica that fails its requests leaves the rotation, unless all do")
  func ejection() async throws {
    try await Stage.with(["a", "b"]) { stage in
      func serve(failingAt broken: [String]) async throws {
        let client = try await stage.request("POST /orders")
        let server = try await stage.next()
        server.peer.send(broken.contains(server.replica) ? Self.done.replacing("200 OK", with: "500 Error") : Self.done)
        await client.read(until: "done")
      }
      for _ in 0..<6 { try await serve(failingAt: ["a"]) }
      let broken = try await stage.proxy.traffic().share(of: "a")
      #expect(broken.isEjected && broken.errors == 3 && broken.lastError == "a request got status 500")
      for _ in 0..<6 { try await serve(failingAt: ["a", "b"]) }
      let shares = try await stage.proxy.traffic().replicas
      #expect(shares.allSatisfy { !$0.isEjected && $0.errors ?? 0 > 3 }, "\(shares)")
    }
  }

  @Test("a request that may have changed something is not repeated")
  func unsafeRequest() async throws {
    try await Stage.with(["a", "b"]) { stage in
      let client = try await stage.request("POST /orders", body: "one")
      try await stage.next().peer.close()
      #expect(await client.read(until: "replica_failed").hasPrefix("HTTP/1.1 502"))
      #expect(try await stage.proxy.traffic().retries == 0)
    }
  }

  @Test("a broken stream ends in an error, and without its last chunk")
  func brokenStream() async throws {
    try await Stage.with(["a", "b"]) { stage in
      let client = try await stage.request("POST /v1/completions")
      let server = try await stage.next().peer
      await server.read(until: "\r\n\r\n")
      server.close(after: Self.stream + Self.token)
      let answer = await client.read()
      #expect(answer.contains("data: a") && answer.contains(#"data: {"error":"#), "\(answer)")
      #expect(!answer.hasSuffix(Self.lastChunk))
      #expect(try await stage.proxy.traffic().errors == 1)
    }
  }

  @Test(
    "an answer that ends with its connection is complete only if its server is still there", arguments: [true, false])
  func unframedAnswer(survives: Bool) async throws {
    try await Stage.with(["a"]) { stage in
      let client = try await stage.request("GET /", headers: "connection: close\r\n")
      let server = try await stage.next().peer
      server.send("HTTP/1.0 200 OK\r\n\r\nhalf")
      await client.read(until: "half\r\n")
      if !survives { try await stage.route(to: ["a"], frozen: "a") }
      server.close()
      #expect(await client.read() == (survives ? Self.lastChunk : ""))
    }
  }

  @Test("a WebSocket carries bytes both ways, also those that follow the handshake at once")
  func webSocket() async throws {
    try await Stage.with(["a"]) { stage in
      let upgrade = "connection: Upgrade\r\nupgrade: websocket\r\n\r\n"
      let client = try await Peer.connect(to: stage.proxy, sending: "GET /ws HTTP/1.1\r\n" + upgrade + "early")
      let server = try await stage.next().peer
      #expect(await server.read(until: "\r\n\r\n").contains("upgrade: websocket"))
      server.send("HTTP/1.1 101 Switching Protocols\r\n" + upgrade + "hello")
      #expect(await client.read(until: "hello").hasSuffix(upgrade + "hello"))
      client.send(" and late")
      #expect(await server.read(until: "late") == "early and late")
      server.close(after: "bye")
      #expect(await client.read() == "bye")
      try await stage.wait { $0.share(of: "a").openRequests == 0 }
    }
  }

  @Test("a key is required, and no replica sees it")
  func key() async throws {
    try await Stage.with(["a"], key: "secret") { stage in
      for headers in ["", "authorization: Bearer other\r\n"] {
        let client = try await stage.request("GET /", headers: headers)
        #expect(await client.read(until: "invalid_api_key").hasPrefix("HTTP/1.1 401"))
      }
      _ = try await stage.request("GET /private", headers: "Authorization: Bearer secret\r\nX-Api-Key: secret\r\n")
      let forwarded = try await stage.next().peer.read(until: "\r\n\r\n")
      #expect(forwarded.hasPrefix("GET /private") && !forwarded.contains("secret"), "\(forwarded)")
    }
  }

  @Test("large, malformed and surplus requests are refused with the reason")
  func limits() async throws {
    var limits = ProxyLimits()
    limits.requestBytes = 4
    limits.waitingRequests = 1
    try await Stage.with([], limits: limits) { stage in
      try await stage.request("POST /", body: "large").read(until: "request_too_large")
      let chunked = "POST / HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n5\r\nlarge\r\n"
      try await Peer.connect(to: stage.proxy, sending: chunked).read(until: "request_too_large")
      try await Peer.connect(to: stage.proxy, sending: "\u{1}\u{2}\r\n\r\n").read(until: "bad_request")
      _ = try await stage.request("GET /")
      try await stage.wait { $0.requests == 1 }
      #expect(try await stage.request("GET /").read(until: "overloaded").contains("retry-after"))
    }
  }

  @Test("neither a silent client nor a request without a replica waits for ever")
  func deadlines() async throws {
    var limits = ProxyLimits()
    limits.waitingTime = .milliseconds(10)
    try await Stage.with([], limits: limits) { try await $0.request("GET /").read(until: "no_replica") }
    limits.clientTime = .milliseconds(10)
    try await Stage.with([], limits: limits) { stage in
      let client = try await Peer.connect(to: stage.proxy, sending: "GET / HT")
      #expect(await client.read().isEmpty)
    }
  }
}
