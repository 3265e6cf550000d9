import Foundation
import NodeAPI
import NodeCrypto
import NodeFiles
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Renting with one command", .timeLimit(.minutes(10)))
  struct RentTests {
    @Test("rent starts the node, shows the price, buys only when it is told to, and opens a shell")
    func rent() async throws {
      try await RentalScene.with { rental in
        let renter = rental.renter
        func rent(_ words: String, passphrase: [String: String] = TestNode.environment) async throws -> FinishedCommand
        {
          // Without its runtime directory, the node does not become a service of the user's systemd.
          let line = "unset XDG_RUNTIME_DIR; echo 'nvidia-smi -L; echo $WORD' | \"$0\" rent --data \"$1\" \(words)"
          return try await FinishedCommand.run(
            "/bin/sh", ["-c", line, NodeBinary.path, renter.directory], environment: passphrase, within: .seconds(180))
        }
        try await renter.kill()
        try renter.configure("peers: [\"\(try await rental.provider.address())\"]\nlisten: 127.0.0.1:0\n")
        let refused = try await rent("", passphrase: ["P2PNODE_PASSPHRASE": "another"])
        #expect(refused.exit == .status(1) && refused.error.contains("passphrase"), "\(refused)")

        let asked = try await rent("H100:2 --for 90m")
        let rented = try await rent("h100 --for 30m --env WORD=hello --yes", passphrase: [:])
        let tooExpensive = try await rent("h100 --max-price 1.99 --yes")
        let leases = try await renter.client.leases()
        #expect(leases.map(\.setup?.unattended) == [true])
        #expect(try await renter.command("stop").exit == .status(0))

        #expect(
          asked.error.contains("runs in the background") && asked.error.contains("nothing was rented"), "\(asked)")
        #expect(asked.error.contains(/2 x h100-sxm-80g .* 4\.00 +6\.00/), "\(asked)")
        #expect(rented.output.hasPrefix("GPU 0: ") && rented.output.hasSuffix("\nhello\n"), "\(rented)")
        #expect(tooExpensive.error.contains("costs 2.00 USD an hour") && leases.map(\.totalMicros) == [1_000_000])
      }
    }

    @Test("an image that cannot run is reported and costs nothing, and a steep rise in price is not paid unasked")
    func surprises() async throws {
      try await RentalScene.with(settings: "credit: {early_end: used}\n") { rental in
        let renter = rental.renter
        let failed = try await renter.command("rent", "h100", "--image", "localhost/none", "--yes")
        #expect(failed.exit == .status(1) && failed.error.contains("localhost/none does not run here"), "\(failed)")
        let lost = try await rental.lease(at: renter, "over") { $0.isOver }
        #expect(lost.reading?.agreedMicros ?? 0 == 0 && lost.state == .failed)

        let lease = try await rental.rent("h100", "--for", "10m")
        for offer in try await rental.provider.client.call(API.orders) where offer.state == .open {
          _ = try await rental.provider.client.call(API.cancelOrder, offer.id)
        }
        let _: OrderDocument = try await rental.provider.document("offer", "1 h100-sxm-80g at 9 for 2h")
        try await agreement(of: [rental.provider, renter])
        try await rental.lease(at: renter, "ready") { $0.state == .ready }
        let refused = try await renter.command("extend", lease.name, "10m")
        #expect(refused.error.contains("has risen from 2.00 USD to 9.00"), "\(refused)")
        #expect(try await renter.command("extend", lease.name, "10m", "at", "9").exit == .status(0))

        try await eventually("the lease is extended") {
          try await renter.client.call(API.lease, lease.id).extendedBy != nil
        }
        #expect(try await renter.command("end", lease.name).exit == .status(0))
        #expect(try await renter.client.leases().map(\.isOver) == [true, true, true])
        try await eventually("both sides have signed the ends") {
          try await renter.client.leases().filter { $0.id != lost.id }.allSatisfy { $0.isAgreed == true }
        }
        let account = try await renter.account("nothing is booked") { $0.bookedMicros ?? 0 == 0 }
        #expect(-account.agreed.netMicros < lease.totalMicros, "the extension costs nothing")
      }
    }

    @Test(
      "a program in the shell outlasts both nodes, and its workspace is resumed at another provider",
      .enabled(if: TerminalSession.obstacle == nil, "needs tmux"))
    func workspace() async throws {
      try await RentalScene.with(settings: "credit: {early_end: used}\n") { rental in
        let renter = rental.renter
        let first = try await rental.rent("h100", "--workspace", "thesis")
        _ = try await rental.shell(first, "cd /workspace && python3 -m venv --without-pip env")
        let ssh = [NodeBinary.path, "ssh", "--data", renter.directory, first.name]
        let terminal = try await TerminalSession(["sh", "-c", "\"$@\"; exec cat", "sh"] + ssh)
        try await terminal.see("the greeting") { $0.joined().contains("runs until") }
        try await terminal.type(
          "env/bin/python -c 'print(6 * 7); open(\"result\", \"w\").write(input()); print(7 * 8)'")
        try await terminal.press("Enter")
        try await terminal.see("that the program waits") { $0.contains("42") }

        try await renter.kill()
        try await terminal.see("that the connection is lost") { $0.joined().contains("connection was lost") }
        try await rental.provider.kill()
        try await rental.provider.start(options: ["--worker", rental.worker.socket])
        try await renter.start(peers: [try await rental.provider.address()])
        _ = try await rental.shell(first, "test -x /tmp/.p2pnode-shells/*")
        try await terminal.type("trained")
        try await terminal.press("Enter")
        try await terminal.see("that the program has finished") { $0.contains("56") }
        try await terminal.type("exit")
        try await terminal.press("Enter")
        try await terminal.see("the reminder") { $0.joined().contains("you still pay for it") }

        let stopped = try await renter.command("workspace", "thesis", "stop")
        #expect(stopped.exit == .status(0) && stopped.output.contains("stopped"), "\(stopped)")
        try await rental.withSecondProvider { _ in
          for offer in try await rental.provider.client.call(API.orders) where offer.state == .open {
            _ = try await rental.provider.client.call(API.cancelOrder, offer.id)
          }
          try await eventually("the first provider's offer is gone") {
            try await !renter.command("rent", "--dry-run").output.contains(first.counterparty.short(8))
          }
          let planned = try await renter.command("rent", "--dry-run", "--json")
          #expect(throws: Never.self) { try JSONSerialization.jsonObject(with: Data(planned.output.utf8)) }
          let second = try await rental.rent("--workspace", "thesis")
          #expect(second.counterparty != first.counterparty)
          let look = "cd /workspace && cat result && env/bin/python -c 'import sys; print(sys.prefix)'"
          #expect(try await rental.shell(second, look) == "trained/workspace/env\n")
        }
      }
    }

    private func backedUpEntries(of node: TestNode, flags: [String]) async throws -> [String] {
      let archive = node.directory + ".backup" + flags.joined()
      let folder = archive + ".files"
      try #require(await NodeBinary.run(["backup", archive, "--data", node.directory] + flags).isSuccess)
      try #require(await NodeBinary.run(["unpack", archive, folder], environment: TestNode.environment).isSuccess)
      return ["files/result", "history"].filter { access("\(folder)/workspaces/thesis/\($0)", F_OK) == 0 }
    }

    @Test("a start command waits for the files, no upload breaks logins, and the workspace is backed up and deleted")
    func workspaceSafety() async throws {
      try await RentalScene.with(settings: "credit: {early_end: used}\n") { rental in
        let renter = rental.renter
        let folder = WorkspaceFolder("thesis", in: DataDirectory(path: renter.directory))
        var request = PurchaseRequest(
          machines: [MachineRequest(gpuClasses: ["h100-sxm-80g"], gpus: 1)], durationMs: 600_000)
        request.workspace = "thesis"
        request.command = "echo $(($(cat /workspace/epoch) + 1)) > /tmp/next"
        let plan = try #require(try await renter.client.call(API.planPurchase, body: request).plans.first)
        #expect(plan.warnings.contains { $0.contains("thesis is new") })
        try FileManager.default.createDirectory(atPath: folder.mirror.files, withIntermediateDirectories: true)
        try "1000".write(toFile: folder.mirror.files + "/epoch", atomically: true, encoding: .utf8)

        // Holding the keeper's lock lets the container start before any restore.
        var bought: LeaseDocument?
        try await folder.keeper.runIfAlone {
          let order = PurchaseOrder(request: request, terms: plan.terms)
          var withdrawn = order
          withdrawn.isWithdrawn = true
          #expect(try await renter.client.buy(withdrawn, key: "first").state == .failed)
          #expect(try await renter.client.buy(order, key: "first").state == .bought)
          #expect(try await renter.client.buy(withdrawn, key: "first").state == .bought)
          bought = try await rental.lease(at: renter, "ready") { $0.state == .ready }
        }
        let lease = try #require(bought)
        #expect(lease.setup?.command == request.command)
        let next = try await rental.shell(lease, "until [ -s /tmp/next ]; do sleep 0.1; done; cat /tmp/next")
        #expect(next == "1001\n")

        _ = try await rental.shell(lease, "cd /workspace; find . -mindepth 1 -delete; chmod 777 .; echo new > result")
        _ = try await rental.shell(lease, "mkdir ~/.ssh; echo key > ~/.ssh/deploy")
        #expect(try await renter.command("workspace", "thesis", "delete", "--yes").error.contains("is on a machine"))

        // A folder in the way makes the keeper's writes fail, as a full disk does.
        let obstacle = folder.file("status.json.new")
        try FileManager.default.createDirectory(atPath: obstacle, withIntermediateDirectories: true)
        #expect(try await renter.command("workspace", "thesis", "save").error.contains("cannot be written"))
        #expect(folder.document.state == .unknown && folder.trouble != nil)
        try FileManager.default.removeItem(atPath: obstacle)
        try await eventually("the keeper can write again") { folder.document.state == .running }

        #expect(try await renter.command("workspace", "thesis", "stop").exit == .status(0))
        #expect(
          try FileManager.default.subpathsOfDirectory(atPath: folder.mirror.files).sorted() == [
            ".ssh", ".ssh/deploy", "result",
          ])

        #expect(try await backedUpEntries(of: renter, flags: []) == ["files/result"])
        #expect(try await backedUpEntries(of: renter, flags: ["--workspaces"]) == ["files/result", "history"])
        #expect(try await backedUpEntries(of: renter, flags: ["--no-workspaces"]) == [])
        #expect(try await renter.command("workspace", "thesis", "delete", "--yes").isSuccess)
        #expect(try await renter.client.call(API.workspaces).isEmpty)
      }
    }

    @Test("resuming first saves what a lease had when it ended without the renter's node")
    func resumeAfterAbsence() async throws {
      try await RentalScene.with { rental in
        let first = try await rental.rent("h100", "--for", "10m", "--workspace", "thesis")
        _ = try await rental.shell(first, "echo unsaved > /workspace/result")
        try await rental.renter.kill()
        let folder = WorkspaceFolder("thesis", in: DataDirectory(path: rental.renter.directory))
        try await eventually("the keeper has ended") { !folder.keeper.isRunning }
        _ = try await rental.provider.client.call(API.endLease, first.id, body: LeaseNote(note: nil))

        // Holding the keeper's lock lets the new rental arrive before any keeper runs.
        try await folder.keeper.runIfAlone {
          try await rental.renter.start(peers: [try await rental.provider.address()])
          try await rental.lease(at: rental.renter, "over") { $0.isOver }
          let request = try #require(folder.document.request)
          let plan = try await eventually("there is a plan") {
            try await rental.renter.client.call(API.planPurchase, body: request).plans.first
          }
          #expect(
            try await rental.renter.client.buy(PurchaseOrder(request: request, terms: plan.terms)).state == .bought)
          try await eventually("the workspace has a new lease") { folder.document.lease != first.id }
        }
        let second = try await rental.lease(at: rental.renter, "ready") { $0.state == .ready }
        #expect(try await rental.shell(second, "cat /workspace/result") == "unsaved\n")
      }
    }

    @Test("a renter that has only its key finds its machine unchanged, and attaches it to a workspace")
    func restoreFromKey() async throws {
      try await RentalScene.with { rental in
        let renter = rental.renter
        let lease = try await rental.rent("h100", "--for", "10m", "--env", "EPOCHS=30")
        _ = try await rental.shell(lease, "echo work > /workspace/result; touch /installed")
        try await renter.kill()
        let key = rental.market.directory.file("saved.key")
        try FileManager.default.moveItem(atPath: renter.file("identity.key"), toPath: key)
        try FileManager.default.removeItem(atPath: renter.directory)
        #expect(try await renter.restore(key).error.contains("add --market"))
        #expect(try await renter.restore(key, "--market", rental.market.networkFile).isSuccess)

        try renter.configure("backup_folder: \(rental.market.directory.file(""))\n")
        try await renter.start(peers: [try await rental.provider.address()])
        #expect(try await rental.shell(lease, "ls /installed; echo $EPOCHS") == "/installed\n30\n")
        #expect(try await renter.client.call(API.status).restore?.toDo.first?.contains("attach") == true)
        #expect(try await renter.client.call(API.planEnding, lease.id).text.contains("not saved"))

        #expect(try await renter.command("workspace", "thesis", "attach", lease.name).exit == .status(0))
        #expect(try String(contentsOfFile: renter.file("workspaces/thesis/files/result"), encoding: .utf8) == "work\n")
        try await eventually("nothing is open, and there is a daily backup") {
          let status = try await renter.client.call(API.status)
          return status.restore == nil && status.backup?.timeMs != nil
        }
      }
    }

    @Test("a bid without a time gets the soonest hours, and one with a window the cheapest")
    func soonest() async throws {
      try await TestMarket.with { market in
        let (provider, renter) = (try market.node("provider"), try market.node("renter"))
        try await provider.start()
        try await renter.start(peers: [try await provider.address()])
        let now: OrderDocument = try await provider.document("offer", "8 h100-sxm-80g at 2.10 for 12h")
        let later: OrderDocument = try await provider.document("offer", "8 h100-sxm-80g at 2.0999 from +20h for 3h")
        try await agreement(of: [provider, renter])
        for (count, words) in ["1 h100-sxm-80g at 2.40 for 1h", "1 h100-sxm-80g at 2.40 for 1h within 24h"].enumerated()
        {
          let _: OrderDocument = try await renter.document("bid", words)
          try await agreement(of: [provider, renter], trades: count + 1)
        }
        #expect(
          try await renter.client.trades(.mine).sorted { $0.startMs < $1.startMs }.map(\.offer) == [now.id, later.id])
      }
    }
  }
}
