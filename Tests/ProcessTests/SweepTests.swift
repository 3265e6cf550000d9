import Foundation
import NodeAPI
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("Sweeps", .timeLimit(.minutes(10)), .enabled(if: TestPython.isInstalled, "needs scripts/setup --tests"))
  struct SweepTests {
    /// It holds its machine until the test releases it.
    private static let task = """
      until [ -e ~/go ]; do sleep 0.2; done; cp config outputs/; ls stale >> outputs/config 2> /dev/null; touch stale
      """

    @Test("queued jobs run their own files on one machine, buy nothing while they wait, and add up to the bill")
    func sweep() async throws {
      try await RentalScene.with(price: 3, settings: "credit: {early_end: used}\n") { rental in
        let renter = rental.renter
        let project = try Project(renter)
        var ids: [String] = []
        for (sweep, rate) in [("rates", 1), ("rates", 2), ("rates", 3), ("large", 4), ("large", 5)] {
          try "rate=\(rate)\n".write(toFile: project.path + "/config", atomically: true, encoding: .utf8)
          let gpus = sweep == "large" ? "2" : "1"
          let launched = try await project.detach(
            "--sweep", sweep, "--max-running", "1", "--gpus", gpus, "--for", "10m", "--", Self.task)
          ids.append(launched.id)
          if rate == 1 { try await project.job(launched.id, "runs") { $0.state == .running } }
        }
        let copies = try ids.map { try inode(of: "train.py", inJob: $0, of: renter) }
        #expect(Set(copies).count == 1, "an unchanged file is stored once")

        let stopped: [JobDocument] = try await renter.document("jobs", "stop", "--sweep", "large")
        #expect(stopped.map(\.state) == [.stopped, .stopped] && stopped.allSatisfy(\.leases.isEmpty))
        let lease = try #require(try await renter.client.leases().first)
        try FileManager.default.removeItem(atPath: project.path + "/p2pnode-results")
        _ = try await rental.shell(lease, "touch ~/go")

        for (rate, id) in zip(1...3, ids) {
          let job = try await project.job(id, "is over") { $0.status != nil }
          #expect(try String(contentsOfFile: job.results + "/outputs/config", encoding: .utf8) == "rate=\(rate)\n")
          #expect(access(job.results + "/stale", F_OK) == 0, "\(job.note)")
          // The first has seen `go` arrive outside of its working directory.
          #expect(job.note.contains("/workspace/job-\(id)") == (rate == 1), "\(job.note)")
        }
        for (sweep, exit) in [("rates", Int32(0)), ("large", 1)] {
          #expect(try await renter.command("jobs", "--sweep", sweep, "--follow").exit == .status(exit))
        }
        try await eventually("the jobs add up to the bill", within: .seconds(180)) {
          let jobs = try await renter.client.call(API.jobs).jobs
          let leases = try await renter.client.leases()
          let billed = try await renter.client.call(API.accounts).first?.agreed.boughtMicros
          return leases.map(\.isOver) == [true] && jobs.map(\.spentMicros).reduce(0, +) == billed
        }
      }
    }

    private func inode(of name: String, inJob id: String, of node: TestNode) throws -> UInt64? {
      let folder = node.file("jobs/\(id)/private/files")
      let path = try #require(try FileManager.default.subpathsOfDirectory(atPath: folder).first { $0.hasSuffix(name) })
      let number = try FileManager.default.attributesOfItem(atPath: "\(folder)/\(path)")[.systemFileNumber]
      return try #require(number as? NSNumber).uint64Value
    }
  }
}
