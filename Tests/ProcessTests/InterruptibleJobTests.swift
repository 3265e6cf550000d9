import Foundation
import NodeAPI
import NodeClient
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Interruptible hours", .timeLimit(.minutes(10)))
  struct InterruptibleJobTests {
    /// It writes its checkpoint only when it gets its signal, and finishes on its third machine.
    private static let task = """
      mkdir -p outputs; touch outputs/signals; count=$(wc -l < outputs/signals)
      [ "$count" -lt 2 ] || exit 0
      trap 'echo TERM >> outputs/signals; exit 143' TERM
      echo "waiting for signal $count"
      sleep 9999 & wait
      """

    @Test("a job makes way for a firm sale and then for a power event, keeps its checkpoints, and nobody is blamed")
    func job() async throws {
      try await RentalScene.with(standing: "all at 2 interruptible 1 notice 10s") { rental in
        let provider = rental.provider
        let renter = rental.renter
        try await eventually("both tiers are on sale") {
          try await renter.client.call(API.status).orders >= 2
        }
        let project = try Project(renter)
        let launched = try await project.detach("task.yaml", "--interruptible", "--step", "5m", "--", Self.task)
        #expect(launched.plan.contains("10s of notice") && launched.plan.contains("save 50%"))
        func waitForStart(_ count: Int) async throws {
          try await eventually("the task waits for signal \(count)", within: .seconds(180)) {
            try await renter.command("job", launched.id, "logs").output.contains("waiting for signal \(count)")
          }
        }

        try await waitForStart(0)
        let firm = try await rental.rent("H100:2", "--for", "40s")
        #expect(firm.interruptionNoticeMs == nil)
        try await rental.lease(at: renter, "ready") { $0.id == firm.id && $0.state == .ready }

        try await waitForStart(1)
        let event: ShedReportDocument = try await provider.document("shed", "now")
        #expect(event.gpus.map(\.interrupted) == [true])
        try await eventually("the GPUs are free") { try await provider.client.leases().allSatisfy(\.isOver) }
        #expect(try await provider.command("shed", "off").isSuccess)

        let job = try await project.job(launched.id, "has succeeded") { $0.state == .succeeded }
        #expect(job.status == 0)
        #expect(try String(contentsOfFile: job.results + "/outputs/signals", encoding: .utf8) == "TERM\nTERM\n")
        let leases = try await renter.client.leases()
        let interrupted = leases.filter { $0.readyMs != nil && $0.interruptionMs != nil }
        let failures = leases.compactMap(\.ending).filter { $0.fault == .provider && $0.reason != .interrupted }
        #expect(interrupted.count == 2)
        #expect(failures.isEmpty)
      }
    }
  }
}
