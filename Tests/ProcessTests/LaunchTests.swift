import Foundation
import NodeAPI
import NodeClient
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite(
    "Launching", .timeLimit(.minutes(10)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct LaunchTests {
    @Test(
      "a task outlives a restart of the renter and the loss of its machine, behind one address, and its result comes back"
    )
    func survives() async throws {
      try await RentalScene.with { rental in
        try await rental.withSecondProvider { _ in
          let (renter, project, port) = (rental.renter, try Project(rental.renter), try LoopbackPort.findFree().port)
          func expectServer() async throws {
            let client = "import urllib.request as r; print(r.urlopen('http://127.0.0.1:\(port)/').read())"
            try await eventually("the server answers") { try await TestPython.run(client, on: "").contains("train.py") }
          }
          let line =
            "echo \"$KEY\" $SKYPILOT_NUM_GPUS_PER_NODE; python -m http.server -b 127.0.0.1 \(port) & \(Project.training); wait"
          let launch = [
            NodeBinary.path, "launch", "task.yaml", "--step", "1m", "--patience", "30s", "--serve", "\(port)",
            "--secret", "KEY=it's",
          ]
          #expect(try await project.run(launch).error.contains("nothing was bought"))
          let launched = try await project.run(launch + ["--yes", "--detach", "--", line])
          try #require(launched.error.contains("about 2.00 USD, at most 4.00 USD"), "\(launched)")
          let id = String(launched.output.dropLast())
          func hasEpoch(_ job: Project.Job, _ epoch: Int) -> Bool {
            (try? String(contentsOfFile: job.results + "/outputs/checkpoint.json", encoding: .utf8))?.contains(
              "\"epoch\": \(epoch)") == true
          }
          try await project.job(id, "has a checkpoint") { hasEpoch($0, 4) }
          project.killRunners()
          try await renter.kill()
          try await renter.start(peers: [try await rental.provider.address()])
          try await expectServer()

          for lease in try await rental.provider.client.leases().reversed() where !lease.isOver {
            _ = try await rental.provider.client.call(API.endLease, lease.id, body: LeaseNote(note: nil))
          }
          try await project.job(id, "has trained on elsewhere") { hasEpoch($0, 8) && Set($0.providers).count == 2 }
          try await expectServer()
          let stopped: Project.Job = try await renter.document("job", id, "stop")
          #expect(stopped.state == .stopped)
          let log = try await renter.command("job", id, "logs", "--follow").output
          #expect(log.contains("going on after epoch 4") && log.ranges(of: "it's 1").count == 2, "\(log)")
          try await eventually("its machines are given back") { try await renter.client.leases().allSatisfy(\.isOver) }
        }
      }
    }

    @Test("an agent with one dollar gets its result though its provider fails, and is refused the second time")
    func agent() async throws {
      try await RentalScene.with { rental in
        try await rental.withSecondProvider { _ in
          let project = try Project(rental.renter)
          let token = try await rental.renter.command("token", "create", "--spend", "1/day", "--name", "agent").output
          let result = try await project.run(
            [
              TestPython.path, TestPython.root + "/Tests/ProcessTests/Client/agent.py", NodeBinary.path,
              rental.renter.directory, rental.worker.storage, Project.training,
            ],
            environment: ["P2PNODE_TOKEN": token, "PYTHONPATH": TestPython.root + "/Packaging/python"])
          #expect(result.exit == .status(0), "\(result.error.suffix(1500))")
          #expect(try await Set(rental.renter.client.call(API.orders).map(\.token)) == ["agent"])
        }
      }
    }
  }
}

extension NodeProcessTests {
  @Suite("API tokens", .serialized, .timeLimit(.minutes(10)))
  struct TokenTests {
    private func refusal<Answer>(_ request: () async throws -> Answer) async -> String {
      do { return "done: \(type(of: try await request()))" } catch { return "\(error)" }
    }

    @Test(
      "a token buys what it may and no more, with many requests at once and over a crash, and sees nothing of the owner's"
    )
    func budget() async throws {
      try await TestMarket.with { market in
        let (provider, renter) = (try market.node("provider"), try market.node("renter"))
        try await provider.start()
        try await renter.start(peers: [try await provider.address()], options: ["--http", "127.0.0.1:0"])
        let _: OrderDocument = try await provider.document("offer", "64 h100-sxm-80g at 1.90 for 2h")
        let owners: OrderDocument = try await renter.document("bid", "1 h100-sxm-80g at 2 for 1h")
        try await agreement(of: [provider, renter], trades: 1)
        let token: TokenDocument = try await renter.document(
          "token", "create", "--spend", "3/day", "--class", "h100-sxm-80g", "--expires", "30d")
        var client = NodeClient(dataDirectory: renter.directory)
        client.token = token.secret
        var bid = OrderRequest(side: .bid, gpuClasses: ["any"], gpus: 1, priceMicros: 2_000_000)
        bid.durationMs = 3_600_000
        #expect(await refusal { try await client.place(bid) }.contains("fok or ioc"))
        bid.timeInForce = "fok"
        #expect(await refusal { try await client.place(bid) }.contains(/cannot buy \S+; allowed: h100-sxm-80g/))
        bid.gpuClasses = ["h100-sxm-80g"]
        let lease = try #require(try await renter.client.leases().first)
        #expect(
          await refusal { try await client.call(API.endLease, lease.id, body: LeaseNote(note: nil)) }.contains(
            "no lease starts with"))
        #expect(await refusal { try await client.call(API.order, owners.id) }.contains("was not found; `orders`"))
        #expect(
          await refusal { try await client.call(API.createToken, body: TokenRequest(spendMicros: 9)) }.contains(
            "cannot use this route"))
        let overTCP = """
          import http.client, sys
          address = open("\(renter.file("api.cookie"))").read().split()[0].removeprefix("http://")
          for secret, path in ("\(token.secret ?? "")", "book"), ("\(token.secret ?? "")", "accounts"), ("p2pt_0", "book"):
              connection = http.client.HTTPConnection(address)
              connection.request("GET", "/v1/" + path, headers={"Authorization": "Bearer " + secret})
              print(connection.getresponse().status)
          """
        if TestPython.isInstalled { #expect(try await TestPython.run(overTCP, on: "") == "200\n403\n401\n") }

        await withTaskGroup { [client, bid] group in
          for _ in 1...8 { group.addTask { _ = try? await client.place(bid) } }
        }
        try await agreement(of: [provider, renter], trades: 2)
        try await renter.kill()
        try await renter.start(peers: [try await provider.address()])
        #expect(
          await refusal { try await client.place(bid) }
            == "the token token-1 has 1.10 USD left, but this bid can cost up to 2.00")
        #expect(try await client.leases().count == 1)
        #expect(try await renter.command("orders").output.contains("token-1"))
        #expect(try await renter.command("token", "revoke", "token-1").isSuccess)
        #expect(await refusal { try await client.leases() }.contains("revoked"))
      }
    }
  }
}
