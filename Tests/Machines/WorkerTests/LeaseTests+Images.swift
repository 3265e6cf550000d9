import Files
import Foundation
import NodeProcesses
import Programs
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerFixtures

extension LeaseTests {
  /// An image with a home directory, a workspace and profile scripts, behind a slow registry on loopback.
  private struct SlowImage {
    let scratch: Scratch
    let registry: ChildProcess
    let name = "registry.example.com/test-\(UInt32.random(in: .min ... .max)):1"

    init(for worker: TestWorker) async throws {
      scratch = try Scratch()
      try scratch.write("weights\n", to: "files/root/.cache/model")
      try scratch.write("example\n", to: "files/workspace/example")
      try scratch.write("", to: "files/app/main.py")
      try scratch.write(
        "echo noise; export FROM_PROFILE=yes; greet() { echo hello; }\n", to: "files/etc/profile.d/app.sh")
      try scratch.write(
        #"{"Env": ["PATH=/usr/bin", "FROM_IMAGE=yes", "discovery.type=single"], "WorkingDir": "/app"}"#,
        to: "config.json")
      let pack = """
        cd "$0" && holder=$(podman create --network none "$1" true) && podman export "$holder" | tar -x -C files
        podman rm "$holder" && tar --create --file layer.tar --directory files .
        """
      try await ChildProcess.run(["sh", "-c", pack, scratch.path, worker.image], within: .seconds(120))
      registry = try ChildProcess(
        executable: Containers.registry, arguments: [scratch.path], environment: ProcessInfo.processInfo.environment,
        output: FileHandle.standardError)
      let file = scratch.path + "/port"
      try await until { FileManager.default.fileExists(atPath: file) }
      let port = try String(contentsOfFile: file, encoding: .utf8)
      let mirror = "[[registry]]\nprefix = 'registry.example.com'\nlocation = '127.0.0.1:\(port)'\ninsecure = true\n"
      try mirror.write(toFile: worker.folder + "/registries.conf", atomically: true, encoding: .utf8)
    }

    var downloads: Int { (try? WholeFile.read(scratch.path + "/downloads"))?.count { $0 == 0x0A } ?? 0 }
  }

  @Test("a slow image is fetched ahead, shows its progress, outlasts a pause, and then behaves as under docker run")
  func slowImage() async throws {
    let worker = try await TestWorker(gpus: 2, options: ["--keep-memory", "\(Self.memoryGiB - 1)"])
    let image = try await SlowImage(for: worker)
    defer { image.registry.closeInput() }
    let node = try await worker.connect()
    try await node.testedMachine()
    let id: WorkerLeaseID = "abcdef01"
    #expect(try await node.send(.prepare(try worker.lease(id))).outcome == .prepared)
    _ = try await worker.shell(id, "mkdir ~/.cache; echo mine > ~/.cache/own")

    node.post(.prefetch(images: [image.name]))
    try await until { image.downloads == 1 }
    var lease = try worker.lease(id, command: "echo started in $PWD with $FROM_PROFILE", image: image.name)
    node.post(.prepare(lease))
    try await until { try await Self.progress(of: id, on: worker).download?.receivedBytes ?? 0 > 1_000_000 }
    #expect(try await worker.read(.load, of: id).contains(worker.gpus[0].id), "or the renter would sign no readings")
    lease.isPaused = true
    node.post(.prepare(lease))
    lease.isPaused = false
    node.post(.prepare(lease))
    try image.scratch.write("", to: "release")
    #expect(try await node.leaseReport().outcome == .prepared)
    #expect(image.downloads == 1)
    #expect(try Folder.names(in: worker.storage + "/downloads").isEmpty)

    #expect(try await worker.log(of: id, until: "started").hasSuffix("started in /app with yes"))
    let look = "echo $PWD $HOME $FROM_IMAGE $FROM_PROFILE $(greet); cat ~/.cache/model ~/.cache/own /workspace/example"
    #expect(try await worker.shell(id, look) == "/app /root yes yes hello\nweights\nmine\nexample\n")
    try await expectOwnShare(of: id, on: worker)

    // The image is kept for the next lease, which gets it although the registry refuses.
    #expect(try await node.send(.stop(lease: id)).outcome == .stopped)
    try await worker.kill()
    try image.scratch.write("", to: "limited")
    try await worker.start()
    let next = try await worker.connect()
    try await next.testedMachine()
    #expect(try await next.send(.prepare(try worker.lease("abcdef02", image: image.name))).outcome == .prepared)
    #expect(try await worker.shell("abcdef02", "ls ~/.cache") == "model\n")
    try await worker.remove()
    await #expect(throws: ProcessError.self) { try await worker.engine("image", "exists", image.name) }
    _ = try await worker.engine("image", "exists", worker.image)
  }

