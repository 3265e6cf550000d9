import Foundation
import NodeAPI
import NodeClient
import Store
import Synchronization
import Testing

@testable import NodeServer

@Suite("The API's routes")
struct RouteTests {
  @Test("the server and docs/openapi.json have the same routes")
  func described() async throws {
    let api = try await TestAPI()
    // Without the files of the page, which the description leaves out.
    let served = Set(RouteTable(api.server.router(strangers: nil)).descriptions).filter {
      !$0.contains("/css/") && !$0.contains("/js/") && $0.split(separator: "/").last?.contains(".") == false
    }

    let document = try JSONSerialization.jsonObject(with: Repository.data("docs/openapi.json")) as? [String: Any]
    let paths = try #require(document?["paths"] as? [String: [String: Any]])
    let described = Set(paths.flatMap { path, methods in methods.keys.map { "\($0.uppercased()) \(path)" } })
    #expect(described.count > 20)
    #expect(served.subtracting(described).sorted() == [], "served and not described")
    #expect(described.subtracting(served).sorted() == [], "described and not served")
  }

  @Test("every route that changes something says how it is repeated, and is described with its key")
  func repetition() async throws {
    let routes = try await TestAPI().server.routes.entries.filter { $0.method != .get }
    let harmless = routes.filter { $0.repetition == .harmless }.map(\.path)
    // A command's steps are numbered, and the pieces of an upload have offsets.
    let expected = [
      "check", "commands/:id", "commands/:id", "commands/:id/upload", "orders/:id/check", "ping", "preview",
      "purchases/plan", "tags/:tag", "rentals/:id/file", "templates/read", "quote", "verify",
    ]
    #expect(harmless.sorted() == expected.sorted(), "declare its `repetition`")

    let document = try JSONSerialization.jsonObject(with: Repository.data("docs/openapi.json")) as? [String: Any]
    let paths = try #require(document?["paths"] as? [String: [String: [String: Any]]])
    for route in routes where route.repetition != .harmless {
      let path = "/v1/" + route.path.replacing(/:(\w+)/) { "{\($0.1)}" }
      let parameters = paths[path]?[route.method.rawValue.lowercased()]?["parameters"] as? [[String: Any]]
      let names = parameters?.compactMap { $0["name"] as? String } ?? []
      #expect(names.contains("Idempotency-Key"), "\(path)")
    }
  }

  @Test("every running feature has its settings and metrics registered")
  func registered() async throws {
    let running = try await TestAPI().features.all.map { "\(type(of: $0))" }
    #expect(running.sorted() == Features.types.map { "\($0)" }.sorted())
  }

  @Test("a token may use only what trading and using a machine take")
  func tokenRoutes() async throws {
    var routes = Routes()
    for feature in try await TestAPI().features.all { feature.addRoutes(to: &routes) }
    let open = routes.entries.filter { $0.access == .token }.map { "\($0.method.rawValue) \($0.path)" }
    let expected = [
      "GET network", "GET book", "GET depth", "GET curve", "GET orders", "PATCH orders/:id", "DELETE orders/:id",
      "POST cancel", "PUT tags/:tag", "GET activity", "GET position", "GET index", "GET candles", "POST quote",
      "GET tokens", "POST orders",
      "GET orders/:id", "GET leases", "GET leases/:id", "GET leases/:id/log", "PUT leases/:id/setup",
      "POST leases/:id/report", "POST leases/:id/end", "GET leases/:id/end", "GET profiles/:node", "POST ping",
      "POST purchases/plan", "POST purchases", "GET speeds", "GET templates", "GET requirements", "GET leases/:id/load",
      "POST leases/:id/check", "GET leases/:id/ssh", "GET jobs", "POST jobs/:id/stop", "GET jobs/:id/log",
      "GET jobs/:id/results", "GET jobs/:id/result", "POST commands", "POST commands/:id", "DELETE commands/:id",
      "PUT commands/:id/upload", "GET rentals", "GET rentals/:id", "GET rentals/:id/login", "PUT rentals/:id/setup",
      "GET rentals/:id/end", "POST rentals/:id/end", "GET rentals/:id/results", "GET rentals/:id/result",
      "POST leases/:id/erase", "POST rentals/:id/restart", "POST rentals/:id/downloads",
    ]
    #expect(open.sorted() == expected.sorted())
  }

  @Test("a request whose answer a crash has kept from the disk is not run again")
  func interrupted() async throws {
    let api = try await TestAPI()
    var request = APIRequest(API.createToken, body: TokenRequest(spendMicros: 1))
    request.idempotencyKey = "first"
    let key = try IdempotencyKey("first", request: "").digest
    try await api.serve { client in
      _ = try await client.send(request)
      let stored = try #require(try api.store.request(under: key))
      try api.store.setRequest(StoredRequest(request: stored.request, answer: nil), under: key, time: 0)
      let error = await #expect(throws: NodeClientError.self) { try await client.send(request) }
      #expect(error?.problem.type == "urn:p2pnode:interrupted")
      #expect(try await client.call(API.tokens).count == 1)
    }
  }

  @Test("a mistyped id is quoted as it was typed")
  func mistypedID() async throws {
    try await TestAPI().serve { client in
      let error = await #expect(throws: NodeClientError.self) { try await client.call(API.order, "my order") }
      #expect(error?.problem.detail.contains("\"my order\"") == true)
    }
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
