import Foundation
import NodeAPI
import NodeClient
import Synchronization
import Testing

@testable import NodeServer

@Suite("The API's routes")
struct RouteTests {
  @Test("the server and docs/openapi.json have the same routes")
  func described() async throws {
    let api = try await TestAPI()
    // Without the files of the page, which the description leaves out.
    let served = Set(RouteTable(api.server.router(access: nil)).descriptions).filter {
      !$0.contains("/css/") && !$0.contains("/js/") && $0.split(separator: "/").last?.contains(".") == false
    }

    let document = try JSONSerialization.jsonObject(with: Repository.data("docs/openapi.json")) as? [String: Any]
    let paths = try #require(document?["paths"] as? [String: [String: Any]])
    let described = Set(paths.flatMap { path, methods in methods.keys.map { "\($0.uppercased()) \(path)" } })
    #expect(described.count > 20)
    #expect(served.subtracting(described).sorted() == [], "served and not described")
    #expect(described.subtracting(served).sorted() == [], "described and not served")
  }

  @Test("every running feature has its settings and metrics registered")
  func registered() async throws {
    let running = try await TestAPI().features.all.map { "\(type(of: $0))" }
    #expect(running.sorted() == Features.types.map { "\($0)" }.sorted())
  }

  @Test("a token may use only what buying and using a machine takes")
  func tokenRoutes() async throws {
    var routes = Routes()
    for feature in try await TestAPI().features.all { feature.addRoutes(to: &routes) }
    let open = routes.entries.filter { $0.access == .token }.map { "\($0.method.rawValue) \($0.path)" }
    let expected = [
      "GET network", "GET book", "GET depth", "GET index", "GET candles", "POST quote", "GET tokens", "POST orders",
      "GET orders/:id", "GET leases", "GET leases/:id", "GET leases/:id/log", "PUT leases/:id/setup",
      "POST leases/:id/report", "POST leases/:id/end", "GET profiles/:node", "POST ping",
    ]
    #expect(open.sorted() == expected.sorted())
  }

  @Test("a token expires by the clock that the node was given")
  func givenClock() async throws {
    let milliseconds = Atomic<Int64>(1_000_000)
    let api = try await TestAPI(clock: NodeClock { _ in milliseconds.load(ordering: .relaxed) })
    var request = TokenRequest(spendMicros: 1)
    request.lifeMs = 86_400_000
    try await api.serve { owner in
      var client = owner
      client.token = try await owner.call(API.createToken, body: request).secret
      #expect(try await client.call(API.status).timeMs == 1_000_000)
      milliseconds.add(86_400_000, ordering: .relaxed)
      await #expect(throws: NodeClientError.self) { try await client.call(API.status) }
    }
  }
}
