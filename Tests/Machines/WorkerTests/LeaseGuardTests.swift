import Foundation
import Market
import NodeProcesses
import Programs
import Testing
import WorkerCore
import WorkerProtocol

@testable import Worker
@testable import WorkerFixtures

extension LeaseTests {
  @Suite("The guards around a lease")
  struct LeaseGuardTests {
    /// Prints what a lease can do. Each loop stops at its first loss, and is far too fast for the limits in use here.
    ///
    /// The upload is last, because it uses up the bandwidth that the others need. It continues the download's flow, so
    /// it is no new connection.
    private static let attempts = """
      exec 2> /dev/null
      reach() { timeout 20 bash -c ": < /dev/tcp/$2/$3" && echo $1; }
      reach web 11.0.0.1 80
      reach elsewhere 11.0.0.200 80
      reach mail 11.0.0.1 25
      reach submission 11.0.0.1 587
      reach router 11.0.0.2 80
      unshare -U true && echo namespaces
      exchange() {
        python3 -c "import socket
      s = socket.socket(type=socket.SOCK_DGRAM); s.settimeout(5); s.bind(('', 7007)); s.connect(('11.0.0.1', 7))
      for _ in range(1000): s.send(b'$3'.ljust($2)); s.recv(2000)" && echo $1
      }
      exchange download 4 1400
      python3 -c "import socket
      s = socket.socket(type=socket.SOCK_DGRAM)
      for port in range(1000, 2000): s.sendto(b'', ('11.0.0.1', port))" && echo connections
      exchange upload 1400 0001
      true
      """
    private static let hostID = "read inside outside count < /proc/self/uid_map; echo $outside"

    private func abilities(of lease: WorkerLeaseID, on worker: TestWorker) async throws -> String {
      try await worker.shell(lease, Self.attempts).split(separator: "\n").joined(separator: " ")
    }

    private func connect(to worker: TestWorker) async throws -> (ControlConnection, MachineStatus) {
      let node = try await worker.connect()
      let report = try await node.testedMachine()
      let status = try #require(report.machine?.status)
      try #require(status.condition == .ready)
      return (node, status)
    }

    @discardableResult
    private func outcome(of command: WorkerCommand, _ id: WorkerLeaseID, _ node: ControlConnection) async throws
      -> WorkerMessage
    {
      node.post(command)
      return try await node.report { if case .lease(id, _) = $0 { true } else { false } }
    }

    private func run(_ lease: WorkerLease, _ node: ControlConnection) async throws {
      let report = try await outcome(of: .prepare(lease), lease.lease, node)
      try #require(report.outcome == .prepared, "\(report)")
    }

    @Test("a new machine guards its line, the owner can change each guard, and running leases keep theirs")
    func guards() async throws {
      let worker = try await TestWorker(gpus: 2, internet: TestInternet())
      var (node, status) = try await connect(to: worker)
      #expect(status.specification?.limits?.blocksMail == true && status.warnings.isEmpty)
      var first = try worker.lease("aaaaaaaa", command: "echo logged > /dev/stdout")
      first.renter = "c0ffee"
      try await run(first, node)
      node.post(.router(addresses: ["11.0.0.2", "} flush ruleset"]))
      _ = try await worker.shell(first.lease, "while bash -c ': < /dev/tcp/11.0.0.2/80'; do :; done")
      #expect(try await abilities(of: first.lease, on: worker) == "web elsewhere download upload")
      #expect(try await worker.log(of: first.lease, until: "has ended").contains("\nlogged\n"))
      #expect(try await worker.command("--who", "now").output.contains("renter  c0ffee"))
      #expect(try await worker.command("--who", "2020-01-01 08:00:00 +0100").output.contains("2020-01-01T07:00:00Z"))

      try await worker.kill()
      let relaxed = "--allow mail --allow router --allow namespaces --max-connections 0"
      let tightened = "--only-to 11.0.0.0/25 --max-upload 1 --max-download 1"
      try await worker.start(adding: "\(relaxed) \(tightened)".components(separatedBy: " "))
      (node, status) = try await connect(to: worker)
      #expect(status.specification?.limits?.summary == "connections only to 11.0.0.0/25; 1 Mbit/s down; 1 Mbit/s up")
      try await run(worker.lease("bbbbbbbb"), node)
      let relaxedAbilities = try await abilities(of: "bbbbbbbb", on: worker)
      #expect(relaxedAbilities == "web mail submission router namespaces connections")
      #expect(try await worker.shell(first.lease, "unshare -U true; echo $?") == "1\n")

      let ids = [try await worker.shell(first.lease, Self.hostID), try await worker.shell("bbbbbbbb", Self.hostID)]
      #expect(Set(ids + ["0\n"]).count == 3, "each lease has ids of its own")
      #expect(try Program.run("stat", ["--format", "%a", worker.storage]) == "700\n")
      try await worker.remove()
    }

