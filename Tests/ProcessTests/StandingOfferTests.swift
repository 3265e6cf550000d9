import Foundation
import Market
import NodeAPI
import NodeClient
import NodeCrypto
import NodeProcesses
import Testing

extension TestNode {
  /// Waits until the open offers have these prices, in cents.
  @discardableResult
  fileprivate func offers(_ cents: Int64...) async throws -> [OrderDocument] {
    try await eventually("\(name) offers at \(cents)") {
      let open = try await client.call(API.orders).filter { $0.state == .open }
      return open.map { $0.priceMicros / 10_000 }.sorted() == cents ? open : nil
    }
  }

  fileprivate func uses(_ wanted: String...) async throws {
    try await eventually("the GPUs do \(wanted)") {
      try await client.call(API.standing).classes.first?.devices.map(\.use.rawValue) == wanted
    }
  }
}

@Suite("A machine that sells itself", .serialized)
struct StandingOfferTests {
  @Test("standing offers come from the file and the console, outlive a crash, and follow the owner's commands")
  func policy() async throws {
    try await TestMarket.with { market in
      let node = try market.node("owner")
      try node.configure(
        "# mine\nstanding:\n  - gpus: 4 h100-sxm-80g\n    price: 2.10\n\n# dear\npower:\n  command: echo 2\n")
      func file() throws -> String { try String(contentsOfFile: node.file("config.yaml"), encoding: .utf8) }
      try await node.start()
      let (id, before) = (try await node.offers(210)[0].id, try file())
      let dry: StandingDocument = try await node.document(
        "standing", "--dry-run", "4 h100-sxm-80g at cost + 50% least 3")
      #expect(dry.dryRun?.offers.map(\.priceMicros) == [3_000_000])
      #expect(try await !node.command("standing", "power", "dear").isSuccess)
      #expect(try file() == before)
      try await node.kill()
      try await node.start()
      #expect(try await node.command("standing", "4 h100-sxm-80g at cost + 100%").isSuccess)
      #expect(try await node.offers(280)[0].id == id)
      #expect(try file().contains("# mine\nstanding:\n- gpus: 4 h100-sxm-80g\n  price: cost + 100%\n\n# dear\n"))
      #expect(try await node.command("standing", "why").output.contains("cost + 100%: 700 W rated at 2.00 per kWh"))

      try node.configure("{standing: [4 h100-sxm-80g at 1], idle: {earns_command: echo 1.5}}")
      node.send(SIGHUP)
      try await node.offers(150)
      #expect(try await !node.command("offer", "1 h100-sxm-80g at 1.40 for 1h").isSuccess)
      #expect(try await node.command("offer", "1 h100-sxm-80g at 5 for 3h").isSuccess)
      let event: ShedReportDocument = try await node.document("shed", "for", "1h")
      #expect((17_900...18_100).contains(event.withdrawnGpuSeconds))
      try await node.kill()
      try await node.start()
      #expect(try await !node.command("offer", "1 h100-sxm-80g at 5 for 3h").isSuccess)
      #expect(try await node.offers(150, 500).allSatisfy { $0.startMs >= event.untilMs ?? .never })
      #expect(try await node.command("standing", "remove", "1").isSuccess)
      try await node.offers(500)
      #expect(try file().contains("echo 1.5"))
    }
  }

  @Test("the floor of idle work outlives a start at which its command fails, and prices follow a file of power prices")
  func figures() async throws {
    try await TestMarket.with { market in
      let node = try market.node("owner")
      func write(_ text: String, to name: String) throws {
        try text.write(toFile: node.file(name), atomically: true, encoding: .utf8)
      }
      func power(costs price: Int) throws {
        let hour = (Date().timeIntervalSince1970 / 3600).rounded(.down)
        let rows = (-2..<200).map {
          "\(Date(timeIntervalSince1970: (hour + Double($0)) * 3600).ISO8601Format()),\(price)\n"
        }
        try write("start,price per kWh\n" + rows.joined(), to: "power.csv")
      }
      try write("1.5", to: "earns")
      try power(costs: 1)
      try node.configure(
        "{standing: [4 h100-sxm-80g at cost + 100%], idle: {earns_command: cat earns}, power: {file: power.csv}}")
      try await node.start()
      try await node.offers(150)
      try await node.kill()
      unlink(node.file("earns"))
      try await node.start()
      #expect(try await node.command("offer", "1 h100-sxm-80g at 1.40 for 1h").error.contains("1.50"))
      try power(costs: 2)
      try await node.offers(280)

      // New settings apply to an unchanged file: in a dry run at once, and to the offers after a reload.
      func configure(_ power: String) throws {
        try node.configure("{standing: [4 h100-sxm-80g at cost + 100%], power: {file: power.csv, \(power)}}")
      }
      try configure("column: missing")
      let refused: StandingDocument = try await node.document("standing", "--dry-run")
      #expect(refused.dryRun?.priceFile == nil)
      #expect(refused.dryRun?.offers == [])
      #expect(refused.troubles.contains { $0.contains(#"use "start" or "price per kWh""#) })
      try configure("column: 2, unit: ct/kWh")
      let cents: StandingDocument = try await node.document("standing", "--dry-run")
      #expect(cents.dryRun?.priceFile?.unit == .init("cents per kWh", source: .setting))
      #expect(cents.dryRun?.priceFile?.firstPrices.first?.priceMicros == 20_000)
      #expect(try await node.command("standing", "--dry-run").output.contains("202 prices in steps of 1h"))
      #expect(try await node.command("standing", "reload").isSuccess)
      let reloaded: StandingDocument = try await node.document("standing")
      #expect(reloaded.classes.first?.hours.first?.costMicros == 14_000)
    }
  }
}

