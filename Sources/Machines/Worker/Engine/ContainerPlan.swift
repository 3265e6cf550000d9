import WorkerProtocol

/// Everything that the container engine is told of a lease's container.
struct ContainerPlan: Equatable {
  /// A file or folder of the machine that the container sees.
  struct Mount: Hashable {
    var source: String
    var target: String
    var isReadOnly = true

    var options: [String] { ["--volume", "\(source):\(target)\(isReadOnly ? ":ro" : "")"] }
  }

  /// A second file for a device of the machine.
  struct DeviceCopy: Equatable {
    var path: String
    /// As `major:minor`.
    var numbers: String
  }

  /// The lease's id.
  var lease: WorkerLeaseID
  /// The worker's storage, by which it finds its own containers.
  var storage: String
  /// The folder with the container's root.
  var root: String
  /// The folder with the worker's programs.
  var tools: String
  var share: ResourceShare
  var mounts: [Mount]
  var gpus: [MachineGPU]
  var network: String
  /// ``ProcessLimits/options``.
  var processLimits: [String]
  /// The ids of its user namespace; nil for the host's own.
  var ids: IDRange?
  var blocksNamespaces = false
  /// What it gets in the place of ``deviceFiles``.
  var deviceCopies: [String: DeviceCopy] = [:]

  /// The label with the storage of a container's worker.
  static let storageLabel = "p2pnode.storage"

  /// The container's name.
  static func name(of lease: WorkerLeaseID) -> String { "p2pnode-\(lease)" }

  /// What the container's prompt shows.
  static func hostname(of lease: WorkerLeaseID) -> String { "lease-\(lease.short(4))" }

  /// What dropbear and package managers need of root's powers; all of them end at the container's own files and processes.
  static let capabilities = [
    "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "NET_BIND_SERVICE", "SETGID", "SETUID",
  ]

  static let noNewPrivileges = ["--security-opt", "no-new-privileges"]

  /// What the container runs.
  static let firstProcess = ["/bin/sh", "\(ContainerFiles.folder)/start"]

  var name: String { Self.name(of: lease) }
  var hostname: String { Self.hostname(of: lease) }

  /// The devices that it gets by their paths.
  var deviceFiles: [String] { Self.devices(of: gpus).filter { $0.hasPrefix("/") } }

  /// The options that both engines take.
  var options: [String] {
    var arguments =
      [
        "--name", name, "--label", "\(Self.storageLabel)=\(storage)",
        "--cap-drop", "all",
        "--cpus", "\(share.milliCPUs / 1000).\(String(share.milliCPUs % 1000 + 1000).dropFirst())",
        "--memory", "\(share.memoryBytes)", "--memory-swap", "\(share.memoryBytes)",
        "--shm-size", "\(share.memoryBytes / 2)", "--pids-limit", "\(share.processes)",
        "--ulimit", "core=0:0", "--log-opt", "max-size=64m",
      ] + processLimits
    if let cpus = share.cpus { arguments += ["--cpuset-cpus", CPUList.text(of: cpus)] }
    arguments += Self.capabilities.flatMap { ["--cap-add", $0] }
    arguments += ([Mount(source: tools, target: ContainerFiles.tools)] + mounts).flatMap(\.options)
    return arguments + Self.options(for: gpus.map(\.withoutHooks), copies: deviceCopies)
  }

  /// The options that give a container these GPUs and no others.
  static func options(for gpus: [MachineGPU], copies: [String: DeviceCopy] = [:]) -> [String] {
    let ids = gpus.filter { $0.access == .dockerOption }.map(\.document.id)
    // NVIDIA's own runtime would add whatever GPUs the variable names. Docker reads its option as a line of CSV.
    let nvidia =
      ids.isEmpty ? ["--env", "NVIDIA_VISIBLE_DEVICES=void"] : ["--gpus", "\"device=\(ids.joined(separator: ","))\""]
    let deviceOptions = devices(of: gpus).flatMap { device -> [String] in
      guard let copy = copies[device] else { return ["--device", device] }
      return ["--volume", "\(copy.path):\(device):dev", "--device-cgroup-rule", "c \(copy.numbers) rw"]
    }
    return nvidia + deviceOptions
  }

  private static func devices(of gpus: [MachineGPU]) -> [String] {
    var devices: Set<String> = []
    for case .devices(let names) in gpus.map(\.access) { devices.formUnion(names) }
    return devices.sorted()
  }
}