    @Test("a lease gets its internet back after a firewall reload, or else both sides are told and sales stop")
    func reload() async throws {
      let internet = try await TestInternet()
      let worker = try await TestWorker(gpus: 2, internet: internet, options: ["--dns", "11.0.1.53"])
      let (node, _) = try await connect(to: worker)
      try await run(worker.lease("aaaaaaaa"), node)
      func lookups(_ count: Int) -> String {
        """
        python3 -c "import socket
        for _ in range(\(count)):
          s = socket.socket(type=socket.SOCK_DGRAM); s.settimeout(5); s.sendto(b'?', ('11.0.1.53', 53)); s.recv(9)"
        """
      }
      _ = try await worker.shell("aaaaaaaa", lookups(1500))

      try Program.run("env", internet.launcher + ["nft", "flush ruleset"])
      _ = try await worker.shell("aaaaaaaa", "until \(lookups(1)); do :; done 2> /dev/null")

      let dropping = "table inet owner { chain forwarded { type filter hook forward priority 0; policy drop; }; }"
      try Program.run("env", internet.launcher + ["nft", dropping])
      let report = try await node.report { $0.machine?.status.condition.sentence.contains("-i podman0") == true }
      #expect(report.machine?.status.warnings.joined().contains("no internet: aaaaaaaa") == true)
      #expect(try await worker.read(.progress, of: "aaaaaaaa").contains(#""is_offline":true"#))
      try await worker.remove()
    }

    @Test("a machine that has sold without guards is told, and turns them on with one flag")
    func existingProvider() async throws {
      let worker = try await TestWorker(gpus: 2, internet: TestInternet())
      _ = try await connect(to: worker)
      try await worker.kill()
      try FileManager.default.removeItem(atPath: worker.storage + "/guarded")
      try await worker.start()
      let (node, status) = try await connect(to: worker)
      #expect(status.warnings.joined().contains("--enable-guards"))
      node.post(.router(addresses: ["11.0.0.2"]))
      try await run(worker.lease("aaaaaaaa"), node)
      let everything = "web elsewhere mail submission router namespaces download connections upload"
      #expect(try await abilities(of: "aaaaaaaa", on: worker) == everything)

      let enabled = try await worker.command("--enable-guards")
      #expect(enabled.isSuccess && !enabled.output.contains("warning"), "\(enabled.output)")
      try await run(worker.lease("bbbbbbbb"), node)
      #expect(try await abilities(of: "bbbbbbbb", on: worker) == "web elsewhere download upload")
      try await worker.remove()
    }

