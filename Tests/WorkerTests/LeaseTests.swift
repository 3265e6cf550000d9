import Foundation
import NodeAPI
import Testing

@testable import Worker

@Suite(
  "Leases in containers", .enabled(if: Containers.obstacle == nil, Comment(rawValue: Containers.obstacle ?? "")),
  .timeLimit(.minutes(5)))
struct LeaseTests {
  @Test("a renter gets in, changes what runs, and keeps its files, until nothing is left of the lease")
  func course() async throws {
    let worker = try await TestWorker(gpus: 2)
    let id = "0123456789abcdef"
    var node = try await worker.connect()
    let machine = try await node.report()
    #expect(machine.gpus == worker.gpus)
    #expect(machine.running == [:])

    let first = try worker.lease(
      id, command: "echo \"$GREETING\" from $(nvidia-smi -L)", environment: ["GREETING": "it's on"])
    let prepared = try await node.send(WorkerCommand(prepare: first))
    #expect(prepared == WorkerReportDocument(lease: id, .prepared, gpus: [worker.gpus[0]]))
    let check: GPUCheckDocument = try NodeJSON.decode(from: try await worker.read(.check, of: id).utf8)
    #expect(check.gpus == [worker.gpus[0]])
    #expect(check.problem == nil)
    // What is in memory lives as long as the container, and what is in /root as long as the setup.
    #expect(
      try await worker.shell(id, "pwd; echo \"$GREETING\"; touch /dev/shm/here /root/here kept")
        == "/workspace\nit's on\n")

    try await worker.kill()
    try await worker.start()
    node = try await worker.connect()
    // It says that the lease runs at once, or as soon as it has taken it up.
    if try await node.report().running?[id] == nil { #expect(try await node.report().outcome == .prepared) }
    #expect(try await worker.shell(id, "ls /dev/shm/here /root/here kept") == "/dev/shm/here\n/root/here\nkept\n")

    let other = try await node.send(WorkerCommand(prepare: try worker.lease("fedcba98", gpus: 2)))
    #expect(other.outcome == .busy)

    let second = try worker.lease(id, command: "echo second", image: "localhost/none")
    #expect(try await node.send(WorkerCommand(prepare: second)).outcome == .prepared)
    #expect(try await worker.log(of: id, until: "second").contains("localhost/none does not run here"))
    #expect(try await worker.shell(id, "ls /dev/shm /root | grep here; ls") == "kept\n")

    // It ends the renter's connection, too.
    _ = try? await worker.shell(id, "kill 1")
    #expect(try await node.report().outcome == .prepared, "a container that ends starts again")

    #expect(try await node.send(WorkerCommand(stop: id)).outcome == .stopped)
    #expect(try await node.send(WorkerCommand(prepare: try worker.lease("eeeeeeee"))).outcome == .prepared)
    let short = try worker.lease("eeeeeeee", milliseconds: 2000)
    #expect(try await node.send(WorkerCommand(prepare: short)).outcome == .prepared)
    #expect(try await node.report() == WorkerReportDocument(lease: "eeeeeeee", .stopped, reason: "its time is over"))
    try Self.expectNothing(of: worker)
    try await worker.remove()
  }

  @Test("a GPU that the driver reports comes into its lease as the engine's device, and no other does")
  func device() async throws {
    let worker = try await TestWorker(gpus: 1, device: "/dev/nvidia0")
    let node = try await worker.connect()
    #expect(try await node.report().gpus == worker.gpus)
    let lease = try worker.lease("ffffffff")
    #expect(try await node.send(WorkerCommand(prepare: lease)).gpus == worker.gpus)
    #expect(try await worker.shell(lease.lease, "ls /dev | grep nvidia") == "nvidia0\n")
    try await worker.remove()
  }

  /// No container, mount, device or file of a lease.
  private static func expectNothing(of worker: TestWorker) throws {
    let engine = ContainerEngine(runtime: nil, passwords: "")
    #expect(try engine.leases(of: worker.storage).isEmpty)
    #expect(LeaseFolder.all(in: worker.storage).isEmpty)
    #expect(try !String(contentsOfFile: "/proc/self/mountinfo", encoding: .utf8).contains(worker.storage))
    #expect(try !Program.run("losetup", ["--list"]).contains(worker.storage))
  }
}
