import ServiceProxy
import Serving
import Testing

@testable import ProxyFixtures

@Suite("Who may use a service", .timeLimit(.minutes(2)))
struct ProxyAccessTests {
  private static let done = "HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\ndone"

  @Test("a web page with the key gets through its preflight, and may read the answer")
  func browser() async throws {
    try await Stage.with(["a"], key: "secret") { stage in
      let origin = "origin: https://app.example\r\n"
      let asking = "access-control-request-method: POST\r\naccess-control-request-headers: authorization\r\n"
      let preflight = try await stage.request("OPTIONS /v1/completions", headers: origin + asking).read(
        until: "\r\n\r\n")
      #expect(preflight.hasPrefix("HTTP/1.1 204") && preflight.contains("access-control-allow-headers: authorization"))

      let client = try await stage.request("POST /v1/completions", headers: origin + "authorization: Bearer secret\r\n")
      try await stage.next().peer.send(Self.done)
      #expect(await client.read(until: "done").contains("access-control-allow-origin: *"))
    }
  }

  @Test("a browser logs in with the key, and other sites cannot use its login")
  func login() async throws {
    try await Stage.with(["a"], key: "secret") { stage in
      let page = try await stage.request("GET /", headers: "accept: text/html\r\n").read(until: "invalid_api_key")
      #expect(page.contains("www-authenticate: Basic "))
      // "me:wrong" and "me:secret".
      let wrong = try await stage.request("GET /", headers: "authorization: Basic bWU6d3Jvbmc=\r\n")
      #expect(await wrong.read(until: "invalid_api_key").contains("www-authenticate: Bearer\r\n"))
      let login = "authorization: Basic bWU6c2VjcmV0\r\n"
      let foreign = [
        "origin: http://other.example", "origin: null", "referer: http://test.example/test",
        "sec-fetch-site: same-site",
      ]
      for header in foreign {
        let client = try await stage.request("POST /orders", headers: "\(login)accept: text/html\r\n\(header)\r\n")
        #expect(await client.read(until: "foreign_login").hasPrefix("HTTP/1.1 403"), "\(header)")
      }
      let link = "accept: text/html\r\nsec-fetch-site: cross-site"
      for (line, header) in [("POST /orders", "origin: http://test"), ("GET /", link)] {
        let client = try await stage.request(line, headers: "\(login)\(header)\r\n")
        let server = try await stage.next().peer
        #expect(await !server.read(until: "\r\n\r\n").contains("authorization"))
        server.send(Self.done)
        await client.read(until: "done")
      }
    }
  }

  @Test("a server that answers only localhost gets advice, and then works without opening the service")
  func localServer() async throws {
    try await Stage.with(["a"], key: "secret") { stage in
      let headers = "origin: https://app.example\r\nx-api-key: secret\r\n"
      let refused = try await stage.request("POST /api/chat", headers: headers)
      try await stage.next().peer.send("HTTP/1.1 403 Forbidden\r\ncontent-length: 0\r\n\r\n")
      await refused.read(until: "\r\n\r\n")
      #expect(try await stage.proxy.traffic().replicas[0].lastError?.contains("--as-localhost") == true)

      var options = ProxyOptions()
      options.posesAsLocalhost = true
      try await stage.route(to: ["a"], options: options)
      let client = try await stage.request("POST /api/chat", headers: headers)
      let server = try await stage.next().peer
      let forwarded = await server.read(until: "\r\n\r\n")
      for line in ["host: localhost", "origin: http://localhost", "x-forwarded-host: test"] {
        #expect(forwarded.contains("\r\n\(line)\r\n"))
      }
      server.send("HTTP/1.1 200 OK\r\naccess-control-allow-origin: http://localhost\r\ncontent-length: 4\r\n\r\ndone")
      #expect(await client.read(until: "done").contains("access-control-allow-origin: https://app.example\r\n"))
      #expect(try await stage.request("POST /api/chat").read(until: "invalid_api_key").hasPrefix("HTTP/1.1 401"))
    }
  }

  @Test("a server gets its own key, from the client or else from its probe")
  func serverKey() async throws {
    try await Stage.with(["a"], key: "secret") { stage in
      try await stage.route(to: ["a"], probeHeaders: [.init(name: "Authorization", value: "Bearer probed")])
      let cases = ["": "Bearer probed", "authorization: Bearer own\r\n": "Bearer own"]
      for (header, expected) in cases {
        _ = try await stage.request("POST /orders", headers: "x-api-key: secret\r\n" + header)
        let forwarded = try await stage.next().peer.read(until: "\r\n\r\n")
        #expect(forwarded.contains("authorization: \(expected)\r\n") && !forwarded.contains("secret"), "\(forwarded)")
      }
    }
  }

  @Test("without a key, only programs and pages on this computer get in")
  func keyless() async throws {
    try await Stage.with(["a"]) { stage in
      let foreign = [
        "host: localhost\r\norigin: https://app.example", "host: localhost\r\norigin: null",
        "host: rebound.example:8000",
        "host: localhost\r\norigin: http://127.0.0.1.example", "host: localhost\r\nsec-fetch-site: cross-site",
      ]
      for headers in foreign {
        let client = try await Peer.connect(to: stage.proxy, sending: "GET / HTTP/1.1\r\n\(headers)\r\n\r\n")
        #expect(await client.read(until: "foreign_site").hasPrefix("HTTP/1.1 403"), "\(headers)")
      }
      for headers in ["host: [::1]:8000", "host: 127.0.0.1:8000\r\norigin: http://localhost:3000"] {
        let client = try await Peer.connect(to: stage.proxy, sending: "GET / HTTP/1.1\r\n\(headers)\r\n\r\n")
        try await stage.next().peer.send(Self.done)
        await client.read(until: "done")
      }
    }
  }

  @Test("the owner can have addresses passed on, requests logged and larger ones accepted")
  func options() async throws {
    var limits = ProxyLimits()
    limits.requestBytes = 4
    try await Stage.with(["a"], limits: limits) { stage in
      var options = ProxyOptions()
      options.maximumRequestBytes = 5
      options.forwardsAddresses = true
      options.logsRequests = true
      try await stage.route(to: ["a"], options: options)
      let client = try await stage.request("POST /orders?token=secret", body: "large")
      let server = try await stage.next().peer
      #expect(await server.read(until: "large").contains("x-forwarded-for: 127.0.0.1\r\n"))
      server.send(Self.done)
      await client.read(until: "done")
      #expect(try await stage.proxy.takeRequestLog().map { $0.hasPrefix("127.0.0.1 POST /orders 200 a ") } == [true])
    }
  }
}