  @Test("a private image runs only for a lease that has its password")
  func privateImage() async throws {
    let worker = try await TestWorker(gpus: 2)
    let image = try await SlowImage(for: worker)
    defer { image.registry.closeInput() }
    try image.scratch.write("", to: "release")
    try image.scratch.write("Basic " + Data("name:secret".utf8).base64EncodedString(), to: "login")
    // podman sends a login only to the host in the image's name, so the registry acts as a proxy instead of a mirror.
    let port = try String(contentsOfFile: image.scratch.path + "/port", encoding: .utf8)
    let insecure = "[[registry]]\nlocation = 'registry.example.com'\ninsecure = true\n"
    try insecure.write(toFile: worker.folder + "/registries.conf", atomically: true, encoding: .utf8)
    try await worker.kill()
    try await worker.start(proxy: "http://127.0.0.1:\(port)")
    let node = try await worker.connect()
    try await node.testedMachine()
    let login = ["REGISTRY_USERNAME": "name", "REGISTRY_PASSWORD": "secret"]
    let own = try worker.lease("abcdef01", environment: login, image: image.name)
    #expect(try await node.send(.prepare(own)).outcome == .prepared)
    #expect(try await worker.shell("abcdef01", "cat ~/.cache/model") == "weights\n")
    #expect(try await node.send(.prepare(try worker.lease("abcdef02", image: image.name))).outcome != .prepared)
    try await worker.remove()
  }

  private static let memoryGiB = ProcessInfo.processInfo.physicalMemory >> 30

  private static func progress(of lease: WorkerLeaseID, on worker: TestWorker) async throws -> LeaseProgress {
    try WorkerJSON.decode(from: try await worker.read(.progress, of: lease).utf8)
  }

  /// Programs see the lease's own processors and memory, and a kill for lack of memory is explained.
  private func expectOwnShare(of id: WorkerLeaseID, on worker: TestWorker) async throws {
    let limit = try #require(try await Self.progress(of: id, on: worker).memoryLimitBytes)
    let processors = (MachineResources.read().cpus.count + 1) / 2
    let look = "nproc; python3 -c 'import os; print(os.cpu_count())'; awk '/MemTotal/ { print $2 }' /proc/meminfo"
    let figures = try await worker.shell(id, look).split(separator: "\n").compactMap { Int64($0) }
    try #require(figures.count == 3)
    #expect(figures.prefix(2).allSatisfy { $0 == processors })
    #expect(abs(figures[2] - limit >> 10) < 1024)

    let failure = await #expect(throws: Program.Failure.self) {
      try await worker.shell(id, "python3 -c 'b\"x\" * (1 << 31)'")
    }
    #expect(failure?.errorOutput.contains("ran out of memory") == true)
    _ = try await worker.log(of: id, until: "ran out of memory")
    #expect(try await Self.progress(of: id, on: worker).outOfMemoryKills == 1)
  }
}

/// Returns once the condition holds. The suite's time limit ends the wait.
func until(_ condition: () async throws -> Bool) async throws {
  while try await !condition() {
    try Task.checkCancellation()
    _ = try await blocking { poll(nil, 0, 50) }
  }
}
