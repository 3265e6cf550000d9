import Testing

@testable import Benchmarks

@Suite("The reference market") struct ReferenceMarketTests {
  private static let tiny = "providers=4,leases=12,members=20,trades=70,growth=2,flood=20"

  private func rows(of workload: String) async throws -> [Row] {
    let options = try Options(arguments: ["--only", workload, "--quick", "--runs", "1", "--market", Self.tiny])
    return try await BenchmarksCommand.report(options, progress: Progress(isOn: false)).rows
  }

  @Test("both histories and the flood are measured on real nodes")
  func reference() async throws {
    let rows = try await rows(of: "market/reference")
    let costs = ["memory", "memory/anonymous", "restart", "idle", "plan", "book", "join/bytes"]
    let each = costs + ["join/time", "join/first-plan", "feeds"]
    var names = each.map { "\($0)/x1" }
    names += ["disk/member"]
    names += each.map { "\($0)/x2" }
    names += costs.map { "\($0)/growth" }
    names += [
      "flood/new/first-plan", "flood/new/time", "flood/returning/first-plan", "flood/returning/time", "flood/feeds",
      "flood/memory", "fork/frozen", "fork/pause",
    ]
    #expect(rows.map(\.name) == names.map { "market/\($0)" })
    for row in rows where row.name.contains("/join/bytes/") { #expect(row.value > 0, "\(row)") }
    for row in rows where row.name.hasSuffix("/growth") { #expect(row.goal == .atMost(1.2), "\(row)") }
  }

  @Test("the traffic of the third format is counted in the simulator")
  func traffic() async throws {
    let rows = try await rows(of: "market/traffic")
    let names = ["day", "messages", "links", "rest", "wake", "two-wakes-a-week", "join"]
    #expect(rows.map(\.name) == names.map { "market/traffic/\($0)" })
    #expect(rows.filter { $0.value == 0 }.map(\.name) == ["market/traffic/rest"])
  }

  @Test("a real node that has rested plans the cheapest machine first, and then sends nothing")
  func rest() async throws {
    let rows = try await rows(of: "market/rest")
    let names = ["wake", "wake/bytes", "first-plan", "processor", "bytes"]
    #expect(rows.map(\.name) == names.map { "market/rest/\($0)" })
    #expect(rows[2].isMet == true && rows[4].isMet == true)
  }

  @Test("sizes are changed by name, whichever option comes first")
  func sizes() throws {
    var expected = MarketScale.quick
    expected.providers = 7
    expected.floodKeys = 0
    #expect(try Options(arguments: ["--market", "providers=7,flood=0", "--quick"]).market == expected)
    #expect(try Options(arguments: []).market == .full)
  }

  @Test("sizes that cannot be played are refused", arguments: ["renters=5", "providers", "providers=1", "providers=2"])
  func refusedSizes(_ list: String) {
    let error = #expect(throws: OptionsError.self) { try Options(arguments: ["--market", list]) }
    #expect(error?.value == list)
  }

  @Test(
    "every renter gets a working machine, and every member keeps its server", arguments: ["unusable", "race", "server"])
  func buying(workload: String) async throws {
    let served = try #require(await rows(of: "market/\(workload)").first)
    #expect(served.isMet == true, "\(served)")
  }
}
