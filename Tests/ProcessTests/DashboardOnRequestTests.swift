import Foundation
import NIOCore
import NIOPosix
import NodeAPI
import NodeClient
import Testing

extension NodeProcessTests {
  @Suite("The dashboard of a node that was started without --http", .serialized, .timeLimit(.minutes(5)))
  struct DashboardOnRequestTests {
    /// Answers every request like a node that does not know the route.
    private final class OlderNode: ChannelInboundHandler, Sendable {
      typealias InboundIn = ByteBuffer

      func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let body = #"{"type":"urn:p2pnode:http","title":"Not Found","status":404,"detail":"Not Found"}"#
        let head = "HTTP/1.1 404 Not Found\r\nContent-Type: application/problem+json\r\nContent-Length: \(body.count)"
        context.channel.writeAndFlush(ByteBuffer(string: head + "\r\n\r\n" + body), promise: nil)
      }
    }

    @Test("it starts on request, is protected like --http, keeps its link, and ends with the node")
    func lifetime() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        #expect(!FileManager.default.fileExists(atPath: node.file("api.cookie")))
        async let one = node.client.call(API.dashboard)
        async let another = node.client.call(API.dashboard)
        let links = try await [one.url, another.url]
        let listener = try await HTTPListener(of: node)
        let link = "http://127.0.0.1:\(listener.port)/?token=\(listener.token)"
        #expect(links == [link, link])
        let printed = try await node.command("dashboard")
        #expect(printed.isSuccess && printed.output == link + "\n" && printed.error.isEmpty, "\(printed)")

        #expect(try await listener.ask("GET", "/").status == 200)
        #expect(try await listener.ask("GET", "/v1/status").status == 401)
        #expect(try await listener.ask("GET", "/v1/status", listener.bearer).status == 200)
        #expect(try await listener.ask("GET", "/v1/status", listener.bearer + ["Host: other.example"]).status == 403)
        let json = listener.bearer + ["Content-Type: application/json"]
        #expect(try await listener.ask("POST", "/v1/dashboard", json, body: "{}").status == 403)

        #expect(try await node.stop() == .status(0))
        #expect(!FileManager.default.fileExists(atPath: node.file("api.cookie")))
      }
    }

    @Test("a second node takes another port")
    func nextPort() async throws {
      try await TestMarket.with { market in
        var ports: [Int] = []
        for name in ["first", "second"] {
          let node = try market.node(name)
          try await node.start()
          _ = try await node.client.call(API.dashboard)
          let listener = try await HTTPListener(of: node)
          #expect(try await listener.ask("GET", "/v1/status", listener.bearer).status == 200)
          #expect(!node.log.contains("already in use"))
          ports.append(listener.port)
        }
        #expect(ports[0] != ports[1])
      }
    }

    @Test("a failed start is reported, does not stop the node, and can be tried again")
    func failure() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        try FileManager.default.createDirectory(atPath: node.file("api.cookie"), withIntermediateDirectories: false)
        let failed = try await node.command("dashboard")
        #expect(failed.exit == .status(1) && failed.error.contains("api.cookie"), "\(failed)")
        try FileManager.default.removeItem(atPath: node.file("api.cookie"))
        #expect(try await node.command("dashboard").isSuccess)
      }
    }

    @Test("in an ssh session, the command also prints the tunnel to the user's computer")
    func tunnel() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let session = ["SSH_CONNECTION": "192.0.2.1 50000 192.0.2.2 2222", "USER": "owner"]
        let printed = try await NodeBinary.run(["dashboard", "--data", node.directory], environment: session)
        let port = try await HTTPListener(of: node).port
        #expect(printed.error.hasSuffix("ssh -N -L \(port):127.0.0.1:\(port) -p 2222 owner@192.0.2.2\n"), "\(printed)")
        #expect(try await printed.output == node.client.call(API.dashboard).url + "\n")
      }
    }

    @Test("an older node has to be restarted, unless it runs with --http")
    func olderNode() async throws {
      let directory = try TemporaryDirectory()
      let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
        .childChannelInitializer { $0.pipeline.addHandler(OlderNode()) }
        .bind(unixDomainSocketPath: directory.file("node.sock")).get()
      let refused = try await NodeBinary.run(["dashboard", "--data", directory.path])
      #expect(refused.exit == .status(1) && refused.error.contains("runs an older version"), "\(refused)")
      try directory.write("http://127.0.0.1:1\nabcd\n".utf8, to: "api.cookie")
      let served = try await NodeBinary.run(["dashboard", "--data", directory.path])
      #expect(served.output == "http://127.0.0.1:1/?token=abcd\n", "\(served)")
      try await server.close()
    }
  }
}
