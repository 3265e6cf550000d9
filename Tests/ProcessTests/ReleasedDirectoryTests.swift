import Foundation
import NodeAPI
import NodeClient
import Testing

/// Runs a command without a network, so that a node cannot dial the peers or the chain that its directory names.
private let offline = ["/usr/bin/unshare", "--user", "--map-root-user", "--net"]

private func canRunOffline() async throws -> Bool {
  try await FinishedCommand.run("/usr/bin/env", offline + ["true"]).isSuccess
}

extension NodeProcessTests {
  @Suite(
    "Data directories of the release 7efc3c9", .serialized,
    .enabled("needs network namespaces") { try await canRunOffline() })
  struct ReleasedDirectoryTests {
    private struct ChangedAnswers: Error {
      let changes: [String]
    }

    /// Shortly after the nodes were stopped, in milliseconds since the Unix epoch.
    private static let restartTime: Int64 = 1_798_447_500_000

    @Test(
      "a node opens the directory and answers as the release did",
      arguments: ["provider", "renter", "investor", "cluster"])
    func opens(_ name: String) async throws {
      try await TestMarket.with { market in
        let node = try await launch(name, in: market)
        let answers = try ReleasedFixtures.answers(name)
        try await eventually("\(name) answers as the release did") { () throws -> Bool in
          let changes = try answers.flatMap { route, released in
            try JSONValue(parsing: RawRequest.get(route, from: node).body).changes(since: released, at: route)
          }
          guard changes.isEmpty else { throw ChangedAnswers(changes: changes) }
          return true
        }
        try await expectSameInvoices(at: node)
        if name == "renter" { try await expectSameTrades(at: node) }
      }
    }

    private func expectSameInvoices(at node: TestNode) async throws {
      for invoice in try await node.client.call(API.salesInvoices) {
        for format in ["html", "xml"] {
          let printed = try await node.command("invoices", format, invoice.number).output
          #expect(try printed == ReleasedFixtures.text("printed/\(invoice.number).\(format)"))
        }
      }
    }

    private func expectSameTrades(at node: TestNode) async throws {
      // The command runs by the real clock, which need not be later than the trades.
      func export(_ format: String) async throws -> String {
        try await node.command("export", "--to", "2027-01-01T00:00Z", "--format", format).output
      }
      #expect(try await export("csv") == ReleasedFixtures.text("printed/trades.csv"))
      #expect(try await export("csv-de") == ReleasedFixtures.text("printed/trades-de.csv"))
      let released = try JSONValue(parsing: ReleasedFixtures.text("printed/trades.json"))
      #expect(try await JSONValue(parsing: export("json")).changes(since: released, at: "trades") == [])
    }

    private func launch(_ name: String, in market: TestMarket) async throws -> TestNode {
      let node = market.uncreatedNode(name)
      // Git does not keep permissions, and a node refuses files that others can read.
      let copy = ["-c", #"umask 077 && cp -r "$0" "$1""#, ReleasedFixtures.path("nodes/\(name)"), node.directory]
      try #require(try await FinishedCommand.run("/bin/sh", copy).isSuccess)
      let clock = try clockVariables(in: market.directory)
      try node.launch(listen: "0.0.0.0:0", through: { offline + ["env"] + clock + $0 })
      return node
    }

    /// Variables that set a process's clock to ``restartTime``, so that no order, lease or token has expired.
    private func clockVariables(in directory: TemporaryDirectory) throws -> [String] {
      let offset = Self.restartTime - Int64(Date().timeIntervalSince1970 * 1000)
      // The offset is the first field of `p2pfaults_control`. Zeros turn the others off.
      let control = withUnsafeBytes(of: offset) { Array($0) } + [UInt8](repeating: 0, count: 256)
      try directory.write(control, to: "control")
      let bundle = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
      let library = URL(fileURLWithPath: bundle).deletingLastPathComponent().appendingPathComponent("libfaults.so")
      return ["LD_PRELOAD=\(library.path)", "P2PFAULTS_ROOT=\(directory.path)", "P2PFAULTS_STATE=\(directory.path)"]
    }
  }
}
