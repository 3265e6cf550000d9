import Foundation
import Market
import NodeAPI
import Testing

extension ContainerTests {
  @Suite("A measured machine", .serialized, .timeLimit(.minutes(10)))
  struct MeasuredMachineTests {
    /// Other tests share the processor, so the machine may well be late.
    @Test("its promise is in plans, its kernels find the renter's samples, and the signed result is evidence")
    func course() async throws {
      try await RentalScene.with(renterSettings: "speed_test: stay", standing: "all at 2", isMeasured: true) { rental in
        let renter = rental.renter
        let promised = try await eventually("the promise is known", within: .seconds(120)) {
          try await renter.client.call(API.medianSpeeds)["h100-sxm-80g"]
        }
        let refusal = try await NodeBinary.run(["rent", "--compute", "9000", "--yes", "--data", renter.directory])
        #expect(refusal.error.contains("the best on offer is \(promised.number(of: .compute)) Gop/s"), "\(refusal)")
        let quote: QuoteDocument = try await renter.document("quote", "1 h100-sxm-80g for 1h")
        #expect(quote.cheapest.pieces.map(\.machine?.medianSpeed) == [promised])

        _ = try await rental.rent("--compute", promised.number(of: .compute))
        let lease = try await rental.lease(at: rental.provider, "ready") { $0.state == .ready }
        let report = try #require(lease.speed)
        #expect(report.verdict != .wrong && report.found[.compute] > 0)

        let file = rental.market.directory.file("evidence.html")
        let evidence: EvidenceFileDocument = try await rental.provider.document("prove", lease.id, "to", file)
        #expect(evidence.summary?.speedTests?.map(\.report) == [report])
        let verdict = try await NodeBinary.run(["verify", file])
        #expect(verdict.isSuccess && verdict.output.contains("signed by renter \(lease.counterparty.prefix(4))"))

        let machine = try #require(FileHandle(forWritingAtPath: rental.provider.directory + "/machine"))
        try machine.seekToEnd()
        try machine.write(contentsOf: Data("use 0 40000 1 0\n".utf8))
        let busy = try await renter.client.call(API.checkLease, lease.id)
        #expect(busy.problem == nil && busy.speedNote?.contains("a program is using the GPUs") == true)
      }
    }
  }
}
