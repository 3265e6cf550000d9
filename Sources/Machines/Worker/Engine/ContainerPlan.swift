/// Everything that the container engine is told of a lease's container.
struct ContainerPlan: Equatable {
  /// A file or folder of the machine that the container sees.
  struct Mount: Equatable {
    var source: String
    var target: String
    var isReadOnly = true
  }

  /// The lease's id.
  var lease: String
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

  /// The label with the storage of a container's worker.
  static let storageLabel = "p2pnode.storage"

  /// The container's name.
  static func name(of lease: String) -> String { "p2pnode-\(lease)" }

  /// What the container's prompt shows.
  static func hostname(of lease: String) -> String { "lease-\(lease.prefix(4))" }

  /// What dropbear and package managers need of root's powers; all of them end at the container's own files and processes.
  static let capabilities = [
    "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "NET_BIND_SERVICE", "SETGID", "SETUID",
  ]

  static let noNewPrivileges = ["--security-opt", "no-new-privileges"]

  /// What the container runs.
  static let firstProcess = ["/bin/sh", "\(ContainerFiles.folder)/start"]

  var name: String { Self.name(of: lease) }
  var hostname: String { Self.hostname(of: lease) }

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
    for mount in [Mount(source: tools, target: ContainerFiles.tools)] + mounts {
      arguments += ["--volume", "\(mount.source):\(mount.target)\(mount.isReadOnly ? ":ro" : "")"]
    }
    return arguments + Self.options(for: gpus)
  }

  /// The options that give a container these GPUs and no others.
  static func options(for gpus: [MachineGPU]) -> [String] {
    var devices: Set<String> = []
    var ids: [String] = []
    for gpu in gpus {
      switch gpu.access {
      case .devices(let names): devices.formUnion(names)
      case .dockerOption: ids.append(gpu.document.id)
      case .standIn, .unavailable: break
      }
    }
    // NVIDIA's own runtime would add whatever GPUs the variable names. Docker reads its option as a line of CSV.
    let nvidia =
      ids.isEmpty ? ["--env", "NVIDIA_VISIBLE_DEVICES=void"] : ["--gpus", "\"device=\(ids.joined(separator: ","))\""]
    return nvidia + devices.sorted().flatMap { ["--device", $0] }
  }
}
