import Foundation
import GPUChecks
import Market
import NodeAPI
import NodeProcesses
import Programs
import Synchronization
import WorkerProtocol

@testable import Worker

/// A process `p2pnode worker` with GPUs that do not exist and a storage of its own. All of it is gone when the test's process ends,
/// however it ends.
final class TestWorker: Sendable {
  /// A lease's worker did not do what a test needs.
  struct Failure: Error, CustomStringConvertible {
    let description: String
  }

  let gpus: [LeasedGPUDocument]
  let folder: String
  let image: String
  private let kind: EngineKind
  private let runtime: String
  private let network: String
  private let environment: [String: String]
  private let options: [String]
  private let internet: TestInternet?
  private let process = Mutex<ChildProcess?>(nil)
  private let cleaner: ChildProcess

  /// In a folder that the worker has to make.
  var socket: String { folder + "/sockets/worker.sock" }
  var storage: String { folder + "/storage" }
  private var key: String { folder + "/key" }

  private static let program = {
    let bundle = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
    return URL(fileURLWithPath: bundle).deletingLastPathComponent().appendingPathComponent("p2pnode").path
  }()

  /// Runs a docker daemon of its own if that is the engine, in a network without a way out. Waits for the end of its input,
  /// and then until no worker uses the storage.
  private static let cleaning = """
    if [ "$3" = docker ]; then
      unshare --net dockerd --data-root "$1/docker" --exec-root "$1/run" --pidfile "$1/pid" --host "$DOCKER_HOST" &
    fi
    cat > /dev/null
    for try in 1 2 3 4 5 6 7 8 9 10; do
      "$0" worker --engine "$3" --runtime "$2" --storage "$1/storage" --clear && break
      sleep 1
    done
    [ -z "$!" ] || { kill $!; wait; }
    rm -rf "$1" "/etc/cdi/$(basename "$1").yaml"
    """

