import Foundation

/// What the provider has chosen for its worker.
public struct WorkerSettings: Sendable {
  /// The path of the Unix socket on which the node reaches the worker.
  public var socket: String
  /// The group whose members may use the socket; nil for root alone.
  public var group: String?
  /// The folder with everything that leases leave on the machine.
  public var storage: String
  /// What runs the containers.
  public var engine = EngineKind.installed
  /// The OCI runtime; nil for the engine's own choice.
  public var runtime: String?
  /// The images that renters get without a download, if they are on this machine; the first one is for those who name none.
  public var images = [usualImage]
  /// The engine's network for containers: `bridge`, `slirp4netns`, `none`, or one that the provider has made.
  public var network = "bridge"
  /// Servers that containers ask for names.
  public var nameServers = ["1.1.1.1", "9.9.9.9"]
  /// The disk of a lease for each GPU in GB; nil for an equal share of what is free.
  public var diskGB: Int64?
  /// A file with GPUs that do not exist; nil for the machine's own.
  public var standIns: String?
  /// What runs on each GPU that nobody rents: a command of this machine, or with an image the image's arguments.
  public var idleCommand: String?
  /// The image of the idle work.
  public var idleImage: String?
  /// The GPUs that do idle work; empty for all.
  public var idleGPUs: [String] = []
  /// The path of this program.
  public var program: String

  /// The image when the provider names none.
  public static let usualImage = "docker.io/library/debian:stable-slim"

  /// Settings with the usual values.
  public init(socket: String, storage: String, program: String) {
    self.socket = socket
    // Containers have to find it from wherever their engine runs.
    self.storage = URL(fileURLWithPath: storage).standardizedFileURL.path
    self.program = program
  }

  /// The size of a new lease's disk. A quarter of what is free stays so, for images and for the machine.
  func diskBytes(gpus: Int, of all: Int) -> Int64 {
    if let diskGB { return diskGB * 1_000_000_000 * Int64(gpus) }
    var status = statvfs()
    statvfs(storage, &status)
    let free = Int64(clamping: UInt64(status.f_bavail) * UInt64(status.f_frsize))
    // The leases that run have reserved theirs already.
    let reserved = LeaseFolder.all(in: storage).reduce(Int64(0)) { total, folder in
      var status = stat()
      return stat(folder.diskImage, &status) == 0 ? total + Int64(status.st_blocks) * 512 : total
    }
    return (free + reserved) / 4 * 3 * Int64(gpus) / Int64(all)
  }

  var containers: any ContainerEngine { engine.engine(runtime: runtime, storage: storage) }

  /// Whether containers may have a kernel of their own, as with gVisor and Kata.
  var isSandbox: Bool {
    !["runc", "crun", "nvidia"].contains(URL(fileURLWithPath: runtime ?? "runc").lastPathComponent)
  }

  var firewall: FirewallRules {
    FirewallRules(nameServers: nameServers, machineNetworks: MachineNetworks.all())
  }
}
