import ArgumentParser
import Foundation
import NodeFiles
import Programs
import Worker
import WorkerProtocol

/// Where a worker is.
package struct WorkerLocation: ParsableArguments {
  static let defaultSocket = "/run/p2pnode/worker.sock"
  package static let defaultStorage = "/var/lib/p2pnode-worker"

  @Option(
    help: ArgumentHelp("The Unix socket for the node (default: \(defaultSocket)).", valueName: "path"),
    completion: .file())
  package var socket: String?

  @Option(
    help: ArgumentHelp("The folder for the leases' disks (default: \(defaultStorage)).", valueName: "dir"),
    completion: .directory)
  package var storage: String?

  package init() {}
}

/// How a worker runs its machine.
package struct WorkerOptions: ParsableArguments {
  @Option(help: ArgumentHelp("The group whose members may use the socket (default: only root).", valueName: "name"))
  var group: String?

  @Option(
    help: ArgumentHelp("What runs the containers (default: podman 4.3 or later, else docker).", valueName: "name"))
  package var engine: EngineChoice?

  @Option(
    help: ArgumentHelp("The OCI runtime: runc, runsc (gVisor), kata; in a cluster, a runtime class.", valueName: "name")
  )
  var runtime: String?

  @Option(
    help: ArgumentHelp(
      "An image to keep downloaded. The first is used when a renter names none (default: \(SoftwareTable().defaultImage)).",
      valueName: "name"))
  package var image: [String] = []

  @Option(
    help: ArgumentHelp("The engine's network for containers, such as bridge (default) or none.", valueName: "name"))
  package var network: String?

  @Option(help: ArgumentHelp("A DNS server for containers (default: the machine's own).", valueName: "address"))
  var dns: [String] = []

  @Option(help: ArgumentHelp("A GPU to rent out, by its id or number (default: all).", valueName: "id"))
  var gpu: [String] = []

  @Option(help: ArgumentHelp("How many logical processors to keep for yourself (default: 0).", valueName: "count"))
  var keepCpus: Int?

  @Option(help: ArgumentHelp("How much memory to keep for yourself, in GiB (default: a sixteenth).", valueName: "gib"))
  var keepMemory: Int64?

  @Option(
    help: ArgumentHelp(
      "A lease's disk space per GPU, in GB (default: an equal share of the free space).", valueName: "gb"))
  var disk: Int64?

  @Option(help: ArgumentHelp("The disk space to reserve for images, in GB.", valueName: "gb"))
  var imageSpace: Int64?

  @Option(
    help: ArgumentHelp("For a test network: lease the imaginary GPUs in this file.", valueName: "file"),
    completion: .file())
  package var standIn: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Idle work: a command for each GPU that nobody rents, or the arguments of --idle-image.", valueName: "command"))
  var idle: String?

  @Option(help: ArgumentHelp("Idle work: an image for each GPU that nobody rents.", valueName: "name"))
  var idleImage: String?

  @Option(help: ArgumentHelp("A GPU that does idle work (default: all that are for rent).", valueName: "id"))
  var idleGpu: [String] = []

  @OptionGroup(title: "Guards") var guards: GuardOptions
  @OptionGroup(title: "With --engine kubernetes") var cluster: ClusterOptions

  package init() {}

  /// Whether any option is given that changes the result of a check.
  var affectsCheck: Bool {
    let single: [Any?] = [engine, runtime, network, keepCpus, keepMemory, disk, imageSpace, standIn]
    return single.contains { $0 != nil } || !(image + dns + gpu).isEmpty || guards.settings != GuardSettings()
  }

  package func validate() throws {
    try validateEngine()
    for (name, size) in [("--disk", disk), ("--image-space", imageSpace), ("--keep-memory", keepMemory)] {
      guard let size, !(1...1_000_000).contains(size) else { continue }
      throw ValidationError("\(name) is \(size); allowed: 1 to 1000000")
    }
    if network == "none", !guards.onlyTo.isEmpty { throw ValidationError("--only-to contradicts --network none") }
    if let keepCpus, keepCpus < 0 { throw ValidationError("--keep-cpus is \(keepCpus); allowed: 0 or more") }
    if let server = dns.first(where: { !NameServers.isUsable($0) }) {
      throw ValidationError("--dns is \"\(server)\"; allowed: an IP address that is not on loopback")
    }
  }

  package func settings(socket: String, storage: String) throws -> WorkerSettings {
    // The owner's commands find the socket from any directory.
    let socket = URL(fileURLWithPath: socket).path
    var settings = WorkerSettings(socket: socket, storage: storage, program: Program.ownPath, engine: engine?.local)
    settings.group = group
    settings.runtime = runtime
    settings.software = try .load()
    settings.images = image.isEmpty ? [settings.software.defaultImage] : image
    if let network { settings.network = network }
    settings.nameServers = dns
    settings.guards = guards.settings
    settings.gpus = gpu
    settings.keptCPUs = keepCpus ?? 0
    settings.keptMemoryGB = keepMemory
    settings.diskGB = disk
    settings.imageSpaceGB = imageSpace
    settings.standIns = standIn
    settings.idleCommand = idle
    settings.idleImage = idleImage
    settings.idleGPUs = idleGpu
    return settings
  }
}
