import Foundation
import Testing

@testable import NodeServer

@Suite("The API's routes")
struct RouteTests {
  @Test("the server and docs/openapi.json have the same routes")
  func described() throws {
    let api = try TestAPI()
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
}
