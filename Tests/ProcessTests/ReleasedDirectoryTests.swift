import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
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

    @Test(
      "a node opens a directory of e08d389 and answers as the release did, also when it starts again a year later",
      arguments: ["provider", "renter", "bystander"])
    func opensE08d389(_ name: String) async throws {
      try await TestMarket.with { market in
        let released = try await ReleasedNode(name, of: .ofE08d389, in: market)
        try await expectSameForAYear(at: released, as: .ofE08d389)
      }
    }

    @Test(
      "a node opens a directory of fd86957f in the third format, with its interruptible leases and its token",
      arguments: ["provider", "renter"])
    func opensFd86957f(_ name: String) async throws {
      try await TestMarket.with { market in
        let release = ReleasedFixtures.ofFd86957f
        let released = try await ReleasedNode(name, of: release, in: market)
        try released.launch()
        try await released.expectSameAnswers(about: "leases")
        if name == "renter" {
          let token = try release.text("token.txt").trimmingCharacters(in: .newlines)
          var agent = released.node.client
          agent.token = token
          #expect(try await agent.leases().map(\.name) == ["5934"])
        }
        #expect(try await released.node.stop() == .status(0))
        try await expectSameForAYear(at: released, as: release)
      }
    }

    @Test(
      "a node opens a directory of d9244673, with its extended leases, a team's token and a workspace's models",
      arguments: ["provider", "renter"])
    func opensD9244673(_ name: String) async throws {
      try await TestMarket.with { market in
        let release = ReleasedFixtures.ofD9244673
        let released = try await ReleasedNode(name, of: release, in: market)
        try released.launch()
        try await released.expectSameAnswers(about: "leases")
        if name == "renter" {
          let login = try release.text("client/login.json")
          var member = released.node.client
          member.token = String(try #require(login.firstMatch(of: /p2pt_\w+/)).output)
          #expect(try await member.leases().map(\.name).sorted() == ["9ac8", "9d3c", "a1ad"])
          let result = released.node.file("team/vision/p2pnode-results/eb398b7d/outputs/result.txt")
          #expect(try String(contentsOfFile: result, encoding: .utf8) == "trained\n")
        }
        #expect(try await released.node.stop() == .status(0))
        try await expectSameForAYear(at: released, as: release)
      }
    }

    @Test(
      "a node opens a directory of ccba8330, with a running lease, bookings, declared downloads and a sleeping service",
      arguments: ["provider", "renter", "seller"])
    func opensCcba8330(_ name: String) async throws {
      try await TestMarket.with { market in
        let released = try await ReleasedNode(name, of: .ofCcba8330, in: market)
        try released.launch()
        try await released.expectSameAnswers(about: "leases")
        #expect(try await released.node.stop() == .status(0))
        try await expectSameForAYear(at: released, as: .ofCcba8330)
      }
    }

    @Test("nodes that ccba8330 left in a market of the second format trade, and settle their old debt")
    func tradesAfterCcba8330() async throws {
      try await TestMarket.with { market in
        var released: [ReleasedNode] = []
        for name in ["seller", "provider", "renter"] {
          released.append(try await ReleasedNode(name, of: .ofCcba8330, in: market))
        }
        try await ReleasedNode.launchTogether(released, daysLater: 30)
        let (seller, provider, renter) = (released[0].node, released[1].node, released[2].node)
        let earlier = try await renter.client.trades(.mine).count { $0.state == .settled }
        // All three are copies, so none can vouch for another's feed until two minutes have passed.
        try await eventually("the seller offers", within: .seconds(240)) {
          try await seller.command("offer", "1", "h100-sxm-80g", "at", "1", "for", "2h").isSuccess
        }
        try await eventually("the renter bids") {
          try await renter.command("bid", "1", "h100-sxm-80g", "at", "1", "for", "1h").isSuccess
        }
        try await eventually("they trade") {
          try await renter.client.trades(.mine).count { $0.state == .settled } == earlier + 1
        }

        let creditor = try await provider.client.call(API.status).node
        let debtor = try await renter.client.call(API.status).node
        func balance(at node: TestNode, with other: String) async throws -> Int64 {
          try await node.client.call(API.account, other).account.agreed.netMicros
        }
        let debt = try await balance(at: provider, with: debtor)
        try #require(debt > 0)
        let paid = try await renter.command("paid", creditor, Decimal.format(micros: debt), "reference", "old-debt")
        try #require(paid.isSuccess, "\(paid)")
        try await eventually("the provider confirms") {
          let lines = try await provider.client.call(API.account, debtor).lines
          guard let payment = lines.first(where: { $0.text.uppercased().contains("OLD-DEBT") }) else { return false }
          return try await provider.command("confirm", payment.id).isSuccess
        }
        try await eventually("nothing is owed") {
          try await [balance(at: provider, with: debtor), balance(at: renter, with: creditor)] == [0, 0]
        }
      }
    }

    @Test("hours that ccba8330 has sold without a worker promise no bill while they run")
    func unbilledTrade() async throws {
      try await TestMarket.with { market in
        let released = try await ReleasedNode("renter", of: .ofCcba8330, in: market)
        try released.launch(daysLater: 5, hoursLater: 18)
        let line = try await eventually("the account lists the trade") {
          let seller = try await released.node.client.trades(.mine).first { $0.id.short(4) == "e6e6" }?.provider
          guard let seller else { return AccountLineDocument?.none }
          return try await released.node.client.call(API.account, seller.hex).lines.first { $0.id.hasPrefix("e6e6") }
        }
        #expect(line.text.hasSuffix("not billed"))
        #expect(try await released.node.command("confirm", "e6e6").error.contains("`correct`"))
      }
    }

    @Test("a lease that the node no longer lists is found by its charge, and rentals are listed as JSON")
    func forgottenLease() async throws {
      try await TestMarket.with { market in
        let released = try await ReleasedNode("renter", of: .ofCcba8330, in: market)
        let node = released.node
        try released.launch()
        try await released.expectSameAnswers(about: "leases")
        let rentals = try NodeJSON.decode(
          [RentalDocument].self, from: await node.command("rentals", "all", "--json").output.utf8)
        #expect(try await rentals.map(\.id) == node.client.call(API.rentals).map(\.id))
        let id = try #require(rentals.first { $0.current.readyMs != nil }).current.id
        #expect(try await node.stop() == .status(0))

        try released.launch(daysLater: 30)
        try await eventually("no lease is listed") { try await node.client.leases().isEmpty }
        let shown = try await node.command("lease", id.short(8), "--json")
        #expect(try NodeJSON.decode(LeaseDocument.self, from: shown.output.utf8).id == id)
      }
    }

    @Test("a backup of ccba8330 restores its node, with its leases and its workspace")
    func restoresCcba8330() async throws {
      try await TestMarket.with { market in
        let released = try await ReleasedNode("renter", restoring: "renter-backup.tar", of: .ofCcba8330, in: market)
        try released.launch()
        try await released.expectSameAnswers(about: "leases")
        let notes = released.node.file("workspaces/art/files/notes.txt")
        #expect(try String(contentsOfFile: notes, encoding: .utf8) == "a first draft\n")
      }
    }

    @Test(
      "a year later, the export has the account's charges for leases that ended early, also offline",
      arguments: ["provider", "renter"])
    func exportsCharges(_ name: String) async throws {
      try await TestMarket.with { market in
        let released = try await ReleasedNode(name, of: .ofD9244673, in: market)
        let node = released.node
        func verifiedRows(of export: FinishedCommand) async throws -> [TradeExport.Row] {
          #expect(try await node.command("verify", "-", input: export.output).isSuccess)
          return try NodeJSON.decode(TradeExport.self, from: export.output.utf8).trades
        }
        try released.launch(daysLater: 365)
        try await released.expectSameAnswers()
        let account = try #require(try await node.client.call(API.accounts).first)
        let rows = try await verifiedRows(of: node.command("export", "--format", "json"))
        #expect(try await node.stop() == .status(0))

        let chargedMicros = rows.compactMap(\.chargedMicros).reduce(0, +)
        #expect(chargedMicros == abs(account.agreed.netMicros + account.claimed.netMicros))
        let endedEarly = try #require(rows.first { $0.trade.hasPrefix("a1ad") })
        #expect(try #require(endedEarly.chargedMicros) < endedEarly.totalMicros)
        #expect(try #require(endedEarly.deliveredGpuSeconds) < endedEarly.gpuSeconds)
        #expect(try #require(endedEarly.endedMs) < endedEarly.endMs)
        let offlineRows = try await verifiedRows(of: node.command("export", "--format", "json", "--offline"))
        #expect(offlineRows.map(\.chargedMicros) == rows.map(\.chargedMicros))
      }
    }

    /// After a year, a node may forget what has ended. The last start shows what that has left on its disk.
    private func expectSameForAYear(at released: ReleasedNode, as release: ReleasedFixtures) async throws {
      for days: Int64 in [0, 365, 366] {
        try released.launch(daysLater: days)
        try await released.expectSameAnswers()
        try await released.expectSameInvoices()
        #expect(try await released.node.stop() == .status(0))
      }
      try expectSameFiles(at: released.node, as: release)
    }

    /// No file is set aside as damaged, and the owner's own files are unchanged. A team's files expire.
    private func expectSameFiles(at node: TestNode, as release: ReleasedFixtures) throws {
      let files = FileManager.default
      #expect(try files.subpathsOfDirectory(atPath: node.directory).filter { $0.contains(".unreadable-") } == [])
      let original = release.path("nodes/\(node.name)")
      let names = try files.subpathsOfDirectory(atPath: original).filter { !$0.hasPrefix("team/") }
      for name in names where name.hasSuffix(".txt") || name.contains("/blobs/") {
        #expect(files.contentsEqual(atPath: "\(original)/\(name)", andPath: node.file(name)), "\(name)")
      }
    }

    private func expectSameTrades(at node: TestNode, as release: ReleasedFixtures) async throws {
      // The command runs by the real clock, which need not be later than the trades.
      func export(_ format: String) async throws -> String {
        try await node.command("export", "--to", "2027-01-01T00:00Z", "--format", format).output
      }
      for (format, file, separator) in [("csv", "trades.csv", ","), ("csv-de", "trades-de.csv", ";")] {
        let rows = try await export(format).split(separator: "\n")
        let releasedRows = try release.text("printed/\(file)").split(separator: "\n")
        #expect(rows.count == releasedRows.count)
        #expect(zip(rows, releasedRows).allSatisfy { $0.hasPrefix($1 + separator) })
      }
      let released = try JSONValue(parsing: release.text("printed/trades.json"))
      #expect(try await JSONValue(parsing: export("json")).changes(since: released, at: "trades") == [])
    }
  }
}
