import Foundation
import Market
import NodeAPI
import NodeClient
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite(
    "Paying by Lightning", .serialized, .timeLimit(.minutes(20)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct LightningRentalTests {
    /// At this rate, a satoshi is worth 1,000 micro-units. The job's minute costs 300, and is paid in parts.
    private static let settings = "lightning: {rate: 100000, ahead: 30s}\n"

    @Test("an agent whose node is killed while it pays, and restored from its key and settings, pays exactly the bill")
    func agent() async throws {
      let wallets = try await TestLightning()
      let trust = ["SSL_CERT_FILE": wallets.greeting.authority]
      let noCredit = Self.settings + "credit: {stranger: 0, early_end: used}\n"
      try await RentalScene.with(price: 18, settings: noCredit, renterSettings: Self.settings, environment: trust) {
        rental in
        let (provider, renter) = (rental.provider, rental.renter)
        try await connect(provider, to: wallets.greeting.provider)
        try await connect(renter, to: wallets.greeting.renter)
        try await eventually("the buyer is told what rests on trust") {
          try await renter.command("quote", "1 h100-sxm-80g for 1m").output.contains("up to 0.15 USD rests on trust")
        }

        try await wallets.ask(.hold)
        let project = try Project(renter)
        try await runAgent(in: project, of: renter, waits: false)
        try await eventually("the payment is under way") { try await wallets.ask(.inFlight) == 1 }
        try await renter.kill()
        project.killRunners()
        for name in try FileManager.default.contentsOfDirectory(atPath: renter.directory)
        where !["identity.key", "network.json", "config.yaml"].contains(name) {
          try FileManager.default.removeItem(atPath: renter.file(name))
        }

        // The payment settles only after the restored node has read the wallet's history.
        try renter.launch(peers: [try await provider.address()], options: nobodyAnswers)
        // It has not placed its bid yet, so no peer can tell it where its feed ends.
        try await eventually("it resumes") {
          try await renter.client.call(API.resumeKey, body: ResumeRequest(sequence: 0)).state == .running
        }
        try await eventually("the provider has shown it the invoice") {
          _ = try await renter.command("quote", "1 h100-sxm-80g for 1m")
          let lightning = try await renter.client.call(API.wallet).lightning
          return lightning?.state == .ready && lightning?.payments.map(\.state) == [.pending]
        }
        try await wallets.ask(.release)
        try await runAgent(in: project, of: renter, waits: true)

        let bill: Int64 = try await eventually("the rest has come back", within: .seconds(180)) {
          let isOver = try await provider.client.leases().allSatisfy { $0.reason != nil || $0.state == .ended }
          let account = try #require(try await provider.client.call(API.accounts).first)
          let isSettled = isOver && account.claimed.netMicros == 0 && (-999...0).contains(account.agreed.netMicros)
          return isSettled && account.agreed.soldMicros > 0 ? account.agreed.soldMicros : nil
        }
        #expect(try await wallets.ask(.received) == (bill + 999) / 1000)
        try await expectRecords(rental)
      }
    }

    @Test(
      "a purchase that exceeds the wallet's budget names the wallet",
      .enabled(if: TestLightning.electrum == nil, "only the stand-ins have a budget"))
    func refusal() async throws {
      let wallets = try await TestLightning()
      let trust = ["SSL_CERT_FILE": wallets.greeting.authority]
      let settings = "lightning: {rate: 100000, ahead: 30m}\n"
      let noCredit = settings + "credit: {stranger: 0}\n"
      try await RentalScene.with(price: 18, settings: noCredit, renterSettings: settings, environment: trust) {
        rental in
        let renter = rental.renter
        try await connect(rental.provider, to: wallets.greeting.provider)
        try await connect(renter, to: wallets.greeting.renter)
        let refusal: String = try await eventually("the wallet refuses") {
          let error = try await renter.command("rent", "h100", "--for", "30m", "--max-price", "18", "--yes").error
          return error.contains("QUOTA_EXCEEDED") ? error : nil
        }
        #expect(refusal.contains("needs payment in advance"))
        try await eventually("the payment is listed as failed") {
          try await renter.client.call(API.wallet).lightning?.payments.map(\.state) == [.failed]
        }
      }
    }

    private func connect(_ node: TestNode, to connection: String) async throws {
      // A wallet needs a moment to listen for a new connection.
      try await eventually("\(node.name) is connected", within: .seconds(120)) {
        try await node.command("wallet", "connect", input: connection + "\n").output.contains("pays and receives")
      }
      let secret = connection.suffix(64)
      let settings = try String(contentsOfFile: node.file("config.yaml"), encoding: .utf8)
      #expect(settings.contains("sealed:") && !settings.contains(secret) && !node.log.contains(secret))
    }

    private func runAgent(in project: Project, of renter: TestNode, waits: Bool) async throws {
      let token = try await renter.command("token", "create", "--spend", "1/day", "--name", "agent").output
      let agent = [TestPython.path, TestPython.root + "/Tests/ProcessTests/Client/paying_agent.py"]
      // The work outlasts the free early access and half of the first prepayment, so there is a top-up.
      let arguments = [NodeBinary.path, renter.directory, "0", "40", waits ? "wait" : "leave"]
      let result = try await project.run(agent + arguments, environment: ["P2PNODE_TOKEN": token])
      guard result.exit == .status(0) else { throw UnexpectedResult(command: agent, result: result) }
    }

    /// The payments are in the account, and in a statement that a stranger can verify.
    private func expectRecords(_ rental: RentalScene) async throws {
      let history = try await rental.provider.client.call(API.account, rental.renter.id())
      let line = try #require(history.lines.first { $0.kind == .payment })
      #expect(line.text.contains("sat by Lightning") && line.text.hasSuffix(" invoices"))
      let month = Month(of: line.timeMs).description
      let statement = try await rental.provider.client.call(API.statementDocument, month)
      #expect(try await NodeBinary.run(["verify", "-"], input: NodeJSON.text(statement)).isSuccess)

      // Electrum's payments go through a direct channel, without a fee.
      let plain = try await rental.renter.command("statement", "--month", month).output
      let withFees = try await rental.renter.command("statement", "--month", month, "--fees").output
      #expect(!plain.contains("routing_fee") && withFees.contains(",-0.0015,") == (TestLightning.electrum == nil))
      #expect(try await NodeBinary.run(["verify", "-"], input: withFees).isSuccess)
    }
  }
}

extension NodeProcessTests {
  @Suite(
    "The Lightning connection", .timeLimit(.minutes(5)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct LightningConnectionTests {
    @Test("a relay is reached through the proxy, and refused if its certificate is for another name")
    func route() async throws {
      let wallets = try await TestLightning()
      let greeting = wallets.greeting
      try await TestMarket.with { market in
        let node = try market.node("node")
        node.setEnvironment(["SSL_CERT_FILE": greeting.authority, "https_proxy": greeting.proxy, "no_proxy": "other"])
        try await node.start()
        func connect(to host: String) async throws -> FinishedCommand {
          try await node.command("wallet", "connect", input: greeting.renter.replacing("localhost", with: host))
        }
        #expect(try await connect(to: "127.0.0.1").error.contains("certificate"))
        #expect(try await connect(to: "relay.test").output.contains("Set lightning.rate"))
      }
    }

    @Test("it needs a trusted certificate, outlives a new key, and is never shown in an error")
    func connection() async throws {
      let wallets = try await TestLightning()
      let connection = wallets.greeting.renter
      try await TestMarket.with { market in
        let node = try market.node("node")
        try await node.start()
        #expect(try await node.command("wallet", "connect", input: connection).error.contains("certificate"))
        #expect(try await node.command("wallet", "connect", input: "lnbc1").error.contains("nostr+walletconnect://"))
        let misplaced = try await node.command("wallet", "connect", connection).error
        #expect(misplaced.contains("when it asks") && !misplaced.contains("walletconnect:"))
        _ = try await node.stop()

        node.setEnvironment(["SSL_CERT_FILE": wallets.greeting.authority])
        try await node.start()
        #expect(try await node.command("wallet", "connect", input: connection).output.contains("Set lightning.rate"))
        try await eventually("the key is replaced") {
          try await NodeBinary.run(["key", "rotate", "--data", node.directory], environment: TestNode.environment)
            .isSuccess
        }
        try await node.kill()
        try node.launch()
        try await eventually("it answers") { try await node.client.call(API.wallet).lightning?.canPay == true }
        try await eventually("its history is compared") {
          try await node.client.call(API.wallet).lightning?.differences == []
        }
        #expect(try await node.command("wallet", "resolve", "abcd", "failed").error.contains("no payment starts with"))
        let farewell = try await node.command("wallet", "disconnect").output
        #expect(farewell.hasPrefix("The Lightning wallet is disconnected") && farewell.contains("No wallet is set up"))

        try node.configure("lightning: {connection: '\(connection)'}\n")
        let refusal = try await node.command("config").error
        #expect(refusal.contains("wallet connect") && !refusal.contains("walletconnect:"))
      }
    }
  }
}