  /// Starts a worker on a machine with so many GPUs.
  ///
  /// - Parameter device: the file in ``folder`` that stands for a GPU. The GPUs then come from a driver, which is none,
  ///   and into the container as the engine's devices; without it, files stand in for them.
  /// - Parameter isSandbox: whether gVisor runs the containers.
  /// - Parameter internet: the network that it runs in; nil for this machine's.
  init(
    gpus count: Int, engine: EngineKind = .podman, isSandbox: Bool = false, device: String? = nil,
    internet: TestInternet? = nil, options: [String] = []
  ) async throws {
    let prefix = device == nil ? "GPU-test-" : "GPU-00000000-0000-4000-8000-00000000000"
    gpus = (0..<count).map { LeasedGPUDocument(id: "\(prefix)\($0)", name: "NVIDIA H100 80GB HBM3", memoryMib: 81_559) }
    folder = FileManager.default.temporaryDirectory.path + "/p2pnode-worker-\(UInt32.random(in: 0...(.max)))"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
    var environment = ProcessInfo.processInfo.environment
    if device != nil { environment.merge(["LD_LIBRARY_PATH": folder, "FAKE_NVML": folder + "/machine"]) { $1 } }
    environment["DOCKER_HOST"] = "unix://\(folder)/docker.sock"
    environment["CONTAINERS_REGISTRIES_CONF"] = folder + "/registries.conf"
    try "".write(toFile: folder + "/registries.conf", atomically: true, encoding: .utf8)
    self.environment = environment
    self.options = options
    self.internet = internet
    kind = engine
    // With real drivers, a worker asks the machine's DNS servers whether its leases are online.
    network = isSandbox || device != nil ? "none" : "bridge"
    runtime = isSandbox ? folder + "/gvisor" : engine == .podman ? folder + "/runc" : Containers.runtime
    try Self.writeRuntime(in: folder)
    // Debian's gVisor cannot take over a network on recent kernels. It has a loopback address of its own all the same.
    try "#!/bin/sh\nexec /usr/bin/runsc --network=none \"$@\"\n".write(
      toFile: folder + "/gvisor", atomically: true, encoding: .utf8)
    chmod(folder + "/gvisor", 0o755)
    cleaner = try ChildProcess(
      executable: "/usr/bin/env",
      arguments: (internet?.launcher ?? []) + [
        "sh", "-c", Self.cleaning, Self.program, folder, runtime, engine.rawValue,
      ],
      environment: environment, output: FileHandle.nullDevice)
    image = try await WorkerProcess.makeImage()
    if engine == .docker {
      let load = "until docker -H $0 info; do sleep 0.1; done; podman save $1 | docker -H $0 load"
      try await ChildProcess.run(["sh", "-c", load, "unix://\(folder)/docker.sock", image], within: .seconds(120))
    }
    try Program.run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key])
    if let device {
      try describe(device)
    } else {
      try NodeJSON.encode(gpus).write(to: URL(fileURLWithPath: folder + "/gpus.json"))
    }
    try await start()
  }

  /// Puts a library in the place of NVIDIA's, and describes the GPUs to the container engine. Each is a `/dev/null`.
  /// As NVIDIA's toolkit does, the description mounts the driver; PoCL computes in its place.
  private func describe(_ device: String) throws {
    let driver = try PoCLDriver(in: folder)
    try installDriver("550.54.15", cuda: 12040)
    // It fails in a user namespace, as NVIDIA's hooks do under podman 5.
    let hook = """
      #!/bin/sh
      set -- $(/bin/cat /proc/self/uid_map)
      [ $2 = 0 ] || { echo 'config.json: permission denied' >&2; exit 1; }
      """
    try hook.write(toFile: folder + "/hook", atomically: true, encoding: .utf8)
    chmod(folder + "/hook", 0o755)
    // NVIDIA's loader comes first on the machine once CUDA is installed.
    if let loader = Containers.nvidiaLoader {
      try FileManager.default.createSymbolicLink(atPath: folder + "/libOpenCL.so.1", withDestinationPath: loader)
    }
    let cuda = [
      (try driver.cudaLibrary("libcuda.so.550.54.15", answering: 0), ToolkitFile.libraries + "/libcuda.so.550.54.15"),
      (try driver.cudaLibrary("refusing", answering: 804), "/usr/share/refusing-libcuda"),
    ]
    // In a user namespace, a device has to have the same path on the machine.
    let node = "\(folder)/\(device)"
    try Program.run("mknod", ["--mode", "666", node, "c", "1", "3"])
    let text = ToolkitFile.text(
      version: .v1_20, gpus: gpus.map(\.id), node: (node, node), hook: folder + "/hook",
      mounts: driver.mounts + cuda)
    try FileManager.default.createDirectory(atPath: "/etc/cdi", withIntermediateDirectories: true)
    let name = URL(fileURLWithPath: folder).lastPathComponent
    try text.write(toFile: "/etc/cdi/\(name).yaml", atomically: true, encoding: .utf8)
  }

  /// Sets the versions that the driver reports. Running containers have the file mounted, so it is not replaced.
  func installDriver(_ version: String, cuda: Int) throws {
    let boards = gpus.map { "gpu \($0.memoryMib) 700000 0 18 \($0.name)\n" }.joined()
    try "driver \(version)\ncuda \(cuda)\n\(boards)".write(
      toFile: folder + "/machine", atomically: false, encoding: .utf8)
  }

  /// Starts the process, and returns when it serves.
  ///
  /// - Parameter proxy: the server through which it downloads images.
  /// - Parameter extra: options for this start only.
  func start(proxy: String? = nil, adding extra: [String] = []) async throws {
    var environment = environment
    for name in ["HTTP_PROXY", "HTTPS_PROXY"] { environment[name] = proxy ?? environment[name] }
    let log = ProcessLog(path: folder + "/log")
    let standIns = folder + "/gpus.json"
    let options =
      self.options + extra + (FileManager.default.fileExists(atPath: standIns) ? ["--stand-in", standIns] : [])
    let child = try ChildProcess(
      executable: "/usr/bin/env",
      arguments: (internet?.launcher ?? []) + [
        Self.program, "worker", "--stop-with-stdin", "--socket", socket, "--storage", storage, "--image", image,
        "--runtime",
        runtime, "--engine", kind.rawValue, "--network", network, "--disk", "1",
      ] + options, environment: environment, output: try log.open())
    process.withLock { $0 = child }
    try await blocking { [socket] in
      while true {
        if let connection = try SocketFile.connection(to: socket) {
          close(connection)
          return
        }
        guard child.exit == nil else { throw Failure(description: "the worker has ended:\n\(log.tail())") }
        poll(nil, 0, 20)
      }
    }
  }

  /// Kills the process, as a loss of power would.
  func kill() async throws {
    let child = process.withLock { $0 }
    child?.send(SIGKILL)
    guard await child?.waitForExit(atMost: .seconds(20)) != nil else { throw Failure(description: "it does not end") }
  }

  /// A runtime that is the real one, except that it creates no container while the file `broken` exists, and none in
  /// a user namespace while `unmappable` does.
  private static func writeRuntime(in folder: String) throws {
    let script = """
      #!/bin/sh
      for word; do
        [ "$word" = create ] && [ -e \(folder)/broken ] && echo 'libnvidia-ml.so.1 is missing' >&2 && exit 1
        if [ -e \(folder)/unmappable ] && grep -qs uidMappings "$word/config.json"; then
          echo 'permission denied' >&2
          exit 1
        fi
      done
      exec \(Program.find(Containers.runtime) ?? "") "$@"
      """
    try script.write(toFile: folder + "/runc", atomically: true, encoding: .utf8)
    chmod(folder + "/runc", 0o755)
  }

  /// Runs one of the owner's commands, which finds the worker by its socket unless the arguments name a place.
  func command(_ arguments: String...) async throws -> (isSuccess: Bool, output: String) {
    let place = arguments.contains("--storage") || arguments.contains("--socket") ? [] : ["--socket", socket]
    let words = ["-c", #""$@" 2>&1; echo $?"#, "sh", Self.program, "worker"] + place + arguments
    let output = try await blocking { try Program.run("sh", words, within: .seconds(180)) }
    return (output.hasSuffix("\n0\n"), output)
  }

  /// Runs a command of its engine.
  func engine(_ arguments: String...) async throws -> String {
    try await ChildProcess.run(["DOCKER_HOST=unix://\(folder)/docker.sock", kind.rawValue] + arguments)
  }

  /// Wipes everything.
  func remove() async throws {
    process.withLock { $0 }?.closeInput()
    cleaner.closeInput()
    guard await cleaner.waitForExit(atMost: .seconds(60)) == .status(0) else {
      throw Failure(description: "the worker's storage is not wiped:\n\(ProcessLog(path: folder + "/log").tail())")
    }
  }

  // MARK: As the node does

  /// A lease that ends in an hour, to which the test has the key.
  func lease(
    _ id: WorkerLeaseID, gpus: Int64 = 1, command: String? = nil, environment: [String: String]? = nil,
    image: String? = nil,
    milliseconds: TimeSpan = 3_600_000
  ) throws -> WorkerLease {
    let line = try String(contentsOfFile: key + ".pub", encoding: .utf8).trimmingCharacters(in: .newlines)
    let setup = LeaseSetupDocument(image: image, command: command, environment: environment, keys: [line])
    let end = Timestamp(Date()) + milliseconds
    return WorkerLease(lease: id, gpus: gpus, among: self.gpus.map(\.id), endMs: end, setup: setup)
  }

  /// Connects as the node.
  ///
  func connect(as nodeIDs: [String] = ["aa"]) async throws -> ControlConnection {
    let socket = socket
    return try await blocking {
      guard let descriptor = try SocketFile.connection(to: socket) else { throw Failure(description: "nobody listens") }
      return try ControlConnection(descriptor, nodeIDs: nodeIDs)
    }
  }

  // MARK: As the renter does

  /// Runs a command in a lease over ssh.
  func shell(_ lease: WorkerLeaseID, _ command: String) async throws -> String {
    let proxy = "\(Containers.stream) \(socket) \(lease) ssh"
    let options = [
      "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "LogLevel=ERROR", "BatchMode=yes",
      "ProxyCommand=\(proxy)",
    ]
    let arguments = ["-F", "none", "-i", key] + options.flatMap { ["-o", $0] } + ["root@lease", command]
    return try await blocking { try Program.run("ssh", arguments, within: .seconds(60)) }
  }

  /// What a lease's start command has written, up to a line with `end` in it.
  func log(of lease: WorkerLeaseID, until end: String) async throws -> String {
    try await follow(lease, until: end).text
  }

  /// Kills the process while a lease's log is read.
  ///
  /// - Returns: whether the log's stream ends with it.
  func kill(following lease: WorkerLeaseID, after line: String) async throws -> Bool {
    let connection = try await follow(lease, until: line).connection
    try await kill()
    return try await blocking {
      var end = pollfd(fd: connection.descriptor, events: 0, revents: 0)
      return withExtendedLifetime(connection) { poll(&end, 1, 60_000) == 1 }
    }
  }

  private func follow(_ lease: WorkerLeaseID, until end: String) async throws -> (
    text: String, connection: NodeConnection
  ) {
    let socket = socket
    return try await blocking {
      guard let descriptor = try SocketFile.connection(to: socket) else { throw Failure(description: "nobody listens") }
      let connection = NodeConnection(descriptor)
      connection.put(WorkerGreeting.stream(WorkerStream(lease: lease, service: .log)))
      var buffer: [UInt8] = []
      var lines: [String] = []
      while lines.last?.contains(end) != true {
        guard let line = connection.line(isLast: false, from: &buffer) else {
          throw Failure(description: "the log has ended after \(lines)")
        }
        lines.append(String(decoding: line, as: UTF8.self))
      }
      return (lines.joined(separator: "\n"), connection)
    }
  }

  /// What the check finds in a lease of one GPU, and whether that computes the right product.
  func check(_ lease: WorkerLeaseID) async throws -> (found: GPUCheckDocument, isRight: Bool) {
    let arguments = [socket, lease.text, "check"]
    let bytes = try await blocking {
      try Program.output(of: Containers.stream, arguments, input: Array("{\"seed\":7}\n".utf8), within: .seconds(120))
    }
    let line = bytes.prefix { $0 != 0x0A }
    return (
      try NodeJSON.decode(from: Array(line)),
      CapacityCheck(seed: 7, gpu: 0).accepts(bytes.dropFirst(line.count + 1), secret: 1)
    )
  }

  /// Everything that a service sends until it ends.
  func read(_ service: WorkerStream.Service, of lease: WorkerLeaseID) async throws -> String {
    let arguments = [socket, lease.text, service.rawValue]
    return try await blocking { try Program.run(Containers.stream, arguments, within: .seconds(60)) }
  }
}
