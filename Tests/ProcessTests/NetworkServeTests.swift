import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Serving a market")
  struct NetworkServeTests {
    @Test("a node that serves and sells keeps running until both are undone")
    func sharedNode() async throws {
      try await TestMarket.with { market in
        let node = try market.node("server")
        try node.configure("listen: 127.0.0.1:0\n")
        try await ProviderMachine.with(node: node.directory) { (machine) async throws in
          func isRunning(after words: String...) async throws -> Bool {
            let environment = machine.environment.merging(["P2PNODE_PASSPHRASE": TestNode.passphrase]) { $1 }
            let command = try await FinishedCommand.run(
              NodeBinary.path, words + ["--data", node.directory], environment: environment, within: .seconds(300))
            try #require(command.isSuccess, "\(command)")
            return try await node.command("status").isSuccess
          }

          #expect(try await isRunning(after: "network", "serve"))
          #expect(try await isRunning(after: "provide", "--yes", "--price", "2"))
          #expect(try await isRunning(after: "network", "serve", "--undo"))
          #expect(try machine.worker.processID != nil)

          #expect(try await isRunning(after: "network", "serve"))
          #expect(try await isRunning(after: "provide", "--undo", "--yes"))
          #expect(try machine.worker.processID == nil)
          #expect(try await isRunning(after: "network", "serve", "--undo") == false)
        }
      }
    }
  }
}
