import ArgumentParser
import Foundation
import NodeAPI
import Worker

/// `p2pnode worker`: runs leases in containers for the node of this machine.
struct WorkerCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "worker",
    abstract: "Run the leases that this machine's node has sold, in containers.",
    discussion: """
      It needs root; the node does not. When it ends, the leases go on: start it again, and it takes them up. \
      p2pnode worker --check says what is missing.
      """)

  @Option(help: ArgumentHelp("The Unix socket for the node.", valueName: "path"), completion: .file())
  var socket = "/run/p2pnode/worker.sock"

  @Option(help: ArgumentHelp("The group whose members may use the socket (default: root alone).", valueName: "name"))
  var group: String?

  @Option(help: ArgumentHelp("The folder for the leases' disks.", valueName: "dir"), completion: .directory)
  var storage = "/var/lib/p2pnode-worker"

  @Option(help: ArgumentHelp("What runs the containers (default: the first that is installed).", valueName: "name"))
  var engine: EngineKind?

  @Option(help: ArgumentHelp("The OCI runtime: runc, runsc (gVisor), kata (default: the engine's).", valueName: "name"))
  var runtime: String?

  @Option(
    help: ArgumentHelp(
      "An image that leases start with at once; the first is for renters who name none (default: \(WorkerSettings.usualImage)).",
      valueName: "name"))
  var image: [String] = []

  @Option(help: ArgumentHelp("The engine's network for containers, such as bridge or none.", valueName: "name"))
  var network = "bridge"

  @Option(
    name: .customLong("disk"),
    help: ArgumentHelp("A lease's disk for each GPU in GB (default: an equal share of what is free).", valueName: "gb"))
  var diskGB: Int64?

  @Option(
    help: ArgumentHelp("Lease the GPUs in this file, which do not exist: for a test network.", valueName: "file"),
    completion: .file())
  var standIn: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Idle work: a command for each GPU that nobody rents, or the arguments of --idle-image.", valueName: "command"))
  var idle: String?

  @Option(help: ArgumentHelp("Idle work: an image for each GPU that nobody rents.", valueName: "name"))
  var idleImage: String?

  @Option(help: ArgumentHelp("A GPU that does idle work (default: all).", valueName: "id"))
  var idleGpu: [String] = []

  @Flag(help: "Say what this machine has for leases and what is missing, and leave.")
  var check = false

  @Option(
    help: ArgumentHelp(
      "Take the machine out of service, and leave: its offers go, and its leases end with this reason.",
      valueName: "reason"))
  var drain: String?

  @Flag(help: "Put a drained machine back into service, and leave.")
  var resume = false

  @Flag(help: "Stop and wipe all leases of the storage folder, and leave.")
  var clear = false

  @Flag(help: "Stop when standard input closes: for a program that starts workers and must not leave any behind.")
  var stopWithStdin = false

  func validate() throws {
    if let diskGB, !(1...1_000_000).contains(diskGB) {
      throw ValidationError("--disk is \(diskGB); allowed: 1 to 1000000 GB")
    }
    guard [check, clear, resume, drain != nil].count(where: \.self) <= 1 else {
      throw ValidationError("several of --check, --clear, --drain and --resume are given; allowed: one")
    }
  }

  func run() async throws {
    let program = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? "p2pnode"
    var settings = WorkerSettings(socket: socket, storage: storage, program: program)
    settings.group = group
    if let engine { settings.engine = engine }
    settings.runtime = runtime
    if !image.isEmpty { settings.images = image }
    settings.network = network
    settings.diskGB = diskGB
    settings.standIns = standIn
    (settings.idleCommand, settings.idleImage, settings.idleGPUs) = (idle, idleImage, idleGpu)
    if check { return try Self.show(MachineCheck.all(settings)) }
    do {
      if drain != nil || resume {
        try DrainNote(in: settings.storage).set(drain)
        let next = resume ? "in service: place its offers again" : "drained: --resume puts it back into service"
        return try Terminal.put("The machine is \(next).", to: .output)
      }
      let worker = try WorkerHost(settings) { Terminal.write(TerminalText.clean($0), to: .error) }
      if clear { return try worker.clear() }
      try worker.start()
      try Terminal.put("ready: \(socket)", to: .output)
      if stopWithStdin { return Self.waitForEndOfInput() }
      try await Task.sleep(for: .seconds(1_000_000_000))
    } catch {
      Terminal.write("error: \(TerminalText.clean("\(error)"))", to: .error)
      throw ExitCode.failure
    }
  }

  private static func show(_ findings: [MachineCheck.Finding]) throws {
    let width = findings.map(\.name.count).max() ?? 0
    for finding in findings {
      let name = finding.name.padding(toLength: width, withPad: " ", startingAt: 0)
      let line = "\(finding.isFine ? "ok     " : "missing")  \(name)  \(finding.detail)"
      try Terminal.put(TerminalText.clean(line), to: .output)
    }
    if findings.contains(where: { !$0.isFine }) { throw ExitCode.failure }
  }

  private static func waitForEndOfInput() {
    var part = [UInt8](repeating: 0, count: 4096)
    while true {
      let count = read(STDIN_FILENO, &part, part.count)
      if count == 0 || count < 0 && errno != EINTR { return }
    }
  }
}

extension EngineKind: ExpressibleByArgument {}

/// `p2pnode inside`: what the worker runs in a lease's container, where it sees what the renter sees.
struct InsideCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "inside", abstract: "Check the GPUs of the container that this runs in.", shouldDisplay: false)

  @Option(help: "The seed of the capacity check.")
  var seed: UInt64?

  @Flag(help: "Join standard input and output to the container's ssh server instead.")
  var ssh = false

  func run() async throws {
    if ssh { return try InsideRelay.run() }
    try FileHandle.standardOutput.write(contentsOf: await InsideView.check(seed: seed))
  }
}
