import Foundation
import WorkerProtocol

/// What the provider has chosen for its worker.
public struct WorkerSettings: Sendable {
  /// The path of the Unix socket on which the node reaches the worker.
  public var socket: String
  /// The group whose members may use the socket; nil for root alone.
  public var group: String?
  /// The folder with everything that leases leave on the machine.
  public var storage: String
  /// What runs the containers.
  public var engine: EngineKind
  /// The OCI runtime; nil for the engine's own choice.
  public var runtime: String?
  /// The images that are kept on this machine. The first one is for renters who name none.
  public var images = [SoftwareTable().defaultImage]
  /// The versions that suit each driver.
  public var software = SoftwareTable()
  /// The engine's network for containers: `bridge`, `slirp4netns`, `none`, or one that the provider has made.
  public var network = "bridge"
  /// The DNS servers of containers; empty for the machine's own.
  public var nameServers: [String] = []
  /// What leases may do with the network and the kernel.
  public var guards = GuardSettings()
  /// The disk of a lease for each GPU in GB; nil for an equal share of what is free.
  public var diskGB: Int64?
  /// The disk space that leases leave for images in GB; nil to derive it from what is free.
  public var imageSpaceGB: Int64?
  /// The ids or numbers of the GPUs that are for rent; empty for all.
  public var gpus: [String] = []
  /// The logical processors that no lease gets.
  public var keptCPUs = 0
  /// The memory that no lease gets in GiB; nil for a sixteenth.
  public var keptMemoryGB: Int64?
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
  /// The owner's decisions, which also apply to a check in a storage of its own.
  let ownerFiles: OwnerFiles

  /// Settings with the default values.
  ///
  /// - Parameter engine: nil for the engine that runs the storage's leases, or else the one that is installed.
  public init(socket: String, storage: String, program: String, engine: EngineKind? = nil) {
    self.socket = socket
    // Containers have to find it from wherever their engine runs.
    self.storage = URL(fileURLWithPath: storage).standardizedFileURL.path
    self.program = program
    ownerFiles = OwnerFiles(storage: self.storage)
    self.engine = engine ?? Self.engineInUse(in: self.storage) ?? .installed
  }

  /// The engine that has containers of a storage's leases. Another engine would take them for gone.
  static func engineInUse(in storage: String) -> EngineKind? {
    let folders = (try? LeaseFolder.all(in: storage)) ?? []
    return folders.lazy.compactMap { (try? $0.madeWith.load())?.engine }.first
  }

  var containers: any ContainerEngine { engine.engine(runtime: runtime, storage: storage) }

  var runtimeInUse: String { runtime ?? containers.defaultRuntime }

  /// Whether containers may have a kernel of their own, as with gVisor and Kata.
  var isSandbox: Bool {
    !["runc", "crun", "nvidia"].contains(URL(fileURLWithPath: runtime ?? "runc").lastPathComponent)
  }

  var supportsUserNamespaces: Bool { engine == .podman && !isSandbox }

  /// The DNS servers for a container that starts now.
  var currentNameServers: [String] { nameServers.isEmpty ? NameServers.ofMachine() : nameServers }
}
