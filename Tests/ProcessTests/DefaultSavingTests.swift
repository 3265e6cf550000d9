import Foundation
import NodeAPI
import NodeCrypto
import NodeProcesses
import Testing

extension ContainerTests {
  @Suite("What comes home without being asked for", .timeLimit(.minutes(10)))
  struct DefaultSavingTests {
    @Test("a plain rental's files come home, whoever ends it, and a job's model does too")
    func rentalsAndJobs() async throws {
      try await RentalScene.with(settings: "credit: {early_end: used}\n", standing: "all at 2") { scene in
        let renter = scene.renter
        let lease = try await scene.rent("h100", "--for", "10m")
        let workspace = "rental-\(lease.id.short(8))"
        _ = try await scene.shell(
          lease, "echo mine > /workspace/result; sleep 999 > /dev/null 2>&1 & echo $! > /tmp/pid")
        #expect(try await renter.command("lease", workspace, "stop-idle", "2h").output.contains(/ends if idle +for 2h/))
        #expect(try await !renter.command("lease", workspace, "stop-idle", "never").output.contains("ends if idle"))
        #expect(
          try await NodeBinary.run(["ssh", "--data", renter.directory, workspace, "kill -0 $(cat /tmp/pid)"]).isSuccess)
        #expect(try await renter.command("lease", workspace, "erase").error.contains("is not over"))

        let marked = try await scene.rent("h100", "--for", "10m")
        _ = try await scene.shell(marked, "true")
        // The lease may end before ssh has the command's status.
        _ = try await NodeBinary.run(["ssh", "--data", renter.directory, marked.name, "touch /workspace/.p2pnode-done"])

        let ended = try await renter.command("end", workspace)
        let files = renter.file("workspaces/\(workspace)/files")
        #expect(ended.exit == .status(0) && ended.output.contains(files), "\(ended)")
        #expect(try String(contentsOfFile: files + "/result", encoding: .utf8) == "mine\n")
        #expect(try await renter.command("lease", workspace, "erase").output.contains("has removed /workspace"))
        #expect(try await NodeBinary.run(["ssh", "--data", renter.directory, lease.name, "true"]).exit != .status(0))

        let project = try Project(renter)
        let task = "mkdir runs; echo weights | tee model.pt runs/epoch-1.pt > .envrc"
        let (id, plan) = try await project.detach("--", task)
        #expect(plan.contains(/runs +for 1h.* without your node\n/), "\(plan)")
        let job = try await project.job(id, "is over") { $0.status != nil }
        #expect(
          try FileManager.default.subpathsOfDirectory(atPath: job.results).sorted() == [
            "model.pt", "runs", "runs/epoch-1.pt",
          ], "\(job.note)")

        try await scene.lease(at: renter, "ended by its script") { $0.id == marked.id && $0.isOver }
        try await eventually("the empty workspace is gone") {
          try await renter.client.call(API.workspaces).map(\.name) == [workspace]
        }
      }
    }
  }
}
