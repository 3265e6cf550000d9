import Files
import Foundation
import NodeAPI
import NodeClient
import Testing

extension NodeProcessTests {
  @Suite("What a node keeps through a restore, a crash and damage", .timeLimit(.minutes(5)))
  struct KeptStateTests {
    @Test(
      "a node restored from the archive of a running one has its trades and its token's budget, revives no token, and trades again"
    )
    func backup() async throws {
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        let renter = try market.node("renter")
        try await provider.start()
        let peers = [try await provider.address()]
        try await renter.start(peers: peers, options: ["--http", "127.0.0.1:0"])
        let _: OrderDocument = try await provider.document("offer", "8 h100-sxm-80g at 1 for 2h")
        try await agreement(of: [provider, renter])
        let token: TokenDocument = try await renter.document("token", "create", "--spend", "3/day")
        var agent = NodeClient(dataDirectory: renter.directory)
        agent.token = token.secret
        var bid = OrderRequest.bid(gpus: 6, priceMicros: 1_000_000)
        bid.timeInForce = "fok"
        _ = try await agent.place(bid)
        try await agreement(of: [provider, renter], trades: 1)
        try WholeFile.replace(renter.file("passphrase"), with: "secret")

        let archive = market.directory.file("node.tar")
        let saved = try await renter.command("backup", archive)
        try #require(saved.isSuccess, "\(saved)")
        var status = stat()
        stat(archive, &status)
        #expect(status.st_mode & 0o777 == 0o600)
        let bytes = try Data(contentsOf: URL(filePath: archive))
        #expect(["PRIVATE KEY", "SQLite", "network.json"].allSatisfy { bytes.range(of: Data($0.utf8)) == nil })
        #expect(try await renter.client.call(API.status).backup?.path == archive)
        #expect(try await renter.command("backup", archive).error.contains("exists"))
        #expect(try await renter.command("backup", renter.file("node.tar")).error.contains("inside"))

        #expect(try await renter.stop() == .status(0))
        #expect(try await renter.command("backup", market.directory.file("stopped.tar")).isSuccess)
        try FileManager.default.removeItem(atPath: renter.directory)
        #expect(try await renter.restore(market.networkFile).error.contains("cannot be unpacked"))
        try bytes.dropLast().write(to: URL(filePath: archive + ".cut"))
        #expect(try await renter.restore(archive + ".cut").error.contains("damaged or incomplete"))
        #expect(try await renter.restore(archive).isSuccess)
        #expect(try await renter.restore(archive).error.contains("add --replace"))
        let names = Set(try Folder.names(in: renter.directory))
        #expect(names.contains("ssh") && names.isDisjoint(with: ["api.cookie", "passphrase"]))
        // Before any peer can return it.
        let receipts = try await renter.command("receipts", "--offline", "--json")
        #expect(receipts.output.contains(try provider.id()), "\(receipts)")

        try await renter.start(peers: peers)
        let restored = agent
        await #expect(throws: NodeClientError.self) { _ = try await restored.call(API.tokens) }
        #expect(try await renter.command("token", "list").output.contains("after `token rotate`"))
        let rotated: TokenDocument = try await renter.document("token", "rotate", token.name)
        agent.token = rotated.secret
        #expect(try await agent.call(API.tokens).map(\.leftMicros) == [2_000_000])
        _ = try await renter.client.place(.bid(gpus: 2, priceMicros: 1_000_000))
        let statuses = try await agreement(of: [provider, renter], trades: 2)
        #expect(statuses.map(\.frozenFeeds) == [0, 0])
      }
    }

    @Test("an archive unpacks without a node, after the key was replaced, with the passphrase that it had then")
    func unpack() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        let first = try await node.start()
        let archive = market.directory.file("node.backup")
        try #require(try await node.command("backup", archive).isSuccess)
        let newPassphrase = ["P2PNODE_PASSPHRASE": "another one"]
        let rotated = try await NodeBinary.run(["key", "rotate", "--data", node.directory], environment: newPassphrase)
        #expect(rotated.exit == .status(0), "\(rotated)")
        #expect(try await node.stop() == .status(0))
        try FileManager.default.removeItem(atPath: node.directory)

