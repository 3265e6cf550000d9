import Foundation
import NodeAPI
import Testing

extension NodeProcessTests {
  @Suite("The smallest client of docs/internals/PROTOCOL.md", .serialized, .timeLimit(.minutes(5)))
  struct SmallestClientTests {
    private static let program = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
      .deletingLastPathComponent().appendingPathComponent("Client/client.py").path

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
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        let offer = try await node.client.place(.offer(gpus: 8, priceMicros: 1_000_000))
        let author = try await node.client.call(API.status).node
        let run = try await FinishedCommand.run(
          python, ["-B", Self.program, market.networkFile, try await node.address()])
        #expect(run.isSuccess, "\(run)")
        #expect(run.output.contains("linked with \(author)\n"))
        #expect(run.output.contains("entry 1 of \(author) is signed by its author\n"))
        let placed = try #require(run.output.split(separator: "\n").last { $0.hasPrefix("placed ") }).dropFirst(7)
        let orders = try await node.client.call(API.orders, query: ["scope": "all"])
        #expect(Set(orders.map(\.id)) == [offer.id, String(placed)])
      }
    }
  }
}
