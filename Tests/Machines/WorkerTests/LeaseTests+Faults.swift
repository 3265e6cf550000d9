import Files
import Foundation
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerFixtures

extension LeaseTests {
  @Test("a machine on which no container starts stops selling, says why, and sells again once it is repaired")
  func brokenMachine() async throws {
    let worker = try await TestWorker(gpus: 2, options: ["--gpu", "1"])
    let node = try await worker.connect(as: ["aa"])
    let first = try await node.report { $0.machine?.status.condition == .ready }
    #expect(first.gpus == [worker.gpus[1]])

    try "".write(toFile: worker.folder + "/broken", atomically: true, encoding: .utf8)
    node.post(.prepare(try worker.lease("aaaaaaaa")))
    try await node.report { $0.outcome == .failed }
    let check = try await worker.command("--check")
    #expect(!check.isSuccess)
    #expect(check.output.contains("libnvidia-ml.so.1 is missing"))
    let status = try await worker.command("--status").output
    #expect(status.contains("nothing is on sale") && status.contains("nvidia-ctk cdi generate"))

    try FileManager.default.removeItem(atPath: worker.folder + "/broken")
    let repaired = try await worker.command("--check")
    #expect(repaired.isSuccess && repaired.output.contains("trial rsync"), "\(repaired.output)")
    try await node.report { $0.machine?.status.condition == .ready }
    try await worker.remove()
  }

  @Test("a damaged record destroys nothing, a second node is refused, and commands reach the worker that is meant")
  func damagedRecord() async throws {
    let worker = try await TestWorker(gpus: 1)
    var node = try await worker.connect(as: ["aa"])
    try await node.report { $0.machine != nil }
    let lease = try worker.lease("bbbbbbbb")
    node.post(.prepare(lease))
    try await node.report { $0.outcome == .prepared }
    _ = try await worker.shell(lease.lease, "touch /dev/shm/running")

    try await worker.kill()
    let folder = LeaseFolder(of: lease.lease, in: worker.storage)
    for path in [folder.record.path, folder.madeWith.path] { try WholeFile.replace(path, with: "{") }
    try await worker.start()
    await #expect(throws: TestWorker.Failure.self) { try await worker.connect(as: ["bb"]) }
    // The first node has rotated its key.
    node = try await worker.connect(as: ["cc", "aa"])
    let status = try #require(try await node.report { $0.machine != nil }.machine?.status)
    #expect(status.withheld.map(\.id) == [worker.gpus[0].id])
    node.post(.prepare(lease))
    try await node.report { $0.outcome == .prepared }
    #expect(try await worker.shell(lease.lease, "ls /dev/shm") == "running\n")

    for place in [("--storage", worker.folder), ("--socket", worker.socket + "x")] {
      #expect(try await !worker.command(place.0, place.1, "--drain", "a typo").isSuccess)
    }
    #expect(try await worker.command("--maintenance", "2099-01-05").isSuccess)
    try await node.report { $0.machine?.status.maintenance.count == 1 }
    #expect(try await worker.command("--forget-node").isSuccess)
    _ = try await worker.connect(as: ["bb"])
    try await worker.remove()
  }
}
