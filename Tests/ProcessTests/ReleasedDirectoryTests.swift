import Foundation
import Testing

extension NodeProcessTests {
  @Suite(
    "Data directories of releases", .serialized,
    .enabled("needs network namespaces") { try await ReleasedNode.canRun() })
  struct ReleasedDirectoryTests {
    @Test(
      "a node opens a directory of 7efc3c9 and answers as the release did",
      arguments: ["provider", "renter", "investor", "cluster"])
    func opens7efc3c9(_ name: String) async throws {
      try await TestMarket.with { market in
        let released = try await ReleasedNode(name, of: .of7efc3c9, in: market)
        try released.launch()
        try await released.expectSameAnswers()
        try await released.expectSameInvoices()
        if name == "renter" { try await expectSameTrades(at: released.node, as: .of7efc3c9) }
      }
    }

    /// After a year, a node may forget what has ended. The last start shows what that has left on its disk.
    @Test(
      "a node opens a directory of e08d389 and answers as the release did, also when it starts again a year later",
      arguments: ["provider", "renter", "bystander"])
    func opensE08d389(_ name: String) async throws {
      try await TestMarket.with { market in
        let released = try await ReleasedNode(name, of: .ofE08d389, in: market)
        for days: Int64 in [0, 365, 366] {
          try released.launch(daysLater: days)
          try await released.expectSameAnswers()
          try await released.expectSameInvoices()
          #expect(try await released.node.stop() == .status(0))
        }
        try expectSameFiles(at: released.node, as: .ofE08d389)
      }
    }

    /// No file is set aside as damaged, and the owner's own files are unchanged.
    private func expectSameFiles(at node: TestNode, as release: ReleasedFixtures) throws {
      let files = FileManager.default
      #expect(try files.subpathsOfDirectory(atPath: node.directory).filter { $0.contains(".unreadable-") } == [])
      let original = release.path("nodes/\(node.name)")
      for name in try files.subpathsOfDirectory(atPath: original) where name.hasSuffix(".txt") {
        #expect(files.contentsEqual(atPath: "\(original)/\(name)", andPath: node.file(name)), "\(name)")
      }
    }

    private func expectSameTrades(at node: TestNode, as release: ReleasedFixtures) async throws {
      // The command runs by the real clock, which need not be later than the trades.
      func export(_ format: String) async throws -> String {
        try await node.command("export", "--to", "2027-01-01T00:00Z", "--format", format).output
      }
      #expect(try await export("csv") == release.text("printed/trades.csv"))
      #expect(try await export("csv-de") == release.text("printed/trades-de.csv"))
      let released = try JSONValue(parsing: release.text("printed/trades.json"))
      #expect(try await JSONValue(parsing: export("json")).changes(since: released, at: "trades") == [])
    }
  }
}
