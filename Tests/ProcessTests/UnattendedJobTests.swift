import Foundation
import Market
import NodeAPI
import NodeClient
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite(
    "Jobs that are left alone, or tried again", .serialized, .timeLimit(.minutes(10)),
    .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct UnattendedJobTests {
    /// It counts for as long as the provider would have waited for a signature, and then some.
    private static let overnight = "for n in $(seq 40); do echo \"line $n\"; sleep 1; done; echo 42 > outputs/answer"

    @Test("a job finishes while its renter's node is off and stops costing; its log, result and bill arrive later")
    func overnight() async throws {
      try await RentalScene.with(price: 3, settings: "credit: {early_end: used, pause_after: 5s}\n") { rental in
        let renter = rental.renter
        let project = try Project(renter)
        let (id, plan) = try await project.detach("--verbose", "--for", "10m", "--step", "30s", "--", Self.overnight)
        #expect(plan.contains("for 10m without your node") && plan.contains("risks    0.50 USD"), "\(plan)")
        #expect(plan.contains("its outputs and its log for 6d after the end"), "\(plan)")
        try await project.job(id, "runs unattended") { $0.note.contains("without your node") }
        project.killRunners()
        try await renter.kill()

        let ended = try await rental.lease(at: rental.provider, "over") { $0.isOver }
        #expect(ended.reason?.contains("work is done") == true && ended.reading?.claimedMicros ?? 0 > 0, "\(ended)")
        try await renter.start(peers: [try await rental.provider.address()])
        let job = try await project.job(id, "is over") { $0.status != nil }
        #expect(job.state == .succeeded && job.leases.count == 1, "\(job.note)")
        #expect(try String(contentsOfFile: job.results + "/outputs/answer", encoding: .utf8) == "42\n")
        let lines = try await renter.command("job", id, "logs").output.split(separator: "\n")
        #expect(lines.filter { $0.hasPrefix("line") } == (1...40).map { "line \($0)" })

        let billed = try await rental.lease(at: rental.provider, "signed") { $0.reading?.claimedMicros == 0 }
        let usedMs = try #require(billed.ending).timeMs - max(billed.startMs, try #require(billed.readyMs))
        #expect(
          billed.reading?.gpuSeconds ?? 0 <= usedMs / 1000 + 1 && billed.reading?.gpuSeconds ?? 0 >= usedMs / 1000 - 2)
      }
    }

    @Test(
      "one machine serves a typo, a task that kills its container, buckets, and a task that saves when it is stopped",
      .needs("rclone"))
    func tryingAgain() async throws {
      // Under billing by use, a job that succeeds gives its machine back.
      try await RentalScene.with(settings: "credit: {early_end: window}") { rental in
        let project = try Project(rental.renter)
        let typo = try await project.launch("--", "touch ~/cached outputs/old; python trian.py")
        #expect(typo.exit == .status(2) && typo.output.contains("for a shell or your next launch"), "\(typo)")

        let suicide = try await project.launch(
          "--", "echo once; ls ~/cached outputs; rm -rf /dev/shm/*; kill 1; sleep 999")
        #expect(suicide.exit == .status(137) && suicide.output.ranges(of: "once\n").count == 1, "\(suicide)")
        #expect(suicide.output.contains("/root/cached") && !suicide.output.contains("old\n"), "\(suicide)")
        #expect(suicide.output.contains("container was restarted"), "\(suicide)")

        try await useBuckets(in: project)
        try await stopGracefully(in: project, rental)
        let leases = try await rental.provider.client.leases()
        #expect(leases.count == 1 && leases.allSatisfy { $0.problem == nil }, "\(leases)")
      }
    }

    private func useBuckets(in project: Project) async throws {
      let server = try await S3Server()
      try await server.put("rings", at: "sets/small/data.txt")
      let git =
        "git init -q --initial-branch v1 && git add train.py && git -c user.name=A -c user.email=a@example.org commit -qm A"
      try #require(try await project.run(["sh", "-c", git]).isSuccess)
      let task = """
        workdir: {url: 'file://\(project.path)', ref: v1}
        file_mounts:
          /data: s3://sets/small
          ~/single: s3://sets/small/data.txt
          /checkpoints: {name: $BUCKET, store: s3}
        run: |
          sudo -E cat /data/data.txt ~/single > /checkpoints/copy
          ls
          echo "$(env | grep -c AWS_) credentials"
        """
      try task.write(toFile: project.path + "/buckets.yaml", atomically: true, encoding: .utf8)
      let result = try await project.launch("buckets.yaml", "--env", "BUCKET=runs", environment: server.environment)
      #expect(result.exit == .status(0) && result.output.contains("outputs\ntrain.py\n0 credentials\n"), "\(result)")
      #expect(try await server.text(at: "runs/copy") == "ringsrings")
    }

    private func stopGracefully(in project: Project, _ rental: RentalScene) async throws {
      let saving = "trap 'sleep 1; echo saved > outputs/model; exit' TERM; echo waiting; sleep 999 & wait"
      let (id, _) = try await project.detach("--env", "WORD=shared", "--", saving)
      let job = try await project.job(id, "runs") { $0.state == .running }
      let lease = try await rental.renter.client.call(API.lease, job.leases[0])
      try await eventually("a shell has the job's variables") {
        try await rental.shell(lease, "echo $WORD") == "shared\n"
      }
      let raised: Project.Job = try await rental.renter.document("job", id, "budget", "99")
      #expect(raised.budgetMicros == 99_000_000)
      let stopped: Project.Job = try await rental.renter.document("job", id, "stop")
      #expect(stopped.state == .stopped && access(job.results + "/outputs/model", F_OK) == 0, "\(stopped.note)")
    }
  }
}
