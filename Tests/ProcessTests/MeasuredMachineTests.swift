import Foundation
import Market
import NodeAPI
import NodeCrypto
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite(
    "A measured machine", .serialized, .timeLimit(.minutes(10)), .enabled(if: PoCLDriver.isInstalled, "needs PoCL"))
  struct MeasuredMachineTests {
    /// Other tests share the processor, so the machine may well be late.
    @Test("in exclusive mode and with a slow start, its promise is in plans, and its signed result is evidence")
    func course() async throws {
      let habits = "mode 3\nhabit start 1500"
      try await RentalScene.with(renterSettings: "speed_test: stay", standing: "all at 2", habits: habits) { rental in
        let renter = rental.renter
        let promised = try await promise(in: rental)
        let refusal = try await NodeBinary.run(["rent", "--compute", "9000", "--yes", "--data", renter.directory])
        #expect(refusal.error.contains("the best on offer is \(promised.number(of: .compute)) Gop/s"), "\(refusal)")
        let quote: QuoteDocument = try await renter.document("quote", "1 h100-sxm-80g for 1h")
        #expect(quote.cheapest.pieces.map(\.machine?.medianSpeed) == [promised])

        _ = try await rental.rent("--compute", promised.number(of: .compute))
        let lease = try await rental.lease(at: rental.provider, "ready") { $0.state == .ready }
        let report = try #require(lease.speed)
        #expect(report.verdict != .wrong && report.found[.compute] > 0)

        let file = rental.market.directory.file("evidence.html")
        let evidence: EvidenceFileDocument = try await rental.provider.document("prove", lease.id.hex, "to", file)
        #expect(evidence.summary?.speedTests?.map(\.report) == [report])
        let verdict = try await NodeBinary.run(["verify", file])
        #expect(verdict.isSuccess && verdict.output.contains("signed by renter \(lease.counterparty.short(4))"))

        try PoCLDriver.describe(in: rental.provider.directory, habits + "\nuse 0 40000 1 0")
        let busy = try await renter.client.call(API.checkLease, lease.id)
        #expect(busy.problem == nil && busy.speedNote?.contains("a program is using the GPUs") == true)
      }
    }

    @Test("a trial names a stopped fabric, spares the owner's program and display, and reports a renter's start")
    func trial() async throws {
      try await RentalScene.with(standing: "all at 2", habits: "habit fabric 1") { rental in
        let file = rental.market.directory.file("report.txt")
        func report(mebibytes: Int = 81_559, _ habits: String) async throws -> String {
          try PoCLDriver.describe(in: rental.provider.directory, mebibytes: mebibytes, habits)
          let words = ["worker", "--check", "--report", file, "--socket", rental.worker.socket]
          let variables = [
            "LD_LIBRARY_PATH": rental.provider.directory, "FAKE_NVML": rental.provider.directory + "/machine",
          ]
          _ = try await FinishedCommand.run(NodeBinary.path, words, environment: variables, within: .seconds(400))
          return try String(contentsOfFile: file, encoding: .utf8)
        }
        let desktop = try await report(mebibytes: 1560, "mode 3\nuse 0 100 0 1\nhabit reach 25")
        let parts = [
          "compute mode exclusive", "display on", "the check beside the speed test took", "GB/s VRAM speed (promised",
        ]
        #expect(parts.allSatisfy(desktop.contains) && desktop.contains("passes a renter's start"), "\(desktop)")
        let withoutFabric = try await report("habit fabric 0")
        #expect(withoutFabric.contains("nvidia-fabricmanager"), "\(withoutFabric)")
        let held = try await report("mode 3\nuse 0 300 1 0")
        #expect(held.contains("trial GPUs: skipped") && !held.contains("failed trial"), "\(held)")
      }
    }

    @Test("after two renters' misses it measures again, says what has changed, and keeps the new promise")
    func slowedDown() async throws {
      let settings = "credit: {early_end: used}"
      try await RentalScene.with(
        settings: settings, renterSettings: "speed_test: stay", standing: "all at 2", habits: ""
      ) { rental in
        func verdictOfLease() async throws -> SpeedReport.Verdict? {
          _ = try await eventually("the GPU is on sale", within: .seconds(120)) {
            try await NodeBinary.run(["rent", "--dry-run", "--data", rental.renter.directory]).isSuccess ? true : nil
          }
          _ = try await rental.rent()
          let lease = try await rental.lease(at: rental.provider, "ready") { $0.state == .ready }
          let ending = try await rental.renter.command("end", lease.id.hex)
          try #require(ending.exit == .status(0), "\(ending.error)")
          _ = try await rental.lease(at: rental.provider, "ended") { $0.id == lease.id && $0.state == .ended }
          return lease.speed?.verdict
        }
        /// A renter whose computer is busy cannot time the machine, and that counts neither way.
        func conclusiveVerdict() async throws -> SpeedReport.Verdict? {
          let verdict = try await verdictOfLease()
          return verdict == .inconclusive ? try await conclusiveVerdict() : verdict
        }
        let first = try await promise(in: rental)
        try PoCLDriver.describe(in: rental.provider.directory, "habit reach \(first[.memory] * 6 / 10)")
        for _ in 0..<2 {
          let verdict = try await conclusiveVerdict()
          try #require(verdict == .missed)
        }
        _ = try await eventually("the owner is told", within: .seconds(240)) {
          rental.provider.log.contains("measured itself again. h100-sxm-80g now promises") ? true : nil
        }
        _ = try await promise(in: rental, otherThan: first)
        #expect(try await conclusiveVerdict() == .passed)
      }
    }

    private func promise(in rental: RentalScene, otherThan former: MachineSpeed? = nil) async throws -> MachineSpeed {
      try await eventually("the promise is known", within: .seconds(180)) {
        try await rental.renter.client.call(API.medianSpeeds)["h100-sxm-80g"].flatMap { $0 == former ? nil : $0 }
      }
    }
  }
}
