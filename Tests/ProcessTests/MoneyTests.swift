import Foundation
import Leases
import Market
import NodeAPI
import NodeCrypto
import NodeProcesses
import Records
import Testing
import Wire

@testable import Accounts
@testable import NodeClient
@testable import Payments
@testable import Proofs

/// At 900 USD an hour a renter has used up this credit with the first reading.
private let shortCredit = "credit: {stranger: 1, known: 1, pause_after: 1s, early_end: window}\n"

extension TestNode {
  /// Says something to another node under the key of this one, which does not run.
  fileprivate func lie(to other: TestNode, _ messages: (Identity, NetworkID) throws -> [WirePeerMessage.OneOf_Message])
    async throws
  {
    let identity = try IdentityFile.load(
      fromDirectory: directory, passphrase: SecretBytes(copying: Array(Self.passphrase.utf8)))
    let network = try #require(NetworkID(hex: try await other.client.call(API.status).network))
    try await eventually("the real node is gone") { try await other.client.call(API.status).peers == 0 }
    // The second hello ends the connection, after all before it was read.
    _ = try await HandMadePeer(network: network, identity: identity).talk(
      to: other.address(), [HandMadePeer.hello] + messages(identity, network) + [HandMadePeer.hello])
  }

  /// What the Python lines of spec/RECEIPTS.md make of its invoices: charged less paid.
  fileprivate func recomputed(_ lease: LeaseDocument) async throws -> Int64 {
    let page = try String(contentsOfFile: TestPython.root + "/spec/RECEIPTS.md", encoding: .utf8)
    let program = page.components(separatedBy: "```python\n")[2].components(separatedBy: "```")[0]
    var sum: Int64 = 0
    for month in Set([lease.startMs, lease.endMs - 1].map { Month(of: $0) }) {
      let file = try await command("invoice", "--month", "\(month)", "--format", "json").output
      #expect(try await command("verify", "-", input: file).isSuccess)
      await #expect(throws: (any Error).self) {
        try await TestPython.run(program, on: file.replacing("USD", with: "EUR"))
      }
      let numbers = try await TestPython.run(program, on: file).split(separator: " ").compactMap { Int64($0) }
      sum += numbers[0] - numbers[1]
    }
    return sum
  }
}

