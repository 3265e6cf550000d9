import Foundation
import NodeAPI
import NodeCrypto
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Selling with one command", .timeLimit(.minutes(10)))
  struct ProvideTests {
    private static let iban = "DE89370400440532013000"

    @Test("provide sells, changes only what it is told to, and is undone only once no lease needs the machine")
    func lifetime() async throws {
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        let renter = try market.node("renter")
        try await renter.start()
        try provider.configure("# Mine.\npeers: [\"\(try await renter.address())\"]\nlisten: 127.0.0.1:0\n")
        try await ProviderMachine.with(node: provider.directory) { machine in
          func provide(_ words: String..., passphrase: String = TestNode.passphrase) async throws -> FinishedCommand {
            let environment = machine.environment.merging(["P2PNODE_PASSPHRASE": passphrase]) { $1 }
            return try await FinishedCommand.run(
              NodeBinary.path, ["provide", "--data", provider.directory] + words, environment: environment,
              within: .seconds(300))
          }
          func settings() throws -> String { try String(contentsOfFile: provider.file("config.yaml"), encoding: .utf8) }
          func prices() async throws -> [Int64] {
            try await provider.client.call(API.orders).filter { $0.state == .open }.map(\.priceMicros)
          }
          let original = try settings()

          #expect(try await provide().error.contains("--yes"))
          let mistyped = try await provide("--yes", "--iban", "DE88370400440532013000", "--holder", "Example Ltd")
          #expect(mistyped.error.contains("pay.bank.iban") && mistyped.output.isEmpty, "\(mistyped)")
          #expect(try await provide("--yes", "--", "--storage", "disks").error.contains("relative path"))
          #expect(try settings() == original)

          let unpaid = try await provide("--yes", "--price", "2")
          #expect(unpaid.output.contains("only the nodes in credit.nodes can rent"), "\(unpaid)")
          #expect(unpaid.output.contains("Strangers will be able") && unpaid.output.contains("Guards: no "))
          #expect(try settings().contains(/stranger: "?0/))
          try await eventually("a renter is told that it cannot pay") {
            try await renter.command("quote", "1 h100-sxm-80g for 1h").output.contains("no method to pay")
          }

          let first = try await provide(
            "--yes", "--price", "2", "--iban", Self.iban, "--name", "Garage", "--holder", "Example: Ltd")
          #expect(first.output.contains("Your GPUs are on sale.") && first.output.contains("bank transfer"), "\(first)")
          #expect(first.output.contains("A stranger can owe you 20 USD"), "\(first)")
          #expect(try await prices() == [2_000_000])
          #expect(try await provider.client.call(API.paymentMethods).bank?.holder == "Example: Ltd")
          let configured = try settings()
          #expect(configured.hasPrefix(original) && configured.contains(/strangers: "?100/))

          #expect(!configured.contains("early_end"), "billing by use is the default")
          let payee = try provider.id()
          #expect(try await renter.command("pay", payee, "1.50").error.contains("rent or book first"))

          // A new price needs no restart, so no passphrase either.
          let second = try await provide(
            "--yes", "--price", "h100-sxm-80g=$3", "--billing", "window", passphrase: "wrong")
          #expect(second.exit == .status(0), "\(second)")
          try await eventually("the offer has the new price") { try await prices() == [3_000_000] }
          #expect(try await provider.client.call(API.paymentMethods).bank?.iban == Self.iban)

          try await agreement(of: [provider, renter])
          let _: OrderDocument = try await renter.document("bid", "1 h100-sxm-80g at 3 from +2h for 1h")
          let lease = try await eventually("the provider has a lease") { try await provider.client.leases().first }
          let bill = try await eventually("a first-time buyer can pay ahead, without stating a rate") {
            let answer = try await renter.command("pay", payee, "1.50")
            return answer.output.contains(Self.iban) ? answer.output : nil
          }
          #expect(bill.contains("1.50 USD"), "\(bill)")
          #expect(try await renter.command("profile", payee).output.contains("no nested containers"))
          #expect(try await renter.command("book", "h100-sxm-80g").output.contains("\(payee.prefix(10)) (Garage)"))
          let blocked = try await provider.command("block", lease.id.hex)
          #expect(blocked.output.contains("can no longer buy"), "\(blocked)")
          #expect(try settings().contains(lease.counterparty.hex))
          #expect(try await provider.command("block", lease.counterparty.short(8), "--undo").isSuccess)
          #expect(try !settings().contains(lease.counterparty.hex))
          #expect(try await provide("--yes", "--hours", "evenings").error.contains("--hours"))
          #expect(try await provide("--yes", "--min-gpus", "2", "--hours", "23:00-18:00").isSuccess)
          #expect(try await provider.client.call(API.standing).offers.map(\.hours) == ["23:00-18:00"])
          try await eventually("the offers have the minimum") {
            let open = try await provider.client.call(API.orders).filter { $0.state == .open }
            return Set(open.map(\.minimumGpus)) == [2]
          }
          let early = try await provide("--undo", "--yes")
          #expect(early.output.contains("keep running"), "\(early)")
          #expect(try await prices().isEmpty)

          _ = try await provider.client.call(API.endLease, lease.id, body: LeaseNote(note: nil))
          try await eventually("the lease is over") { try await provider.client.call(API.lease, lease.id).isOver }
          let undone = try await provide("--undo", "--yes")
          #expect(undone.output.contains("are stopped"), "\(undone)")
          #expect(try await provider.command("status").exit == .status(1))
          #expect(try machine.worker.processID == nil)
          let left = try settings()
          #expect(left.contains(Self.iban) && !left.contains("worker") && !left.contains("standing"), "\(left)")
        }
      }
    }

    @Test(
      "provide connects the Lightning wallet whose string it reads",
      .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
    func lightning() async throws {
      let wallets = try await TestLightning()
      try await TestMarket.with { market in
        let provider = try market.node("provider")
        try provider.configure("listen: 127.0.0.1:0\n")
        try await ProviderMachine.with(node: provider.directory) { machine in
          var environment = machine.environment
          environment["P2PNODE_PASSPHRASE"] = TestNode.passphrase
          environment["SSL_CERT_FILE"] = wallets.greeting.authority
          func provide(_ words: String...) async throws -> FinishedCommand {
            try await FinishedCommand.run(
              NodeBinary.path, ["provide", "--data", provider.directory, "--yes"] + words, environment: environment,
              input: wallets.greeting.provider + "\n", within: .seconds(300))
          }

          let run = try await provide("--price", "2", "--lightning", "--bitcoin-rate", "100000")
          #expect(run.output.contains("Your GPUs are on sale.") && run.output.contains("Lightning"), "\(run)")
          let wallet = try await provider.client.call(API.wallet).lightning
          #expect(wallet?.canReceive == true && wallet?.rateMicros == 100_000_000_000)
          #expect(try await provide("--undo").isSuccess)
        }
      }
    }
  }
}
