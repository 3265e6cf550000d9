import Foundation
import NodeAPI
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Delivery", .serialized, .timeLimit(.minutes(10)))
  struct DeliveryTests {
    @Test("what was bought is a machine with the GPUs, also after all processes were killed, until the renter ends it")
    func delivery() async throws {
      try await RentalScene.with { rental in
        let (provider, renter) = (rental.provider, rental.renter)
        let quote: QuoteDocument = try await renter.document("quote", "1 h100-sxm-80g for 1h")
        #expect(quote.cheapest.pieces.map(\.delivery) == [.worker])
        let lease = try await rental.buy()
        let device = try #require(lease.devices.first)
        #expect(lease.role == .renter && lease.devices.count == 1 && lease.checkMs != nil)
        #expect(
          try await rental.shell(lease, "nvidia-smi -L | tee file") == "GPU 0: \(device.name) (UUID: \(device.id))\n")
        let oversold = try await provider.command("offer", "1 h100-sxm-80g at 2 for 1h")
        #expect(oversold.error.contains("the worker has only 2"))
        for node in [provider, renter] {
          #expect(try await node.client.call(API.leaseLoad, lease.id).map(\.id) == [device.id])
        }

        await rental.worker.kill()
        try await provider.kill()
        try await renter.kill()
        try await rental.start()
        #expect(try await rental.shell(lease, "ls") == "file\n")

        #expect(try await renter.command("end", lease.name).isSuccess)
        for node in [provider, renter] {
          try await rental.lease(at: node, "ended by both") { $0.state == .ended && $0.isAgreed == true }
        }
        #expect(
          try await rental.shell(lease, "! nvidia-smi 2> /dev/null && ls") == "file\n", "its files can still be fetched"
        )
      }
    }

    @Test("a provider behind NAT delivers, the log outlives containers and lease, and a drained machine says why")
    func drained() async throws {
      try await RentalScene.with(isProviderHidden: true) { rental in
        let (renter, lease) = (rental.renter, try await rental.buy())
        for word in ["first", "second"] {
          #expect(try await renter.command("lease", lease.name, "command", "echo \(word)").isSuccess)
          try await eventually("the log has it") { try await renter.client.text(API.leaseLog, lease.id).contains(word) }
        }
        #expect(
          try await NodeBinary.run(["worker", "--storage", rental.worker.storage, "--drain", "new fans"]).isSuccess)
        let ended = try await rental.lease(at: renter, "ended") { $0.isAgreed == true }
        #expect(ended.reason == "the provider could not deliver: the machine is drained: new fans")
        try await eventually("the offer is gone") { try await renter.client.call(API.status).orders == 0 }
        let log = try await renter.client.text(API.leaseLog, lease.id)
        #expect(log.split(separator: "\n").filter { !$0.hasPrefix("[") } == ["first", "second"])
      }
    }

    @Test("the check can be repeated, and another card than was bought is reported to the provider")
    func check() async throws {
      try await RentalScene.with { rental in
        let lease = try await rental.buy()
        _ = try await rental.shell(lease, "true")
        #expect(try await rental.renter.command("lease", lease.name, "check").output.contains("The check passed"))
        var card = try #require(lease.devices.first)
        card.name = "NVIDIA A100-SXM4-80GB"
        let file = "\(rental.worker.storage)/leases/\(lease.id)/files/gpu-\(card.id).json"
        try NodeJSON.encode(card).write(to: URL(fileURLWithPath: file))
        #expect(try await !rental.renter.command("lease", lease.name, "check").isSuccess)
        let told = try await rental.lease(at: rental.provider, "reported") { $0.problem != nil }
        #expect(told.problem == "a check failed: NVIDIA A100-SXM4-80GB with 81559 MiB; bought: h100-sxm-80g")
      }
    }

    @Test("a lease keeps the profile of its trade, and less memory than that is a failure that both parties sign")
    func profile() async throws {
      try await RentalScene.with(settings: "profile: {download_mbps: 900}") { rental in
        let (provider, renter) = (rental.provider, rental.renter)
        _ = try await rental.buy()
        let lease = try await rental.lease(at: renter, "shown with its profile") { $0.machine != nil }
        #expect(lease.machine?.measured == [.cores, .memory, .disk] && lease.machine?.downloadMbps == 900)
        #expect(lease.machine?.largestMachineGpus == 2 && lease.terms?.creditMicros == 20_000_000)
        #expect(try await renter.command("lease", lease.name).output.contains("1 GB disk (measured)"))

        // With twice the GPUs, a new container gets half the memory.
        try NodeJSON.encode(WorkerProcess.standIns(4)).write(
          to: URL(fileURLWithPath: provider.file("stand-ins.json")), options: .atomic)
        try await eventually("the machine has more GPUs") {
          try await provider.command("offer", "2 h100-sxm-80g at 9 for 1h").isSuccess
        }
        #expect(try await renter.command("lease", lease.name, "command", "touch restarted").isSuccess)
        _ = try await rental.shell(lease, "ls restarted")
        #expect(try await renter.command("lease", lease.name, "check").output.contains("memory: promised"))
        #expect(try await renter.command("end", lease.name).isSuccess)
        let ended = try await rental.lease(at: renter, "ended by both") { $0.isAgreed == true }
        #expect(
          ended.reason?.hasPrefix("the machine does not match what was sold: ") == true
            && ended.machine == lease.machine)
      }
    }

    @Test("in an extension the same container goes on, under the same name")
    func extending() async throws {
      try await RentalScene.with { rental in
        let lease = try await rental.buy(for: "1m")
        _ = try await rental.shell(lease, "touch /dev/shm/memory")
        let extended = try await rental.renter.command("extend", lease.name, "by", "1h")
        try #require(extended.isSuccess, "\(extended)")
        #expect(extended.output.hasPrefix("Lease \(lease.name) now runs until"), "\(extended)")
        let next = try await rental.lease(at: rental.renter, "the next one") {
          $0.id != lease.id && $0.state == .ready
        }
        #expect(next.devices == lease.devices)
        #expect(try await rental.shell(lease, "ls /dev/shm") == "memory\n")
      }
    }
  }
}

