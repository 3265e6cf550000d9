import Foundation
import NodeAPI
import NodeCrypto
import Store
import Testing

extension NodeProcessTests {
  @Suite("What init and run refuse", .serialized, .timeLimit(.minutes(5)))
  struct StartRefusalTests {
    /// The result of a `run` that is expected to fail.
    private func run(
      _ node: TestNode, listen: String = "127.0.0.1:0", environment: [String: String] = TestNode.environment
    ) async throws -> FinishedCommand {
      try await NodeBinary.run(
        ["run", "--data", node.directory, "--listen", listen, "--log-format", "human"], environment: environment)
    }

    @Test("init refuses an invalid network file, and leaves nothing behind")
    func networkFile() async throws {
      try await TestMarket.with { market in
        let text = TestMarket.genesisText(name: "x")
        let files: [(content: String, error: String)] = [
          ("{\"format\": ", "network file: it is not valid JSON, or has a number that is not a whole number"),
          ("[]", "network file: the document must be an object"),
          ("{}", "network file: the document is missing the field format"),
          (
            text.replacing("network-v3", with: "network-v9"),
            "network file: format is \"p2pnode-network-v9\"; allowed: \"p2pnode-network-v1\" or \"p2pnode-network-v2\" or \"p2pnode-network-v3\""
          ),
          (
            text.replacing("\"slot_seconds\": 10", with: "\"slot_seconds\": 0"),
            "network file: slot_seconds is 0; allowed: 1 to 86400"
          ),
        ]
        let data = market.directory.file("new")
        for file in files {
          let path = try market.directory.write(file.content.utf8, to: "bad.json")
          let result = try await NodeBinary.run(
            ["init", "--network", path, "--data", data], environment: TestNode.environment)
          #expect(result == .failure("error: \(path): \(file.error)"))
          #expect(!FileManager.default.fileExists(atPath: data))
        }
        let path = market.directory.file("none.json")
        let missing = try await NodeBinary.run(
          ["init", "--network", path, "--data", data], environment: TestNode.environment)
        #expect(missing == .failure("error: network file: could not read \(path): No such file or directory"))
      }
    }

    @Test("a wrong passphrase does not open the identity")
    func wrongPassphrase() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        let wrong = try await run(node, environment: ["P2PNODE_PASSPHRASE": "incorrect horse battery staple"])
        #expect(wrong == .failure("error: wrong passphrase for the identity file"))
        let empty = try await run(node, environment: ["P2PNODE_PASSPHRASE": ""])
        #expect(
          empty
            == .failure("error: the passphrase from the variable P2PNODE_PASSPHRASE has 0 bytes; allowed: 1 to 1024"))
        try await node.start()
      }
    }

    @Test(
      "a passphrase is not accepted on the command line, where other users could read it", arguments: ["init", "run"])
    func passphraseOption(_ command: String) async throws {
      try await TestMarket.with { market in
        var words = [command, "--data", market.directory.file("new"), "--passphrase", TestNode.passphrase]
        if command == "init" { words += ["--network", market.networkFile] }
        let result = try await NodeBinary.run(words)
        #expect(result.exit == .status(64))
        #expect(result.error.hasPrefix("Error: Unknown option '--passphrase'"), "\(result.error)")
        #expect(!result.error.contains(TestNode.passphrase))
        #expect(!FileManager.default.fileExists(atPath: market.directory.file("new")))
      }
    }

    @Test("an identity that others may read is not used")
    func openIdentity() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        let path = node.file("identity.key")
        try FileManager.default.setAttributes([.posixPermissions: 0o640], ofItemAtPath: path)
        #expect(
          try await run(node)
            == .failure(
              "error: \(path) has mode 0640, so other users can access it. Fix it with: chmod 0600 \(path)"))
        try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: path)
        try await node.start()
      }
    }

    @Test("errors name a directory without a node and an invalid address")
    func noNode() async throws {
      try await TestMarket.with { market in
        let empty = market.uncreatedNode("empty")
        try FileManager.default.createDirectory(atPath: empty.directory, withIntermediateDirectories: false)
        #expect(
          try await run(empty)
            == .failure(
              "error: there is no node in \(empty.directory); create one with: p2pnode join INVITATION --data "
                + empty.directory))
        let status = try await empty.command("status")
        #expect(
          status
            == .failure(
              "error: no node is running at \(empty.directory); start one: p2pnode run --data \(empty.directory)"))
        let node = try market.node("node")
        #expect(
          try await run(node, listen: "127.0.0.1:99999")
            == .failure(
              "error: --listen is \"127.0.0.1:99999\"; allowed: HOST:PORT, such as 127.0.0.1:47100 or [::1]:47100"))
      }
    }

    @Test("a directory whose path leaves no room for the socket is refused by the node and by its clients")
    func longPath() async throws {
      try await TestMarket.with { market in
        let name = String(repeating: "d", count: NodeSocket.maximumPathBytes - market.directory.path.utf8.count)
        let node = try market.node(name)
        let path = node.file("node.sock")
        let failure = FinishedCommand.failure(
          "error: the socket path \(path) is too long: it has \(path.utf8.count) bytes, and the limit is 103. "
            + "Choose a data directory with a shorter path")
        #expect(try await run(node) == failure)
        #expect(try await node.command("status") == failure)
      }
    }

    @Test("a port in use and a directory in use are refused, and the node that uses them keeps running")
    func inUse() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        let other = try market.node("other")
        let process = try node.launch()
        let address = try await eventually("the node runs") { try await node.address() }
        #expect(
          try await run(other, listen: address)
            == .failure(
              "error: cannot listen on \(address): the address is already in use; stop the other process, or choose "
                + "another port (0 picks a free one)"))
        #expect(
          try await run(node)
            == .failure(
              "error: \(node.directory) is in use by process \(process.identifier). Only one node can use a data "
                + "directory at a time; stop that process, or choose another directory with --data"))
        #expect(throws: DirectoryLockError.self) { try DirectoryLock(directory: node.directory) }
        #expect(try await node.client.call(API.status).listen == address)
        // A process that could not start leaves nothing behind that would stop the next one.
        try await other.start(peers: [address])
      }
    }
  }
}
