import Foundation
import NodeAPI
import NodeCrypto
import Testing

extension NodeProcessTests {
  @Suite("The smallest client of spec/PROTOCOL.md", .serialized, .timeLimit(.minutes(5)))
  struct SmallestClientTests {
    private static let folder = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
      .deletingLastPathComponent().appendingPathComponent("Client").path

    /// The first `python3` that has PyNaCl: on the path, or where the system's package manager puts it.
    private static let python: String? = {
      let directories = (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").map(String.init)
      return (directories + ["/usr/bin"]).lazy.map { $0 + "/python3" }.first { path in
        let process = Process()
        process.executableURL = URL(fileURLWithPath: path)
        process.arguments = ["-c", "import nacl.signing"]
        process.standardError = FileHandle.nullDevice
        guard FileManager.default.isExecutableFile(atPath: path), (try? process.run()) != nil else { return false }
        process.waitUntilExit()
        return process.terminationStatus == 0
      }
    }()

    @Test(
      "it gets a link, fetches and checks a node's feed, and places an offer that the node takes into its book",
      .enabled(if: python != nil, "python3 with PyNaCl is missing; Debian has it as python3-nacl"))
    func client() async throws {
      let python = try #require(Self.python)
      try await TestMarket.with(format: .v1) { market in
        let node = try market.node("node")
        try await node.start()
        let offer = try await node.client.place(.offer(gpus: 8, priceMicros: 1_000_000))
        let author = try await node.client.call(API.status).node
        let run = try await FinishedCommand.run(
          python, ["-B", "\(Self.folder)/client.py", market.networkFile, try await node.address()])
        #expect(run.isSuccess, "\(run)")
        #expect(run.output.contains("linked with \(author)\n"))
        #expect(run.output.contains("entry 1 of \(author) is signed by its author\n"))
        let placed = try #require(run.output.split(separator: "\n").last { $0.hasPrefix("placed ") }).dropFirst(7)
        let orders = try await node.client.call(API.orders, query: ["scope": "all"])
        #expect(Set(orders.map(\.id.hex)) == [offer.id.hex, String(placed)])
      }
    }

    @Test(
      "as a later version, it uses new fields and operations through checkpoints, pruning, a restart and a fork",
      .enabled(if: python != nil, "python3 with PyNaCl is missing; Debian has it as python3-nacl"))
    func laterVersion() async throws {
      let python = try #require(Self.python)
      try await TestMarket.with { market in
        let node = try market.node("node")
        let start = try await node.start().timeMs
        func take(_ step: String) async throws {
          let arguments = [market.genesis.networkID.hex, try await node.address(), "\(start)", step]
          let run = try await FinishedCommand.run(python, ["-B", "\(Self.folder)/later_client.py"] + arguments)
          try #require(run.isSuccess, "\(run)")
        }
        func offers(at reader: TestNode) async throws -> [Int64] {
          try await reader.client.call(API.orders, query: ["scope": "all"]).filter { $0.side == .offer }
            .map(\.priceMicros)
        }

        try await take("place")
        #expect(try await offers(at: node) == [2_000_000])
        #expect(try await node.command("status").output.contains("cannot read 1 order from 1 node"))
        _ = try await node.client.place(.bid(gpus: 2, priceMicros: 1_500_000))
        #expect(try await node.client.call(API.status).undecided == 0)

        try await take("reprice")
        #expect(try await offers(at: node) == [])
        #expect(try await node.client.call(API.status).unknownOrders == UnknownOrdersDocument(orders: 2, owners: 1))

        try await take("restate")
        #expect(try await node.client.call(API.status).prunedEntries == 2)
        #expect(try await node.stop() == .status(0))
        try await node.start()
        let newcomer = try market.node("newcomer")
        try await newcomer.start(peers: [try await node.address()])
        for reader in [node, newcomer] {
          try await eventually("\(reader.name) has the new price") { try await offers(at: reader) == [3_000_000] }
          #expect(try await reader.client.call(API.status).unknownOrders == UnknownOrdersDocument(orders: 1, owners: 1))
        }

        try await take("fork")
        _ = try await newcomer.client.place(.offer(gpus: 2, priceMicros: 1_500_000))
        #expect(try await agreement(of: [node, newcomer], trades: 1).map(\.frozenFeeds) == [1, 1])
      }
    }
  }
}
