import Foundation
import NodeAPI
import Synchronization
import Worker
import WorkerProtocol

/// One `p2pnode worker` with stand-in GPUs and real containers, over all its restarts. All that it runs and keeps is
/// wiped when this process ends, however it ends.
public final class WorkerProcess: Sendable {
  /// Its socket.
  public let socket: String
  /// Its storage.
  public let storage: String
  /// Its options, apart from the socket.
  public let options: [String]

  private let command: [String]
  private let log: ProcessLog
  private let process = Mutex<ChildProcess?>(nil)
  private let cleaner: ChildProcess

  /// The other runtime that podman may choose refuses some machines' control groups.
  private static let runtime = "runc"
  /// How long a worker may take until it is ready, and until all its leases are wiped.
  private static let timeout = Duration.seconds(120)

  /// Waits for the end of its input, which is a pipe from this process, and then until the worker has let go. The storage
  /// is removed here because it belongs to root.
  private static let cleaning = """
    cat > /dev/null
    rm -f "$1"
    shift
    flock "$0/worker.lock" true && "$@" --clear && rm -rf --one-file-system "$0"
    """

  /// Whether workers start through sudo. `scripts/testnet` sets the variable once it has asked the user and tried them.
  private static let usesSudo = ProcessInfo.processInfo.environment["P2PNODE_SUDO_WORKERS"] != nil
  /// What precedes a command that needs root. A child in the background cannot ask for a password.
  private static let asRoot = usesSudo ? ["/usr/bin/env", "sudo", "--non-interactive"] : []

  /// The options that let this user's node connect to a worker that runs as root.
  private static var accessOptions: [String] {
    guard usesSudo, let group = getgrgid(getegid()) else { return [] }
    return ["--group", String(cString: group.pointee.gr_name)]
  }

  /// Why no worker can run here; nil where one can. The variable has the verdict of `scripts/prepare-containers`.
  public static var obstacle: String? {
    if let reason = ProcessInfo.processInfo.environment["P2PNODE_NO_CONTAINERS"] { return reason }
    if usesSudo { return nil }
    var settings = WorkerSettings(socket: "", storage: "/", program: "", engine: .podman)
    settings.runtime = runtime
    return MachineCheck.obstacle(settings)
  }

