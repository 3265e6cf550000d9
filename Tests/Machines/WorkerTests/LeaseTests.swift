import Foundation
import Market
import NodeAPI
import NodeProcesses
import Programs
import TestLength
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerFixtures

@Suite(
  "Leases in containers", .enabled(if: Containers.obstacle == nil, Comment(rawValue: Containers.obstacle ?? "")),
  .serialized, .timeLimit(.minutes(5)))
struct LeaseTests {
  @Test(
    "a renter gets in, changes what runs, and keeps its files, until nothing is left of the lease",
    arguments: Containers.engines)
  func course(engine: EngineKind) async throws {
    let worker = try await TestWorker(gpus: 2, engine: engine)
    let id: WorkerLeaseID = "0123456789abcdef"
    var node = try await worker.connect()
    let machine = try await node.testedMachine()
    #expect(machine.gpus == worker.gpus)
    #expect(machine.running == [:])

    let first = try worker.lease(
      id, command: "echo \"$GREETING\" from $(nvidia-smi -L)", environment: ["GREETING": "it's on"])
    let prepared = try await node.send(.prepare(first))
    #expect(prepared == .lease(id, .prepared([worker.gpus[0]])))
    let check = try await worker.check(id)
    #expect(check.found.gpus == [worker.gpus[0]] && check.found.problem == nil && check.isRight)
    try await Self.expectAllocation(of: id, on: worker, matches: check.found)
    // What is in memory lives as long as the container, and what is in /var as long as the image.
    #expect(
      try await worker.shell(id, "pwd; echo \"$GREETING\"; touch /dev/shm/here /var/here kept")
        == "/workspace\nit's on\n")

    #expect(try await worker.kill(following: id, after: "it's on"), "or the node would wait for more of this log")
    try await worker.start()
    node = try await worker.connect()
    // It says that the lease runs at once, or as soon as it has taken it up.
    let restarted = try await node.report { $0.machine != nil }
    if restarted.running?[id] == nil { #expect(try await node.leaseReport().outcome == .prepared) }
    #expect(try await worker.shell(id, "ls /dev/shm/here /var/here kept") == "/dev/shm/here\n/var/here\nkept\n")

    var shared = first
    shared.isPaused = true
    #expect(try await node.send(.prepare(shared)).outcome == .prepared)
    shared.isPaused = false
    shared.setup.keys.append(first.setup.keys[0] + " again")
    #expect(try await node.send(.prepare(shared)).outcome == .prepared)
    #expect(
      try await worker.shell(id, "ls /dev/shm; wc -l < .ssh/authorized_keys") == "here\n2\n",
      "a pause and a key end nothing")

    shared.setup.tool = LeaseTool(ports: [6006])
    #expect(try await node.send(.prepare(shared)).outcome == .prepared)
    #expect(try await worker.shell(id, "ls /dev/shm") == "here\n", "nor does a port")
    shared.setup.environment?["GREETING"] = "again"
    #expect(try await node.send(.prepare(shared)).outcome == .prepared)
    #expect(try await worker.shell(id, "echo $GREETING; ls /dev/shm /var | grep here") == "again\nhere\n")

    let other = try await node.send(.prepare(try worker.lease("fedcba98", gpus: 2)))
    #expect(other.outcome == .busy)

    let second = try worker.lease(id, command: "echo second", image: "localhost/none")
    #expect(try await node.send(.prepare(second)).outcome == .prepared)
    #expect(try await worker.log(of: id, until: "second").contains("localhost/none does not run here"))
    #expect(try await worker.shell(id, "ls /dev/shm /var | grep here; ls; ls ~") == "kept\nkept\n")

    // It ends the renter's connection, too.
    _ = try? await worker.shell(id, "kill 1")
    #expect(try await node.leaseReport().outcome == .prepared, "a container that ends starts again")

