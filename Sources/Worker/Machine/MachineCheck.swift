import Foundation
import Hardware
import NodeAPI
import Programs

/// What a worker needs of its machine: whether it is there, and how to get it.
public enum MachineCheck {
  /// One thing that a worker needs.
  public struct Finding: Hashable, Sendable {
    /// Its name.
    public var name: String
    /// What was found; for what is missing, how to get it.
    public var detail: String
    /// Whether the worker can do without it, or has it.
    public var isFine: Bool
  }

  /// Looks at everything.
  public static func all(_ settings: WorkerSettings) -> [Finding] {
    rights() + programs(settings) + [engine(settings)] + disk(settings) + gpus(settings)
  }

  /// What keeps a worker from running leases that it has; nil when nothing does.
  public static func obstacle(_ settings: WorkerSettings) -> String? {
    let missing = (rights() + programs(settings)).filter { !$0.isFine }
    return missing.isEmpty ? nil : missing.map { "\($0.name): \($0.detail)" }.joined(separator: "; ")
  }

  private static func rights() -> [Finding] {
    let isRoot = geteuid() == 0
    return [
      Finding(
        name: "rights", detail: isRoot ? "root" : "only root may run containers with GPUs; use sudo", isFine: isRoot)
    ]
  }

  // MARK: Programs

  /// A program and the Debian package that has it.
  private struct Need {
    var name: String
    var package: String
    var places: [String] = []

    var path: String? { ([name] + places).lazy.compactMap(Program.find).first }
  }

  private static func programs(_ settings: WorkerSettings) -> [Finding] {
    var needs = [
      Need(name: settings.engine.rawValue, package: settings.engine == .docker ? "docker.io" : "podman"),
      Need(name: "nft", package: "nftables"),
      Need(name: "nsenter", package: "util-linux"), Need(name: "setpriv", package: "util-linux"),
      Need(name: "losetup", package: "mount"),
      Need(name: "mkfs.ext4", package: "e2fsprogs"), Need(name: "dropbearkey", package: "dropbear-bin"),
    ]
    needs += ContainerTools.needs.map { Need(name: $0.name, package: $0.package, places: $0.places) }
    // Docker brings its runtime and its network.
    if settings.engine == .podman {
      let runtime = settings.runtime ?? "runc"
      needs.append(Need(name: runtime, package: runtime, places: settings.runtime == nil ? ["crun"] : []))
      if settings.network == "bridge" { needs += bridge() }
    }
    return needs.map { need in
      Finding(name: need.name, detail: need.path ?? "apt install \(need.package)", isFine: need.path != nil)
    }
  }

  private static func engine(_ settings: WorkerSettings) -> Finding {
    do { _ = try settings.containers.leases(of: settings.storage) } catch {
      return Finding(name: "engine", detail: "\(error)", isFine: false)
    }
    return Finding(name: "engine", detail: "\(settings.engine) answers", isFine: true)
  }

  /// What podman needs for its own network. Before version 1.10 its helper makes the rules with `iptables`.
  private static func bridge() -> [Need] {
    let places = ["/usr/lib/podman/netavark", "/usr/libexec/podman/netavark"]
    let helper = Need(name: "netavark", package: "netavark", places: places)
    let version = helper.path.flatMap { try? Program.run($0, ["--version"]) } ?? ""
    let numbers = version.split(whereSeparator: { !$0.isNumber }).prefix(2).compactMap { Int($0) }
    let isOld = numbers.lexicographicallyPrecedes([1, 10])
    return [helper] + (isOld ? [Need(name: "iptables", package: "iptables")] : [])
  }

  // MARK: Disk and GPUs

  /// The least that is worth a lease, in GB.
  private static let leastDiskGB: Int64 = 10

  private static func disk(_ settings: WorkerSettings) -> [Finding] {
    var folder = URL(fileURLWithPath: settings.storage)
    while !FileManager.default.fileExists(atPath: folder.path), folder.path != "/" { folder.deleteLastPathComponent() }
    var status = statvfs()
    statvfs(folder.path, &status)
    let free = Int64(clamping: UInt64(status.f_bavail) * UInt64(status.f_frsize)) / 1_000_000_000
    let isFine = free >= min(settings.diskGB ?? leastDiskGB, leastDiskGB)
    let detail =
      "\(free) GB are free in \(folder.path)"
      + (isFine ? "" : "; give it at least \(leastDiskGB), or another --storage")
    return [Finding(name: "disk", detail: detail, isFine: isFine)]
  }

  private static func gpus(_ settings: WorkerSettings) -> [Finding] {
    do {
      if let file = settings.standIns {
        return [Finding(name: "GPUs", detail: "\(try StandInGPUs.read(file).count) stand-ins", isFine: true)]
      }
      let found = try MachineGPUs.ask(settings)
      if found.isEmpty {
        return [
          Finding(
            name: "GPUs", detail: "no driver reports one; p2pnode devices says what each driver answers", isFine: false)
        ]
      }
      return openCL(for: Set(found.map(\.gpu.vendor)))
        + found.map { gpu, access in
          Finding(
            name: "GPU \(gpu.index)", detail: gpu.name + (access == nil ? ": " + obstacle(of: gpu) : ""),
            isFine: access != nil)
        }
    } catch { return [Finding(name: "GPUs", detail: "\(error)", isFine: false)] }
  }

  /// What a renter's capacity check needs: without it every lease fails.
  private static func openCL(for vendors: Set<String>) -> [Finding] {
    let drivers = vendors.sorted().map {
      $0 == "AMD"
        ? (ContainerTools.amdOpenCL, "rocm-opencl-runtime") : (ContainerTools.nvidiaOpenCL, "nvidia-opencl-icd")
    }
    return ([(OpenCLDevice.libraryName, "ocl-icd-libopencl1")] + drivers).map { library, package in
      let path = ContainerTools.installed([library]).first
      return Finding(name: "OpenCL", detail: path ?? "apt install \(package)", isFine: path != nil)
    }
  }

  /// Why a container cannot get a GPU.
  private static func obstacle(of gpu: DeviceDocument) -> String {
    if gpu.partitioned { return "it is cut into instances (MIG) or partitions, and only whole GPUs are leased" }
    if gpu.uuid == nil { return "its driver gives it no unchanging id" }
    let isAMD = gpu.vendor == "AMD"
    let command =
      isAMD
      ? "amd-ctk cdi generate --output=/etc/cdi/amd.json" : "nvidia-ctk cdi generate --output=/etc/cdi/nvidia.yaml"
    return "containers do not know it; install the maker's container toolkit and run \(command)"
  }
}
