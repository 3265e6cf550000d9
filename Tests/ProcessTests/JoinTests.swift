import Foundation
import NodeAPI
import NodeProcesses
import Testing

extension NodeProcessTests {
  @Suite("Creating and joining a market", .timeLimit(.minutes(5)))
  struct JoinTests {
    private struct Created: Decodable {
      let network: String
      let invitation: String?
    }

    private func setUp(_ node: TestNode, _ words: String...) async throws -> Created {
      let result = try await NodeBinary.run(
        words + ["--data", node.directory, "--json"], environment: TestNode.environment)
      guard result.isSuccess else { throw UnexpectedResult(command: words, result: result) }
      return try NodeJSON.decode(Created.self, from: result.output.utf8)
    }

    /// Starts a node without `--listen` or `--peer`.
    private func run(_ node: TestNode, catalogueSize: String = "") async throws {
      let environment = TestNode.environment.merging(["P2PNODE_CATALOGUE_SIZE": catalogueSize]) { $1 }
      try node.launch(listen: "none", environment: environment) { $0.filter { !["--listen", "none"].contains($0) } }
      try await eventually("\(node.name) runs") { try await node.client.call(API.status).state == .running }
    }

    @Test("a new market has today's format, and an earlier one is refused")
    func formats() async throws {
      try await TestMarket.with { market in
        func create(_ name: String, _ options: String...) async throws -> (FinishedCommand, String?) {
          let server = market.uncreatedNode(name)
          let words = ["network", "create", "Ours", "--at", "127.0.0.1", "--data", server.directory] + options
          let result = try await NodeBinary.run(words, environment: TestNode.environment)
          return (result, try? String(contentsOfFile: server.file("network.json"), encoding: .utf8))
        }
        for (result, file) in [try await create("plain"), try await create("third", "--format", "3")] {
          #expect(result.isSuccess && !result.error.contains("format"), "\(result)")
          #expect(file?.contains("p2pnode-network-v3") == true)
        }
        let (refusal, file) = try await create("second", "--format", "2")
        #expect(!refusal.isSuccess && refusal.error.contains("--format") && file == nil, "\(refusal)")
      }
    }

    @Test("a market outlives its server, and a node with an older catalogue keeps the same book")
    func lifeOfAMarket() async throws {
      try await TestMarket.with { market in
        let server = market.uncreatedNode("server")
        let address = try LoopbackPort.findFree().description
        let created = try await setUp(server, "network", "create", "Our market", "--at", address)
        let invitation = "\(address)/\(created.network)"
        #expect(created.invitation == invitation)
        try await run(server)

        let provider = market.uncreatedNode("provider")
        let refused = try await provider.command("join", "\(address)/\(String(created.network.reversed()))")
        #expect(!refused.isSuccess && refused.error.contains("is not in the market that the invitation names"))
        #expect(!FileManager.default.fileExists(atPath: provider.directory))

        let older = market.uncreatedNode("older")
        for node in [provider, older] { #expect(try await setUp(node, "join", invitation).network == created.network) }
        try await run(provider)
        try await run(older, catalogueSize: "25")
        #expect(try await provider.command("offer", "4", "l4-24g", "at", "0.5", "for", "2h").isSuccess)
        try await agreement(of: [server, provider, older])
        #expect(try await server.command("bid", "1", "any", "at", "0.5", "for", "10m").isSuccess)
        let statuses = try await agreement(of: [server, provider, older], trades: 1)
        #expect(statuses.map(\.unknownClasses) == [nil, nil, 1])
        try await checkReceipts(of: [server, provider, older])
        for command in ["book", "status"] {
          #expect(try await older.command(command).output.contains("Update p2pnode to see them."))
        }

        // The replacement knows only the old address, so the members have to dial it.
        try await server.kill()
        let replacement = market.uncreatedNode("replacement")
        let newAddress = try LoopbackPort.findFree().description
        let moved = try await setUp(replacement, "join", provider.file("network.json"), "--at", newAddress)
        let newInvitation = "\(newAddress)/\(created.network)"
        #expect(moved.invitation == newInvitation)
        try await run(replacement)
        #expect(try await older.command("join", newInvitation).output.contains("The running node is dialling them."))
        try await agreement(of: [replacement, provider, older], trades: 1)
        #expect(try await older.command("network", "invite").output == newInvitation + "\n")
        let foreign = try await older.command("join", market.networkFile)
        #expect(!foreign.isSuccess && foreign.error.contains("already contains a node of another market"))
      }
    }
  }
}