    #expect(try await node.send(.stop(lease: id)).outcome == .stopped)
    #expect(try await node.send(.prepare(try worker.lease("eeeeeeee"))).outcome == .prepared)
    var short = try worker.lease("eeeeeeee")
    // What is frozen has to end all the same.
    short.isPaused = true
    #expect(try await node.send(.prepare(short)).outcome == .prepared)
    short.endMs = try worker.lease("eeeeeeee", milliseconds: 2000).endMs
    #expect(try await node.send(.prepare(short)).outcome == .prepared)
    #expect(try await node.leaseReport() == .lease("eeeeeeee", .stopped(reason: "its time is over")))
    try await Self.expectNothing(of: worker)
    try await worker.remove()
  }

  /// With NVIDIA's own OpenCL loader, and a CDI file that is too new for Debian 12's podman.
  @Test(
    "a GPU that the driver reports comes into its lease as the engine's device, and no other does",
    .enabled(if: PoCLDriver.isInstalled, "needs PoCL"))
  func device() async throws {
    let worker = try await TestWorker(gpus: 1, device: "nvidia0")
    let node = try await worker.connect()
    #expect(try await node.testedMachine().gpus == worker.gpus)
    let lease = try worker.lease("ffffffff", environment: ["LD_LIBRARY_PATH": "/usr/local/cuda/compat"])
    #expect(try await node.send(.prepare(lease)).gpus == worker.gpus)
    #expect(try await worker.shell(lease.lease, "ls /dev \(worker.folder) | grep nvidia") == "nvidia0\n")
    let check = try await worker.check(lease.lease)
    #expect(check.found.gpus == worker.gpus && check.found.problem == nil)
    #expect(check.found.resources?.driver == "550.54.15" && check.found.resources?.cuda == "12.4")
    #expect(check.isRight, "it computes through OpenCL")
    #expect(try await worker.read(.load, of: lease.lease).contains("\"load_percent\":87"))

    let isolation =
      "test -e \(ToolkitFile.libraries)/libcuda.so && read inside outside count < /proc/self/uid_map && echo $outside"
    #expect(try await worker.shell(lease.lease, isolation) != "0\n", "the hooks' work is done without them")

    let install = "mkdir -p $LD_LIBRARY_PATH; cp /usr/share/refusing-libcuda $LD_LIBRARY_PATH/libcuda.so.1"
    _ = try await worker.shell(lease.lease, install)
    #expect(try await worker.check(lease.lease).found.problem?.contains("error 804") == true)
    _ = try? await worker.shell(lease.lease, "kill 1")
    #expect(try await node.leaseReport().outcome == .prepared)
    #expect(
      try await worker.check(lease.lease).found.problem == nil, "a start removes the library that the GPU refuses")

    // The driver is updated, and the CDI file still names its old library.
    try FileManager.default.removeItem(atPath: worker.folder + "/libcuda.so.550.54.15")
    let stale = try await worker.command("--check")
    #expect(!stale.isSuccess)
    #expect(stale.output.contains("libcuda.so.550.54.15, which does not exist"))
    #expect(stale.output.contains("fix: sudo nvidia-ctk cdi generate --output=/etc/cdi/"))
    #expect(try await worker.shell(lease.lease, "echo still here") == "still here\n")
    try await worker.remove()
  }

  @Test("after the end only /workspace is left, to be read, without GPUs and network", arguments: Containers.engines)
  func fetching(engine: EngineKind) async throws {
    let worker = try await TestWorker(gpus: 1, engine: engine)
    let node = try await worker.connect()
    try await node.testedMachine()
    var lease = try worker.lease("abababab")
    lease.fetchMs = 3_600_000
    #expect(try await node.send(.prepare(lease)).outcome == .prepared)
    _ = try await worker.shell(lease.lease, "echo result > file; touch /var/secret")
    #expect(try await node.send(.stop(lease: lease.lease)).outcome == .stopped)
    let look = "exec 2> /dev/null; cat file; rm file || ls /var/secret || nvidia-smi || ip route | wc -l"
    #expect(try await worker.shell(lease.lease, look) == "result\n0\n")

    _ = try await node.send(.stop(lease: "00000000"), at: lease.endMs + 3_600_000)
    #expect(try await node.leaseReport().reason == "its /workspace is wiped")
    try await Self.expectNothing(of: worker)
    try await worker.remove()
  }

  @Test("a lease runs in gVisor by one setting", .enabled(if: TestLength.isFull))
  func sandbox() async throws {
    let worker = try await TestWorker(gpus: 1, isSandbox: true)
    let node = try await worker.connect()
    try await node.testedMachine()
    let report = try await node.send(.prepare(try worker.lease("cdcdcdcd")))
    try #require(report.outcome == .prepared, "\(report)")
    #expect(try await worker.shell("cdcdcdcd", "dmesg").contains("gVisor"))
    let check = try await worker.check("cdcdcdcd")
    #expect(check.isRight)
    try await Self.expectAllocation(of: "cdcdcdcd", on: worker, matches: check.found)
    try await worker.remove()
  }

  /// The container sees what the worker gave it, within the tolerances of a renter's check.
  private static func expectAllocation(of lease: WorkerLeaseID, on worker: TestWorker, matches found: GPUCheckDocument)
    async throws
  {
    let progress = try WorkerJSON.decode(LeaseProgress.self, from: await worker.read(.progress, of: lease).utf8)
    let given = try #require(progress.allocation)
    let seen = try #require(found.resources)
    #expect(seen.milliCpus == given.milliCpus && seen.milliCpus != nil)
    let memoryBytes = try #require(given.memoryBytes)
    #expect((memoryBytes - 1 << 20...memoryBytes).contains(try #require(seen.memoryBytes)))
    #expect(given.diskBytes == 1_000_000_000)
    #expect((900_000_000...1_000_000_000).contains(try #require(seen.diskBytes)))
  }

  /// No container, mount, device or file of a lease.
  private static func expectNothing(of worker: TestWorker) async throws {
    #expect(
      try await worker.engine("ps", "--all", "--quiet", "--filter", "label=p2pnode.storage=\(worker.storage)") == "")
    #expect(try LeaseFolder.all(in: worker.storage).isEmpty)
    #expect(try !Program.run("findmnt", ["--raw"]).contains(worker.storage))
    #expect(try !Program.run("losetup", ["--list"]).contains(worker.storage))
  }
}
