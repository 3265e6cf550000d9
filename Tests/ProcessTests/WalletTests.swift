import Foundation
import Market
import NodeAPI
import NodeClient
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite(
    "Paying from deposits", .serialized, .timeLimit(.minutes(10)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct DepositTests {
    @Test(
      "an agent without gas pays a stranger exactly the bill, and the rest comes back to the identity file alone")
    func agent() async throws {
      let chain = try await LocalChain.forTest()
      try await RentalScene.with(price: 18, settings: chain.providerSettings, renterSettings: chain.settings()) {
        rental in
        let (provider, renter) = (rental.provider, rental.renter)
        try await chain.fund(provider, micros: 0)
        let address = try await chain.fund(renter, micros: 20_000_000, gas: false)
        try await eventually("the buyer is told what will be locked") {
          try await renter.command("quote", "1 h100-sxm-80g for 1m").output.contains(
            /Your wallet will deposit 5.00 USD with provider \w+, which pays the gas/)
        }
        let project = try Project(renter)
        let token = try await renter.command("token", "create", "--spend", "1/day", "--name", "agent").output
        let agent = TestPython.root + "/Tests/ProcessTests/Client/paying_agent.py"
        let result = try await project.run(
          [TestPython.path, agent, NodeBinary.path, renter.directory, "5000000", "0", "wait"],
          environment: ["P2PNODE_TOKEN": token])
        guard result.exit == .status(0) else { throw UnexpectedResult(command: [agent], result: result) }

        let bill: Int64 = try await eventually("the payout address has the bill", within: .seconds(120)) {
          let isOver = try await provider.client.leases().allSatisfy { $0.reason != nil || $0.state == .ended }
          let account = try #require(try await provider.client.call(API.accounts).first)
          let isSettled = isOver && account.claimed.netMicros == 0 && account.agreed.netMicros == 0
          let sold = account.agreed.soldMicros
          return try isSettled && sold > 0 && chain.tokens(of: LocalChain.payout) == sold ? sold : nil
        }
        #expect(bill <= 1_000_000)
        try await expectRecords(of: bill, rental)

        // The provider is gone too, so only the chain knows of the deposit.
        for node in [renter, provider] { try await node.kill() }
        project.killRunners()
        for name in try FileManager.default.contentsOfDirectory(atPath: renter.directory)
        where !["identity.key", "network.json"].contains(name) {
          try FileManager.default.removeItem(atPath: renter.file(name))
        }
        try renter.configure(chain.settings("poll: 1s", "idle: 1s"))
        try chain.fund(address, micros: 0)
        try renter.launch()
        let found = try await renter.wallet("notice is given") { $0.channels.first?.returnsMs != nil }
        #expect(try found.lockedMicros + chain.tokens(of: address) == 20_000_000 - bill)
        #expect(try provider.id().hasPrefix(found.channels[0].node))
        try chain.call("test_increaseTime", 86_401)
        try await eventually("the rest is back") { try chain.tokens(of: address) == 20_000_000 - bill }
      }
    }

    /// The payment is in the account with its claim, and in a statement that a stranger can verify.
    private func expectRecords(of bill: Int64, _ rental: RentalScene) async throws {
      let renter = try rental.renter.id()
      let lines: [AccountLineDocument] = try await eventually("the claim is in the account") {
        let lines = try await rental.provider.client.call(API.account, renter).lines.filter { $0.kind == .voucher }
        let claimed = Set(lines.flatMap { $0.claims ?? [] }).reduce(0) { $0 + $1.amountMicros }
        return claimed == bill ? lines : nil
      }
      #expect(lines.reduce(0) { $0 + $1.amountMicros } == -bill)
      let hash = try #require(lines.first?.claims?.first?.hash)
      #expect(try await rental.provider.command("accounts", renter).output.contains(hash))
      #expect(try await rental.provider.command("wallet").output.contains(hash))

      var statement = try await rental.provider.client.call(
        API.statementDocument, Month(of: lines[0].timeMs).description)
      let index = try #require(statement.lines.firstIndex { $0.kind == "voucher" })
      #expect(statement.lines[index].paidMicros == -lines[0].amountMicros)
      #expect(try await NodeBinary.run(["verify", "-"], input: NodeJSON.text(statement)).isSuccess)
      statement.lines[index].paidMicros += 1
      let raised = try await NodeBinary.run(["verify", "-"], input: NodeJSON.text(statement))
      #expect(raised.output.contains("it does not match what was signed"), "\(raised)")
    }
  }
}

extension NodeProcessTests {
  @Suite(
    "The wallet", .serialized, .timeLimit(.minutes(10)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct WalletTests {
    @Test("a waiting bid makes its deposit, both nodes replace their keys with money in the channel, and none is lost")
    func rotation() async throws {
      let chain = try await LocalChain.forTest()
      try await TestMarket.with { market in
        let (provider, renter) = (try market.node("provider"), try market.node("renter"))
        try provider.configure(chain.providerSettings)
        try renter.configure(chain.settings("poll: 1s"))
        try await provider.start()
        try await renter.start(peers: [try await provider.address()])
        try await chain.fund(provider, micros: 0)
        let first = try await chain.fund(renter, micros: 20_000_000)
        let _: OrderDocument = try await renter.document("bid", "1 h100-sxm-80g at 6 for 1h within 2h")
        let _: OrderDocument = try await provider.document("offer", "1 h100-sxm-80g at 6 for 2h")
        try await agreement(of: [provider, renter], trades: 1)
        #expect(try chain.tokens(of: first) == 13_400_000)
        // Without a worker there are no readings, so the renter admits what it owes.
        #expect(try await renter.command("correct", provider.id(), "6").isSuccess)
        try await provider.account("it is paid") { $0.voucherMicros == 6_000_000 && $0.agreed.netMicros == 0 }

        for (node, other) in [(provider, renter), (renter, provider)] {
          let rotation = ["key", "rotate", "--data", node.directory]
          try await eventually("the key is replaced") {
            try await NodeBinary.run(rotation, environment: TestNode.environment).isSuccess
          }
          try await node.kill()
          try await node.start(peers: [try await other.address()])
        }
        let moved = try await renter.wallet("everything has moved") { $0.formerAddresses.isEmpty && $0.gas != "0.00" }
        #expect(moved.address != first && moved.balanceMicros == 14_000_000)
        try await provider.wallet("it takes deposits again") {
          $0.formerAddresses.isEmpty && $0.gasTransactions ?? 0 > 0
        }
        #expect(try chain.tokens(of: LocalChain.payout) == 6_000_000)
        try await renter.account("the account is even") { $0.voucherMicros == 6_000_000 && $0.agreed.netMicros == 0 }

        let savings = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"
        for wrong in ["\(savings.dropLast())c", chain.token, try #require(moved.address)] {
          #expect(try await !renter.command("wallet", "withdraw", wrong).isSuccess)
        }
        #expect(try await renter.command("wallet", "withdraw", savings).isSuccess)
        try await eventually("the money arrives") { try chain.tokens(of: savings) == 14_000_000 }
      }
    }

    @Test("a provider is told that it lacks gas or is on the wrong chain, and wrong settings are refused")
    func warnings() async throws {
      let chain = try await LocalChain.forTest()
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        #expect(try await node.command("wallet").output.contains("No wallet is set up"))
        try node.configure(chain.providerSettings)
        node.send(SIGHUP)
        try await eventually("it asks for gas") { try await node.command("status").output.contains("Send some ETH") }
        try chain.call("test_setFaults", ["chain_id": 8453])
        try await eventually("it names the chain") { node.log.contains("cannot use chain 31337: 127.0.0.1 is on base") }
        #expect(!node.log.contains(chain.url))

        let wrong = [
          "payout: '\(LocalChain.payout)'": "no effect without wallet.chain",
          "chain: polygon": "no default on polygon",
          "chain: base, payout: '0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02913'": "the token's own contract",
          "chain: base, payout: '0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAec'": "correct checksum",
          "chain: base, notice: 23h": "1d to 7d",
        ]
        for (setting, reason) in wrong {
          try node.configure("wallet: {\(setting)}\n")
          #expect(try await node.command("config").error.contains(reason), "\(setting)")
        }
      }
    }
  }
}