extension NodeProcessTests {
  @Suite("Before buying")
  struct OutlookTests {
    @Test("a buyer learns that a provider delivers by hand, or has no relay, and pings it once it has one")
    func outlooks() async throws {
      try await TestMarket.with { market in
        let (open, hidden, buyer) = (try market.node("open"), try market.node("hidden"), try market.node("buyer"))
        try open.configure("relay: {enabled: false}\n")
        try await open.start()
        for node in [hidden, buyer] { try await node.start(peers: [try await open.address()], options: nobodyAnswers) }
        let _: OrderDocument = try await open.document("offer", "1 h100-sxm-80g at 2 for 2h")
        let _: OrderDocument = try await hidden.document("offer", "2 h100-sxm-80g at 2.1 for 2h")
        try await eventually("the buyer has both") { try await buyer.client.call(API.status).orders == 2 }
        for (gpus, words) in [(1, "sets up access manually"), (2, "has no relay")] {
          #expect(try await buyer.command("quote", "\(gpus) h100-sxm-80g for 1h").output.contains(words))
          var bid = OrderRequest(side: .bid, gpuClasses: ["h100-sxm-80g"], gpus: Int64(gpus), priceMicros: 2_100_000)
          bid.durationMs = 3_600_000
          #expect(try await buyer.client.call(API.checkOrder, body: bid).warnings.joined().contains(words))
        }
        let silent = try await buyer.command("ping", hidden.id())
        #expect(silent.exit == .status(1) && silent.output.contains("it has no known relay"), "\(silent)")

        try open.configure("")
        open.send(SIGHUP)
        try await eventually("the provider publishes its relay") {
          try await buyer.command("quote", "2 h100-sxm-80g for 1h").output.contains("sets up access manually")
        }
        let pings: [PingDocument] = try await buyer.document("ping", hidden.id())
        #expect(try pings.map(\.path) == [.relayed] && pings.map(\.relay) == [open.id()])
      }
    }
  }
}
