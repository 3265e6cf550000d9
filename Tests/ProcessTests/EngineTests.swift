import Foundation
import Market
import NodeAPI
import NodeProcesses
import TestLength
import Testing

extension ContainerTests {
  @Suite("A renter gets the same on each engine", .serialized, .timeLimit(.minutes(20)))
  struct EngineTests {
    @Test(.enabled(if: TestLength.isFull))
    func podman() async throws {
      try await RentalScene.with(rentAndUse)
    }

    @Test(.enabled(if: TestCluster.isWanted))
    func kubernetes() async throws {
      try await TestCluster.with { cluster in try await RentalScene.with(in: cluster, rentAndUse) }
    }

    private func rentAndUse(_ rental: RentalScene) async throws {
      let lease = try await rental.buy(for: "2m")
      try await checkMachine(lease, in: rental)
      try await copyFilesAndForwardPort(lease, in: rental)
      try await changeImageAndCommand(lease, in: rental)
      _ = try await rental.shell(lease, "touch /dev/shm/memory")
      try #require(try await rental.renter.command("extend", lease.name, "by", "1h").isSuccess)

      await rental.worker.kill()
      try await rental.worker.start()
      try await eventually("the offer is back after the worker's trial", within: .seconds(120)) {
        try await !rental.provider.client.call(API.classBook, query: ["gpu_class": "h100-sxm-80g", "limit": 10]).offers
          .isEmpty
      }
      try await agreement(of: [rental.provider, rental.renter])
      try await runJob(in: rental)

      let next = try await eventually("the extension has begun", within: .seconds(240)) {
        try await rental.renter.client.leases().first { $0.startMs == lease.endMs && $0.state == .ready }
      }
      #expect(next.devices == lease.devices)
      #expect(try await rental.shell(next, "ls /dev/shm") == "memory\n", "the same container has run on")
      let billed = try await rental.lease(at: rental.provider, "metered up to its end") {
        $0.id == lease.id && $0.reading?.gpuSeconds ?? 0 >= ($0.endMs - max($0.startMs, $0.readyMs ?? 0)) / 1000 - 30
      }
      #expect(billed.reading?.agreedMicros ?? .max <= lease.totalMicros)

      #expect(try await rental.renter.command("end", next.name).isSuccess)
      try await rental.lease(at: rental.renter, "ended by both") { $0.id == next.id && $0.isAgreed == true }
      #expect(
        try await rental.shell(next, "! nvidia-smi 2> /dev/null && ! touch new 2> /dev/null && cat copied") == "sent\n")
    }

    private func checkMachine(_ lease: LeaseDocument, in rental: RentalScene) async throws {
      let device = try #require(lease.devices.first)
      #expect(lease.devices.count == 1 && lease.checkMs != nil)
      #expect(try await rental.shell(lease, "nvidia-smi -L") == "GPU 0: \(device.name) (UUID: \(device.id))\n")
      #expect(try await rental.shell(lease, "pwd; echo $LANG; touch ~/home; ls home") == "/workspace\nC.UTF-8\nhome\n")
      #expect(
        try await rental.shell(lease, "test -f ~/.bashrc && echo has the image\\'s home") == "has the image's home\n")
      #expect(try await rental.renter.command("lease", lease.name, "check").output.contains("The check passed"))
      #expect(try await rental.renter.client.call(API.leaseLoad, lease.id).map(\.id) == [device.id])
    }

    private func copyFilesAndForwardPort(_ lease: LeaseDocument, in rental: RentalScene) async throws {
      let folder = try TemporaryDirectory()
      let hosts = try await NodeBinary.run(["ssh-config", "--print", "--data", rental.renter.directory]).output
      let configuration = try folder.write(hosts.utf8, to: "config")
      func run(_ program: String, _ words: String...) async throws -> String {
        try await ChildProcess.run([program, "-F", configuration] + words)
      }

      let large = (0..<3_000_000).map { UInt8(truncatingIfNeeded: $0 &* 2_654_435_761 >> 11) }
      _ = try await run(
        "scp", try folder.write("sent\n".utf8, to: "copied"), try folder.write(large, to: "large"), lease.host + ":")
      _ = try await run("scp", lease.host + ":large", folder.file("back"))
      #expect(FileManager.default.contents(atPath: folder.file("back")) == Data(large))

      let port = try LoopbackPort.findFree().port
      let tunnel = try ChildProcess(
        executable: "/usr/bin/ssh",
        arguments: [
          "-F", configuration, "-L", "\(port):127.0.0.1:8000", lease.host, "python -m http.server -b 127.0.0.1 8000",
        ],
        environment: ProcessInfo.processInfo.environment, input: .pipe, output: folder.file("out"),
        error: folder.file("err"))
      defer { tunnel.send(SIGTERM) }
      let client = "import urllib.request as r; print(r.urlopen('http://127.0.0.1:\(port)/copied').read())"
      try await eventually("the port answers") { try await TestPython.run(client, on: "").contains("sent") }
    }

    private func changeImageAndCommand(_ lease: LeaseDocument, in rental: RentalScene) async throws {
      var setup = try #require(try await rental.renter.client.call(API.lease, lease.id).setup)
      setup.image = "localhost/none"
      setup.command = "echo \"started with $WORD\""
      setup.environment = ["WORD": "$(it's) $$"]
      _ = try await rental.renter.client.call(API.setUpLease, lease.id, body: setup)
      let log = try await eventually("the log has the command's line") {
        let log = try await rental.renter.client.text(API.leaseLog, lease.id)
        return log.contains("started with $(it's) $$\n") ? log : nil
      }
      #expect(log.contains("The image localhost/none does not run here: its registry is not public."))
      #expect(try await rental.shell(lease, "cat copied") == "sent\n", "/workspace outlives the container")
    }

    private func runJob(in rental: RentalScene) async throws {
      let project = try Project(rental.renter)
      let launch = [NodeBinary.path, "launch", "task.yaml", "--step", "2m", "--yes", "--", "python train.py 2"]
      let result = try await project.run(launch)
      #expect(result.exit == .status(0) && result.output.contains("ended with status 0"), "\(result)")
      let results = try FileManager.default.subpathsOfDirectory(atPath: project.path + "/p2pnode-results")
      #expect(results.contains { $0.hasSuffix("/outputs/checkpoint.json") })
    }
  }
}
