import Foundation
import NodeAPI
import Testing

extension NodeProcessTests {
  /// The steps in `docs/reference/RECOVERY.md`.
  @Suite("Backup, restore and move", .serialized, .timeLimit(.minutes(5)))
  struct BackupTests {
    private static let isRoot = geteuid() == 0

    private func copy(_ path: String, to copy: String) async throws {
      let result = try await FinishedCommand.run("/bin/cp", ["-a", path, copy])
      #expect(result.isSuccess, "\(result)")
    }

    /// Makes one trade between two nodes, and waits until both know it.
    private func trade(_ provider: TestNode, _ renter: TestNode) async throws {
      let before = try await agreement(of: [provider, renter])[0].trades
      _ = try await provider.client.place(.offer(gpus: 2, priceMicros: 1_000_000))
      _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 1_000_000))
      let statuses = try await agreement(of: [provider, renter], trades: before + 1)
      #expect(statuses.map(\.frozenFeeds) == [0, 0])
    }

    @Test("a node goes on from a copy of its directory that was made while it ran, and from its key alone")
    func restore() async throws {
      try await TestMarket.with { market in
        let (provider, renter) = (try market.node("provider"), try market.node("renter"))
        try await provider.start()
        let address = try await provider.address()
        let first = try await renter.start(peers: [address])
        try await trade(provider, renter)
        let backup = market.directory.file("backup")
        try await copy(renter.directory, to: backup)
        try await trade(provider, renter)

        // A copy does not run beside the original.
        let refused = try await NodeBinary.run(
          ["run", "--data", backup, "--listen", "127.0.0.1:0", "--log-format", "human"],
          environment: TestNode.environment)
        #expect(refused.exit == .status(1) && refused.error.contains("a node with the same key is already running"))

        #expect(try await renter.stop() == .status(0))
        try FileManager.default.moveItem(atPath: renter.directory, toPath: renter.directory + ".old")
        try await copy(backup, to: renter.directory)
        #expect(try await renter.start(peers: [address]).node == first.node)
        try await trade(provider, renter)
        #expect(try await renter.client.receipts(.mine).count == 3)

        #expect(try await renter.stop() == .status(0))
        try FileManager.default.removeItem(atPath: renter.directory)
        try FileManager.default.createDirectory(
          atPath: renter.directory, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
        try FileManager.default.copyItem(atPath: backup + "/identity.key", toPath: renter.file("identity.key"))
        let made = try await renter.command("init", "--network", market.networkFile)
        #expect(made.isSuccess && made.output.contains(first.node), "\(made)")
        try await renter.start(peers: [address])
        try await trade(provider, renter)
        #expect(try await checkReceipts(of: [provider, renter]).count == 4)
      }
    }

    @Test("a provider that is restored from its key is reminded of its worker, until it says that it had none")
    func workerReminder() async throws {
      try await TestMarket.with { market in
        let (provider, peer) = (try market.node("provider"), try market.node("peer"))
        try await peer.start()
        let address = try await peer.address()
        try await provider.start(peers: [address])
        _ = try await provider.client.place(.offer(gpus: 2, priceMicros: 1_000_000))
        try await agreement(of: [provider, peer])
        #expect(try await provider.stop() == .status(0))

        let key = market.directory.file("identity.key")
        try await copy(provider.file("identity.key"), to: key)
        try FileManager.default.removeItem(atPath: provider.directory)
        #expect(try await provider.restore("--dismiss", "worker").error.contains("there is no node in"))
        let restored = try await provider.restore(key, "--market", market.networkFile)
        try #require(restored.isSuccess, "\(restored)")
        try await provider.start(peers: [address])
        func isReminded() async throws -> Bool {
          let toDo = try await provider.client.call(API.status).restore?.toDo ?? []
          return toDo.contains { $0.contains("restore --dismiss worker") }
        }
        try await eventually("the provider is reminded") { try await isReminded() }
        let dismissed = try await provider.restore("--dismiss", "worker")
        #expect(dismissed.isSuccess, "\(dismissed)")
        #expect(try await !isReminded())
      }
    }

    /// A stopped node that has written to its feed, and whose directory was then replaced with a copy.
    private func restoredNode(in market: TestMarket) async throws -> TestNode {
      let node = try market.node("node")
      try await node.start()
      _ = try await node.client.place(.offer(gpus: 2, priceMicros: 1_000_000))
      #expect(try await node.stop() == .status(0))
      try await copy(node.directory, to: node.directory + ".copy")
      try FileManager.default.removeItem(atPath: node.directory)
      try FileManager.default.moveItem(atPath: node.directory + ".copy", toPath: node.directory)
      return node
    }

    @Test("a copy without a peer says what it waits for, refuses orders, and goes on at its owner's word")
    func alone() async throws {
      try await TestMarket.with { market in
        let node = try await restoredNode(in: market)
        try node.launch()
        let status = try await eventually("the node answers") { try await node.client.call(API.status) }
        #expect(status.state == .recovering && status.waitsFor == "feed-end")
        #expect(status.trouble?.contains("p2pnode key resume") == true)
        let refused = try await node.command("offer", "2", "h100-sxm-80g", "at", "1", "for", "1h")
        #expect(refused.error.contains("is waiting for a peer to confirm where its feed ends"), "\(refused)")
        let resumed = try await node.command("key", "resume")
        #expect(resumed.isSuccess, "\(resumed)")
        try await eventually("the node runs") { try await node.client.call(API.status).state == .running }
        _ = try await node.client.place(.offer(gpus: 2, priceMicros: 1_000_000))
      }
    }

    @Test("network serve starts a restored server that has no peer yet", .enabled(if: isRoot, "needs root"))
    func serveAlone() async throws {
      try await TestMarket.with { market in
        let node = try await restoredNode(in: market)
        // A folder of its own keeps the command away from this machine's systemd.
        let environment = TestNode.environment.merging(["P2PNODE_WORKER_CONFIG": node.file("services")]) { $1 }
        let serve = ["network", "serve", "--data", node.directory]
        let served = try await FinishedCommand.run(
          NodeBinary.path, serve, environment: environment, within: .seconds(300))
        let status = try? await node.client.call(API.status)
        let stopped = try await NodeBinary.run(serve + ["--undo"], environment: environment)

        #expect(served.exit == .status(0) && served.error.contains("as soon as another node connects"), "\(served)")
        #expect(status?.waitsFor == "feed-end")
        #expect(stopped.isSuccess, "\(stopped)")
      }
    }

    @Test(
      "a backup on a read-only disk can be read, and another user's start leaves nothing in the directory",
      .enabled(if: isRoot, "only root can mount a disk and give a directory away"))
    func otherRights() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        #expect(try await node.stop() == .status(0))
        let script = """
          mount --bind "$1" "$1" && mount -o remount,ro,bind "$1" && exec "$0" receipts --offline --json --data "$1"
          """
        let read = try await FinishedCommand.run(
          "/usr/bin/unshare", ["--mount", "/bin/sh", "-c", script, NodeBinary.path, node.directory])
        #expect(read.isSuccess, "\(read)")

        let before = try FileManager.default.contentsOfDirectory(atPath: node.directory).filter { $0 != "lock" }
          .sorted()
        try FileManager.default.removeItem(atPath: node.file("lock"))
        #expect(chown(node.directory, 65534, 65534) == 0)
        let refused = try await NodeBinary.run(
          ["run", "--data", node.directory, "--log-format", "human"], environment: TestNode.environment)
        #expect(refused.exit == .status(1))
        #expect(try FileManager.default.contentsOfDirectory(atPath: node.directory).sorted() == before)
      }
    }
  }
}
