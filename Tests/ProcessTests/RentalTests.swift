import Foundation
import Market
import NodeAPI
import NodeProcesses
import Testing
import WorkerProtocol

extension ContainerTests {
  @Suite("One name, one end and one bill", .timeLimit(.minutes(10)))
  struct RentalTests {
    @Test("a member keeps a rental that the owner extends, and its first name ends it at one cost in every view")
    func oneName() async throws {
      try await RentalScene.with(price: 36, settings: "credit: {early_end: window}\n") { scene in
        let renter = scene.renter
        let secret = try await renter.client.call(API.createToken, body: TokenRequest(spendMicros: 20_000_000)).secret
        func member(_ words: String...) async throws -> FinishedCommand {
          let result = try await NodeBinary.run(
            [words[0], "--data", renter.directory] + words.dropFirst(), environment: ["P2PNODE_TOKEN": secret ?? ""])
          guard result.exit == .status(0) else { throw UnexpectedResult(command: words, result: result) }
          return result
        }
        let name = try await member("rent", "h100", "--for", "30s", "--max-price", "36", "--yes", "--detach").output
          .trimmingCharacters(in: .newlines)
        try #require(try await renter.command("extend", name, "5m").exit == .status(0))
        _ = try await member("extend", name, "5m")
        _ = try await member("extend", name, "5m")
        let booked = try await renter.client.call(API.rental, name)
        #expect(booked.maximumMicros == 9_300_000 && booked.token == "token-1")

        // The name of the last extension cancels only that one, however often it is used.
        let last = try #require(booked.upcoming.last)
        #expect(try await !member("end", last.hex).error.contains("forfeits"), "its first minutes are free")
        #expect(try await renter.command("end", last.hex).error.contains("already over"))

        try await eventually("the owner's extension has the machine", within: .seconds(120)) {
          let rental = try await renter.client.call(API.rental, name)
          return rental.current.id == booked.leases[1] && rental.state == .ready
        }
        #expect(try await member("ssh", name, "echo", "inside").output == "inside\n")
        #expect(try await member("lease", name).output.contains(/lease \w+ ready.*\n(.*\n)*.*left, extended twice/))
        #expect(try await member("lease", name, "load").output.contains("0 %"))
        #expect(try await member("leases").output.split(separator: "\n").count { $0.contains("h100") } == 1)
        #expect(try await renter.document("leases", "all", as: [LeaseDocument].self).count == 4)

        let ended = try await member("end", name, "--yes")
        #expect(try await renter.client.leases().allSatisfy(\.isOver))
        let bill = try await eventually("both sides have the last bill", within: .seconds(120)) {
          let own = try await renter.client.call(API.rental, name)
          let theirs = try await scene.provider.client.call(API.rental, name)
          return own.isCostFinal && own.claimedMicros == 0 && own.costMicros == theirs.costMicros ? own : nil
        }
        #expect(
          (3_000_001...3_300_000).contains(bill.costMicros), "this provider charges for all of a lease that has begun")
        #expect(ended.output.contains("\(CostText.format(micros: bill.costMicros)) USD."), "\(ended)")
        let account = try #require(try await renter.client.call(API.accounts).first)
        #expect(account.agreed.boughtMicros == bill.costMicros)
        // The owner's extension is the owner's purchase.
        #expect(
          try await renter.client.call(API.tokens).map(\.leftMicros) == [20_000_000 - bill.costMicros + 3_000_000])
      }
    }

    @Test("a rental with a budget waits for a machine, and stops itself when it is idle while its node is off")
    func budget() async throws {
      try await RentalScene.with(settings: "credit: {early_end: used, pause_after: 10s}\n") { scene in
        let renter = scene.renter
        let blocker = try await scene.rent("h100:2", "--for", "30m")
        let refused = try await renter.command("rent", "h100", "--at-most", "1", "--wait", "1s", "--yes")
        #expect(refused.error.contains("no machine became free in time: no such machine is free now"), "\(refused)")

        async let waiting = scene.rent("h100", "--at-most", "1", "--stop-idle", "1m", "--wait", "2m")
        try #require(try await renter.command("end", blocker.name).exit == .status(0))
        let lease = try await waiting
        #expect(lease.totalMicros == 1_000_000 && lease.endMs - lease.startMs == 1_800_000)
        let plan = try await renter.command("rent", "h100", "--at-most", "100", "--dry-run").output
        for words in ["is yours until", "free hours end then", "after 30m without", "also while your computer sleeps"] {
          #expect(plan.replacing("\n", with: " ").contains(words), "\(plan)")
        }

        try await checkActivity(of: lease, in: scene)
        try await renter.kill()
        let ended = try await eventually("the provider has ended it", within: .seconds(240)) {
          let rental = try await scene.provider.client.call(API.rental, lease.id)
          return rental.isOver ? rental : nil
        }
        #expect(ended.conditions.map(\.text) == ["It ended because it was idle."] && ended.costMicros < 500_000)
      }
    }

    /// Reads the counters by which both nodes decide, before and after some work.
    private func checkActivity(of lease: LeaseDocument, in scene: RentalScene) async throws {
      let tools = "/run/p2pnode/tools"
      let read = "\(tools)/ld.so --library-path \(tools)/lib \(tools)/p2pnode inside --activity"
      let work = "dd if=/dev/urandom of=/workspace/data bs=1M count=30 2> /dev/null; head -c 9000 /dev/zero"
      let before: ContainerActivity = try WorkerJSON.decode(from: Array(await scene.shell(lease, read).utf8))
      _ = try await scene.shell(lease, work)
      let after: ContainerActivity = try WorkerJSON.decode(from: Array(await scene.shell(lease, read).utf8))
      #expect(after.logins == 1 && after.processorMs > before.processorMs)
      #expect(after.diskBytes - before.diskBytes >= 30_000_000 && after.sshBytes - before.sshBytes >= 9000)
    }
  }
}