extension ContainerTests {
  @Suite(
    "Money for leases", .serialized, .timeLimit(.minutes(10)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct MoneyTests {
    @Test(
      "a lease is paused at its limit, paid on a chain and by hand, and both accounts are what the documents add up to")
    func paying() async throws {
      let chain = try await LocalChain.forTest(isPublic: false)
      try await RentalScene.with(
        price: 900,
        settings: shortCredit + "invoice: {name: Ärger & Co, tax_percent: 19}\npay:\n  other: cash\n"
          + chain.settingsForPayingByHand
      ) { rental in
        let (provider, renter, payee) = (rental.provider, rental.renter, try rental.provider.id())
        try await eventually("the buyer is told") {
          try await renter.command("quote", "1 h100-sxm-80g for 1h").output.contains(
            /Your credit limit with \w+ is 1\.00 USD/)
        }
        let _: OrderDocument = try await renter.document("bid", "1 h100-sxm-80g at 900 for 30m within 2h")
        let lease = try await rental.lease(at: renter, "paused") { $0.state == .paused }
        try await eventually("its processes are frozen") {
          try await ChildProcess.run(["podman", "ps", "--all", "--filter", "status=paused"]).contains(
            lease.id.hex)
        }
        for node in [provider, renter] { try await node.kill() }
        await rental.worker.kill()
        try await rental.start()
        try await renter.account("all is signed, and no more is bought") { !$0.buys && $0.claimed.netMicros == 0 }
        #expect(try await renter.command("leases").output.contains("unless you pay"))

        var bill: BillDocument = try await renter.document("pay", payee, "300")
        try chain.call("test_payLink", #require(bill.link))
        _ = try await renter.client.call(API.notePayment, payee, body: bill.payment)
        // The same transfer once more, under a new reference.
        bill.payment.reference = "AGAIN"
        _ = try await renter.client.call(API.notePayment, payee, body: bill.payment)
        #expect(try await rental.shell(lease, "echo back") == "back\n")
        try await renter.pay(renter.document("pay", payee, "5", "by", "other", "to", "cash"), to: provider)
        #expect(try await provider.command("correct", renter.id(), "0.25", "slow start").isSuccess)
        #expect(try await renter.command("end", lease.name).isSuccess)

        let account = try await provider.account("the rest is owed") {
          $0.agreed.soldMicros > 300_000_000 && $0.agreed.correctedMicros == -250_000
        }
        #expect(account.agreed.soldMicros < lease.totalMicros, "the pause costs nothing")
        #expect(account.agreed.receivedMicros == 305_000_001 && account.claimed.receivedMicros == 300_000_001)
        try await renter.account("the balance is the same") { $0.agreed.netMicros == -account.agreed.netMicros }
        #expect(
          try await [provider.recomputed(lease), -renter.recomputed(lease)] == [
            account.agreed.netMicros, account.agreed.netMicros,
          ])
        func lines(_ query: APIRequest.Query) async throws -> [String] {
          try await provider.client.call(API.account, renter.id(), query: query).lines.map(\.id)
        }
        let (all, latest) = try await (lines([:]), lines(["limit": 2]))
        try #require(latest.count == 2 && all.count > 2)
        #expect(try await latest + lines(["before": latest[1]]) == all)
        #expect(try await provider.client.call(API.earnings).first?.agreedMicros == account.agreed.soldMicros)
        #expect(provider.log.components(separatedBy: "Sold 1 x h100-sxm-80g").count == 2, "the sale is told once")
      }
    }

    @Test("a lease that ends unpaid, and then its payment, are trouble until the owner confirms it")
    func debt() async throws {
      func settings(credit: String) -> String {
        "credit: {stranger: \(credit), known: \(credit), pause_after: 1s, end_after: 1s}\npay: {other: cash}\n"
      }
      try await RentalScene.with(price: 36, settings: settings(credit: "20")) { rental in
        let provider = rental.provider
        func waitForTrouble(_ text: String) async throws {
          try await eventually(text) { try await provider.client.call(API.status).trouble?.contains(text) == true }
        }
        // The credit runs out only after something is owed, however long the container takes to start.
        _ = try await rental.buy(for: "30m")
        try await provider.account("a reading is agreed") { $0.agreed.soldMicros > 0 }
        try provider.configure(settings(credit: "0.001"))
        provider.send(SIGHUP)
        try await waitForTrouble("ended unpaid")
        let bill: BillDocument = try await rental.renter.document("pay", provider.id(), "20")
        let payment = try await rental.renter.client.call(API.notePayment, bill.node, body: bill.payment)
        try await waitForTrouble("says it has paid you 20.00 USD")
        #expect(try await provider.command("confirm", payment.id).isSuccess)
        try await eventually("the trouble is over") { try await provider.client.call(API.status).trouble == nil }
      }
    }

    @Test("a renter that signs nothing is paused, and a provider's older or higher total is not signed")
    func hostile() async throws {
      try await RentalScene.with(settings: shortCredit) { rental in
        let (provider, renter, lease) = (rental.provider, rental.renter, try await rental.buy())
        try await provider.account("a reading is agreed") { $0.agreed.soldMicros > 0 }
        try await renter.kill()
        let paused = try await rental.lease(at: provider, "paused") { $0.state == .paused }
        #expect(paused.reading?.pauseReason == .unsigned && paused.reading?.claimedMicros != 0)
        try await eventually("the pause is trouble") {
          try await provider.client.call(API.status).trouble?.contains("is not signing") == true
        }
        try await provider.kill()
        try await renter.start()
        let before = try await renter.account("it is kept") { $0.agreed.boughtMicros > 0 }
        let trade = lease.id
        try await provider.lie(to: renter) { key, network in
          [1, 3600].map { (seconds: Int64) in
            var record = LeaseRecord()
            record.insert(
              SignedReading(
                Reading(trade: trade, number: 1000 + seconds, time: lease.endMs, gpuSeconds: seconds), by: key,
                as: .provider,
                network: network))
            return .lease(Data(LeaseMessage(trade: trade, record: record).encoded()))
          }
        }
        let after = try await renter.account("the rest is claimed") { $0.claimed.boughtMicros > 1_000_000 }
        #expect(after.agreed == before.agreed)
        #expect(try await renter.command("lease", lease.name, "sign").isSuccess)
        try await renter.account("its owner has signed") { $0.agreed.boughtMicros == lease.totalMicros }
      }
    }
  }
}

extension NodeProcessTests {
  @Suite("Payments", .serialized, .timeLimit(.minutes(10)))
  struct PaymentTests {
    /// Only a node at which strangers pay first tells them how.
    private let payFirst = "credit: {stranger: 0}\n"

    private func bank(_ iban: String) -> String {
      payFirst + "pay: {bank: {iban: \(iban), holder: Example Ltd, rate: 1.25 from ECB}}"
    }

    /// Two nodes, of which one has paid the other 10 USD ahead.
    private func paid(in market: TestMarket) async throws -> (payee: TestNode, payer: TestNode, bill: BillDocument) {
      let (payee, payer) = (try market.node("payee"), try market.node("payer"))
      try payee.configure(bank("DE89 3704 0044 0532 0130 00"))
      try payer.configure("invoice: {name: '=1+1; <b>'}")
      try await payee.start()
      try await payer.start(peers: [try await payee.address()])
      let bill: BillDocument = try await eventually("there is a bill") {
        try await payer.document("pay", payee.id(), "10", "by", "bank") as BillDocument
      }
      try await payer.pay(bill, to: payee)
      try await payer.account("it is final") { $0.agreed.netMicros == 10_000_000 }
      return (payee, payer, bill)
    }

    @Test("by bank pays an IBAN without a rate in the market's currency, as provide has promised")
    func bankWithoutRate() async throws {
      try await TestMarket.with { market in
        let payee = try market.node("payee")
        let payer = try market.node("payer")
        let iban = "DE89370400440532013000"
        try payee.configure(
          payFirst + "pay: {bank: {iban: \(iban), holder: A}, transfer: {account: IBAN \(iban), holder: A}}")
        try await payee.start()
        try await payer.start(peers: [try await payee.address()])
        let bill: BillDocument = try await eventually("there is a bill") {
          try await payer.document("pay", payee.id(), "10", "by", "bank") as BillDocument
        }
        #expect(bill.sent == "10.00 USD" && bill.destination?.contains(iban) == true)
        let printed = try await payer.command("pay", payee.id(), "10", "by", "bank").output
        #expect(printed.contains("10.00 by bank") && !printed.contains("or by"), "\(printed)")
        try await payer.pay(bill, to: payee)
        try await payer.account("it is final") { $0.agreed.netMicros == 10_000_000 }

        let line = try #require(try await payer.client.call(API.account, payee.id()).lines.first)
        #expect(line.text.hasSuffix("10.00 USD by bank"))
        let month = "\(Month(of: line.timeMs))"
        let statement = try await payer.client.call(API.statementDocument, month)
        #expect(statement.lines.map(\.text) == [line.text] && statement.format == StatementVersion.current.rawValue)
        #expect(try statement.verify().lines == 1)
      }
    }

    @Test("a payment outlives a kill and a new key, its reference counts once, and a new address has to be agreed to")
    func once() async throws {
      try await TestMarket.with { market in
        let (payee, payer, bill) = try await paid(in: market)
        let reference = try #require(bill.payment.reference)
        #expect(bill.sent == "8.00 EUR")
        #expect(
          try await payer.command("paid", bill.node, "11", "reference", reference).error.contains("is already used"))
        for node in [payee, payer] { try await node.kill() }
        try payee.configure(bank("GB82WEST12345698765432"))
        try await payee.start()
        try await payer.lie(to: payee) { key, network in
          var message = AccountMessage()
          for text in [reference, "NEW"] {
            let payment = Payment(
              .payment, payer: key.nodeID, payee: try #require(NodeID(hex: bill.node)), reference: text, time: .zero,
              micros: 70_000_000, currency: "USD")
            message.add(.payment(.signed(payment, by: key, network: network)))
          }
          return [.account(Data(message.encoded()))]
        }
        try await payee.account("one more is claimed") {
          $0.claimed.receivedMicros == 70_000_000 && $0.agreed.receivedMicros == 10_000_000
        }
        try await payee.kill()
        try await payee.start()
        try await payer.start(peers: [try await payee.address()])
        try await eventually("the payer is warned") {
          try await payer.command("pay", bill.node, "1").output.contains("have not paid before")
        }
        #expect(
          try await payer.command("pay", bill.node, "1", "to", "GB82WEST12345698765432").output.contains(
            "payto://iban/GB82"))

        let rotation = ["key", "rotate", "--data", payer.directory]
        try await payer.account("the payment that waits is back") { $0.claimed.paidMicros == 70_000_000 }
        let refused = try await NodeBinary.run(rotation, environment: TestNode.environment)
        #expect(refused.error.contains("confirmed or declined: NEW"), "\(refused)")
        #expect(try await NodeBinary.run(rotation + ["--force"], environment: TestNode.environment).isSuccess)
        _ = try await payer.stop()
        let new = try await payer.start(peers: [try await payee.address()]).node
        try await payee.account("the new key has the balance") { $0.node == new && $0.agreed.netMicros == -10_000_000 }
        try await payer.account("so it says itself") { $0.agreed.netMicros == 10_000_000 }
      }
    }

    @Test("an invoice verifies in every format and as people save it, and not with another amount or name")
    func invoices() async throws {
      try await TestMarket.with { market in
        let payer = try await paid(in: market).payer
        for (format, amount, name) in [
          ("csv", "-10.00", "\"'=1+1; <b>\""), ("csv-de", "-10,00", "\"'=1+1"), ("html", "-10.00", "&#60;b"),
          ("json", "-10000000", "=1+1"),
        ] {
          let file = try await payer.command("statement", "--format", format).output
          for (text, isValid) in [
            ("\u{FEFF}" + file.replacing("\n", with: "\r\n"), true), (file.replacing(amount, with: "-11"), false),
            (file.replacing(name, with: "x"), false),
          ] {
            let result = try await payer.command("verify", "-", input: text)
            #expect(result.output.hasPrefix(isValid ? "valid" : "invalid"), "\(format): \(result)")
          }
        }
        #expect(try await payer.command("statement", "--month", "2026-13").error.contains("allowed: a month such as"))
      }
    }
  }
}