extension ContainerTests {
  @Suite("Idle work")
  struct IdleWorkTests {
    @Test(
      "idle work leaves before a lease; a power event ends it and empties the book, while the lease goes on",
      arguments: [false, true])
    func idle(isImage: Bool) async throws {
      // It ignores the request to end, and leaves its process group.
      let mark = "\(UInt32.random(in: 1_000_000...(.max)))"
      let work = ["--idle", "sh -c \"trap '' TERM; setsid sleep \(mark) & wait\""]
      func running() -> Int {
        ((try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []).count {
          (try? FileHandle(forReadingAtPath: "/proc/\($0)/cmdline")?.readToEnd()) == Data("sleep\0\(mark)\0".utf8)
        }
      }
      let image = isImage ? ["--idle-image", try await WorkerProcess.makeImage()] : []
      try await RentalScene.with(settings: "standing: [{price: 2}]\nidle: {earns: 0.5}\n", idle: work + image) {
        rental in
        let provider = rental.provider
        try await eventually("both GPUs work") { running() == 2 }
        let lease = try await rental.buy()
        #expect(running() == 1)
        try await provider.uses("lease", "idle")
        try Data().write(to: URL(fileURLWithPath: provider.file("shed")))
        try await provider.offers()
        try await provider.uses("lease", "off")
        #expect(running() == 0)
        #expect(try await rental.shell(lease, "echo on") == "on\n")
        unlink(provider.file("shed"))
        try await eventually("the work is back") { running() == 1 }
        try await eventually("the free GPU is on sale") {
          try await provider.client.call(API.standing).classes[0].hours.contains { ($0.sold, $0.onSale) == (1, 1) }
        }
        var report = try await provider.client.call(API.shedReports)[0]
        #expect(report.gpus.map(\.wattsBefore) == [700] && report.watts > 0 && report.endMs != nil)
        #expect(try await provider.command("verify", provider.file("shed-reports")).isSuccess)
        report.watts += 1
        #expect(try await !provider.command("verify", "-", input: NodeJSON.text(report)).isSuccess)
        if isImage {
          #expect(try await provider.command("standing", "power", "0.80").isSuccess)
        } else {
          await rental.worker.kill()
        }
        try await eventually("work that does not pay, or has no worker, ends") { running() == 0 }
      }
    }
  }
}

extension ContainerTests {
  @Suite("Taking one GPU back")
  struct SingleGPUTests {
    @Test("only the lease on that GPU is interrupted, and the choice outlives a shorter event and a crash")
    func takeBack() async throws {
      try await RentalScene.with(standing: "all at 2 interruptible 1") { rental in
        let provider = rental.provider
        #expect(try await provider.command("shed", "gpu", "7").error.contains("allowed: 0, 1"))
        #expect(try await provider.command("shed", "gpu", "0").output.contains("You can use GPU 0 now."))
        #expect(try await provider.command("shed", "gpu", "1", "for", "2s").isSuccess)
        try await provider.kill()
        try await provider.start(
          peers: [try await rental.renter.address()], options: ["--worker", rental.worker.socket])
        try await eventually("status shows it") {
          try await provider.command("status").output.contains("GPU 0 taken back")
        }

        func rent() async throws -> LeaseDocument {
          let id = try await eventually("a GPU is rented") {
            try await rental.rent("H100", "--interruptible").id as TradeID?
          }
          return try await rental.lease(at: provider, "ready") { $0.id == id && $0.state == .ready }
        }
        let staying = try await rent()
        #expect(staying.devices.map(\.id) == ["stand-in-2"])
        #expect(try await provider.command("shed", "off").isSuccess)
        let leaving = try await rent()
        let report: ShedReportDocument = try await provider.document("shed", "gpu", "0")
        #expect(try #require(report.outlook?.freeMs) < leaving.endMs)
        try await rental.lease(at: provider, "interrupted") { $0.id == leaving.id && $0.interruptionMs != nil }
        #expect(try await provider.client.call(API.lease, staying.id).interruptionMs == nil)
      }
    }

    @Test("the other GPU keeps selling while a firm lease still has the owner's")
    func takeBackRented() async throws {
      try await RentalScene.with(standing: "all at 2") { rental in
        func rentGPU() async throws -> String {
          let id = try await eventually("a GPU is rented") { try await rental.rent("H100").id as TradeID? }
          return try await rental.lease(at: rental.provider, "ready") { $0.id == id && $0.state == .ready }.devices[0]
            .id
        }
        let owners = try await rentGPU()
        #expect(try await rental.provider.command("shed", "gpu", owners).isSuccess)
        #expect(try await rentGPU() != owners)
        try await eventually("nothing else is on sale now") {
          try await rental.provider.client.call(API.standing).classes[0].hours[0].onSale == 0
        }
      }
    }
  }
}