    @Test(
      "with a runtime that fails in a user namespace the machine still sells, and a lease keeps the ids of its files",
      .enabled(if: PoCLDriver.isInstalled, "needs PoCL"))
    func fallback() async throws {
      let worker = try await TestWorker(gpus: 1, device: "nvidia0")
      let (node, _) = try await connect(to: worker)
      try "".write(toFile: worker.folder + "/unmappable", atomically: true, encoding: .utf8)
      let check = try await worker.command("--check", "--report", worker.folder + "/report")
      #expect(check.isSuccess && check.output.contains(/is root on this machine.*permission denied/), "\(check.output)")
      let report = try String(contentsOfFile: worker.folder + "/report", encoding: .utf8)
      #expect(report.contains("driver 550.54.15 rules out") && !report.contains(worker.image), "\(report)")

      var lease = try worker.lease("aaaaaaaa")
      lease.fetchMs = 3_600_000
      try await run(lease, node)
      #expect(try await worker.shell(lease.lease, "umask 77; echo kept > file; \(Self.hostID)") == "0\n")
      try await outcome(of: .stop(lease: lease.lease), lease.lease, node)

      try FileManager.default.removeItem(atPath: worker.folder + "/unmappable")
      #expect(try await worker.command("--check").output.contains("a user without any rights"))
      #expect(try await worker.shell(lease.lease, "cat file") == "kept\n")
      try await run(worker.lease("bbbbbbbb"), node)
      #expect(try await worker.shell("bbbbbbbb", Self.hostID) != "0\n")
      try await worker.remove()
    }

    @Test("a device that is open only to a group of the host, as AMD's are, works in a user namespace")
    func groupDevice() async throws {
      let image = try await WorkerProcess.makeImage()
      let device = NSTemporaryDirectory() + "kfd-\(UUID())"
      try Program.run("mknod", ["--mode", "660", device, "c", "1", "5"])
      defer { unlink(device) }
      let document = LeasedGPUDocument(id: "0xa1b", name: "GPU", memoryMib: 1)
      let gpu = MachineGPU(observed: ObservedGPU(document: document), access: .devices([device]))
      let plan = ContainerPlan(
        lease: "abcdabcd", storage: "", root: Containers.fixtures, tools: Containers.fixtures, share: .forFetching,
        mounts: [], gpus: [gpu], network: "none", processLimits: ProcessLimits.options)
      let engine = Podman(runtime: Containers.runtime, storage: "")
      defer { try? engine.remove(plan.name) }
      let ids = IDRange.all[0]
      let staged = try MountStage(of: plan.name).prepare(for: plan, ids: ids)
      let command = ["run", "--network", "none"] + ids.podmanOptions + staged.options + [image, "head", "-c2", device]
      #expect(try await blocking { try engine.run(command) } == "\0\0")
    }

    @Test(
      "an old driver constrains pip and uv and refuses an image for CUDA 13, and a new one does neither",
      .enabled(if: PoCLDriver.isInstalled, "needs PoCL"))
    func driver() async throws {
      let image = "localhost/p2pnode-testnet:latest"
      let worker = try await TestWorker(gpus: 1, device: "nvidia0", options: ["--image", image])
      let (node, status) = try await connect(to: worker)
      #expect(status.specification?.fitsPackages == true)
      let demanding = try worker.lease("aaaaaaaa", environment: ["NVIDIA_REQUIRE_CUDA": "cuda>=13.0"], image: image)
      let refusal = try await outcome(of: .prepare(demanding), demanding.lease, node)
      #expect(refusal.outcome == .unrunnable && refusal.reason?.contains("needs CUDA 13") == true, "\(refusal)")

      let constraints = "grep -h toolkit $PIP_CONSTRAINT $UV_CONSTRAINT /dev/null; true"
      try await run(worker.lease("bbbbbbbb"), node)
      #expect(try await worker.shell("bbbbbbbb", constraints) == "cuda-toolkit<13\ncuda-toolkit<13\n")
      try await outcome(of: .stop(lease: "bbbbbbbb"), "bbbbbbbb", node)

      try worker.installDriver("580.65.06", cuda: 13000)
      #expect(try await !worker.command("--check").output.contains("rules out"))
      try await run(demanding, node)
      #expect(try await worker.shell(demanding.lease, constraints) == "")
      try await worker.remove()
    }
  }
}