        let words = ["unpack", archive, market.directory.file("files")]
        #expect(try await NodeBinary.run(words, environment: newPassphrase).error.contains("passphrase"))
        #expect(
          try await NodeBinary.run(words, environment: TestNode.environment).output.contains(first.node.prefix(8)))
        #expect(try await NodeBinary.run(words, environment: TestNode.environment).error.contains("not empty"))
        #expect(try await NodeBinary.run(["receipts", "--offline", "--data", words[2]]).isSuccess)
      }
    }

    @Test("standing offers do not sell the same GPUs twice after a restore")
    func standingOffers() async throws {
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        let peer = try market.node("peer")
        try await peer.start()
        let peers = [try await peer.address()]
        try await provider.start(peers: peers)
        let _: StandingDocument = try await provider.document("standing", "4 h100-sxm-80g at 1 ahead 1d")
        let archive = market.directory.file("node.tar")
        try #require(try await provider.command("backup", archive).isSuccess)
        let _: StandingDocument = try await provider.document("standing", "remove all")
        let _: StandingDocument = try await provider.document("standing", "4 h100-sxm-80g at 2 ahead 1d")
        try await agreement(of: [provider, peer])

        #expect(try await provider.stop() == .status(0))
        try FileManager.default.removeItem(atPath: provider.directory)
        try Folder.create(provider.directory)
        #expect(try await provider.restore(archive).isSuccess)
        try await provider.start(peers: peers)
        try await eventually("the GPUs are on sale only at the price in the backup") {
          let open = try await provider.client.call(API.orders).filter { $0.state == .open }
          return Set(open.map(\.priceMicros)) == [1_000_000] && open.allSatisfy { $0.gpus == 4 }
        }
      }
    }

    @Test("a notice that the notify command could not deliver is sent after a crash")
    func undeliveredNotice() async throws {
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        let renter = try market.node("renter")
        try provider.configure("notify: 'exit 1'")
        try await provider.start()
        try await renter.start(peers: [try await provider.address()])
        _ = try await provider.client.place(.offer(gpus: 1, priceMicros: 1_000_000))
        _ = try await renter.client.place(.bid(gpus: 1, priceMicros: 1_000_000))
        try await eventually("the sale counts as announced") {
          try String(contentsOfFile: provider.file("notices.json"), encoding: .utf8).contains("\"sale ")
        }

        try await provider.kill()
        try provider.configure("notify: 'echo $NOTICE_KIND >> told'")
        try provider.launch()
        try await eventually("the owner is told") {
          try String(contentsOfFile: provider.file("told"), encoding: .utf8).contains("sale")
        }
      }
    }

    @Test("damaged counters and jobs are reported and stop nothing, but a damaged budget stops the start")
    func damage() async throws {
      try await TestMarket.with { market in
        let node = try market.node("node")
        let counters = ["relayed.json", "placements.json", "notices.json", "payments.json"]
        try Folder.create(node.file("jobs/abcd0001/private"))
        for name in counters + ["jobs/abcd0001/job.json", "jobs/abcd0001/private/secrets"] {
          try WholeFile.replace(node.file(name), with: "{")
        }
        try await node.start()
        let jobs = try await node.command("jobs")
        #expect(jobs.isSuccess && jobs.error.contains("abcd0001/job.json is damaged"), "\(jobs)")
        #expect(try await node.stop() == .status(0))
        for name in counters + ["job.json"] { #expect(node.log.contains("\(name) is damaged")) }

        try WholeFile.replace(node.file("tokens.json"), with: "{")
        try node.launch()
        #expect(try await node.exit() == .status(1))
        #expect(node.log.contains("tokens.json is damaged"))
        #expect(try WholeFile.read(node.file("tokens.json")) == Array("{".utf8))

        #expect(
          try await node.command("backup", market.directory.file("1.tar")).error.contains("tokens.json is damaged"))
        try WholeFile.replace(node.file("store.sqlite"), with: "")
        try WholeFile.remove(node.file("store.sqlite-wal"))
        #expect(try await node.command("backup", market.directory.file("2.tar")).exit == .status(1))
      }
    }
  }
}
