import Foundation
import NodeClient
import Testing

@testable import NodeAPI

extension NodeProcessTests {
  @Suite("The dashboard of a node that was started without --http", .serialized, .timeLimit(.minutes(5)))
  struct DashboardOnRequestTests {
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

    @Test("a request that the running node lacks names the node's version")
    func missingRoute() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let version = try await node.client.call(API.status).version
        let error = await #expect(throws: NodeClientError.self) {
          _ = try await node.client.call(APIRoute<NoBody, StatusDocument>(.get, "of-a-later-version"))
        }
        #expect(error?.description == "the running node is version \(version), which cannot do this; restart it")
      }
    }
  }
}