  /// Makes the image of the containers, unless there is one of the same recipe.
  ///
  /// - Returns: its name.
  public static func makeImage() async throws(ProcessError) -> String {
    if let obstacle { throw .noContainers(obstacle) }
    let script = URL(fileURLWithPath: #filePath + "/../../../scripts/testnet-image").standardized.path
    let output = try await ChildProcess.run([script], within: .seconds(300))
    return String(output.split(separator: "\n").last ?? "")
  }

  /// So many stand-ins of the class `h100-sxm-80g`.
  public static func standIns(_ count: Int) -> [LeasedGPUDocument] {
    (1...count).map { LeasedGPUDocument(id: "stand-in-\($0)", name: "NVIDIA H100 80GB HBM3", memoryMib: 81_559) }
  }

  /// The stand-in GPUs of a former run in the same directory.
  public static func keptGPUs(in directory: String) -> [LeasedGPUDocument] {
    let data = FileManager.default.contents(atPath: standInFile(in: directory))
    return data.flatMap { try? NodeJSON.decode([LeasedGPUDocument].self, from: $0) } ?? []
  }

  private static func standInFile(in directory: String) -> String { "\(directory)/stand-ins.json" }

  /// A worker for this machine with its files in `directory`, not started yet.
  public convenience init(
    executable: String, directory: String, image: String, gpus: [LeasedGPUDocument], options: [String] = []
  ) throws(ProcessError) {
    let standIns = Self.standInFile(in: URL(fileURLWithPath: directory).path)
    do { try NodeJSON.encode(gpus).write(to: URL(fileURLWithPath: standIns), options: .atomic) } catch {
      throw .system("write", path: standIns, reason: error.localizedDescription)
    }
    let own = ["--runtime", Self.runtime, "--image", image, "--stand-in", standIns, "--disk", "1"]
    try self.init(command: [executable], directory: directory, options: own + options)
  }

  /// A worker with any options and its files in `directory`, not started yet.
  ///
  /// - Parameter command: the words that run `p2pnode`, the first of which is a path.
  /// - Parameter file: one more file to wipe.
  public init(command: [String], directory: String, options: [String], alsoRemoving file: String = "")
    throws(ProcessError)
  {
    // The node takes only an absolute path.
    let directory = URL(fileURLWithPath: directory).path
    socket = "\(directory)/worker.sock"
    storage = "\(directory)/worker"
    log = ProcessLog(path: "\(directory)/worker.log")
    self.options = ["--storage", storage] + Self.accessOptions + options
    let worker = command + ["worker"] + self.options
    self.command = Self.asRoot + worker
    let cleaning = Self.asRoot + ["/bin/sh", "-c", Self.cleaning, storage, file] + worker
    cleaner = try ChildProcess(
      executable: cleaning[0], arguments: Array(cleaning.dropFirst()),
      environment: ProcessInfo.processInfo.environment, output: try log.open())
  }

  /// The process's id; nil while it does not run.
  public var identifier: Int32? { process.withLock { $0?.exit == nil ? $0?.identifier : nil } }

  /// The last lines of its log.
  public var logTail: String { log.tail() }

  /// Starts the worker with some more variables, and waits until it has run its trial lease.
  public func start(environment: [String: String] = [:]) async throws {
    // The worker's only line on standard output says that it is ready.
    let output = ProcessLog(path: log.path + ".ready")
    unlink(output.path)
    let child = try ChildProcess(
      executable: command[0], arguments: command.dropFirst() + ["--stop-with-stdin", "--socket", socket],
      environment: ProcessInfo.processInfo.environment.merging(environment) { $1 }, output: try output.open(),
      error: try log.open())
    process.withLock { $0 = child }
    let deadline = ContinuousClock.now + Self.timeout
    while output.tail().isEmpty {
      guard child.exit == nil, .now < deadline else {
        throw ProcessError.failed("the worker", exit: child.exit, tail: logTail)
      }
      try await Task.sleep(for: .milliseconds(20))
    }
  }

  /// Kills the worker; its leases go on.
  public func kill() async {
    let child = process.withLock { $0 }
    child?.send(SIGKILL)
    _ = await child?.waitForExit(atMost: Self.timeout)
  }

  /// The processes that a field of the engine's names for each running container, such as `.State.Pid`.
  ///
  /// - Parameter lease: leaves out the containers of other leases, which may still serve their files.
  public func containerProcesses(_ field: String, of lease: String = "") async throws(ProcessError) -> [Int32] {
    let filters = ["--filter", "label=p2pnode.storage=\(storage)", "--filter", "name=p2pnode-\(lease)"]
    let names = try await ChildProcess.run(["podman", "ps", "--quiet"] + filters)
    var found: [Int32] = []
    for name in names.split(separator: "\n") {
      // It may be gone by now.
      let text = try? await ChildProcess.run([
        "podman", "container", "inspect", "--format", "{{\(field)}}", String(name),
      ])
      if let process = text.flatMap({ Int32($0) }), process > 0 { found.append(process) }
    }
    return found
  }

  /// Stops the worker and wipes all its leases, even when the task is cancelled.
  ///
  /// - Returns: what went wrong; nil for a clean stop.
  public func stop() async -> String? {
    process.withLock { $0 }?.closeInput()
    cleaner.closeInput()
    let exit = await cleaner.waitForExit(atMost: Self.timeout)
    return exit == .status(0) ? nil : "\(ProcessError.failed("wiping the leases", exit: exit, tail: logTail))"
  }
}
