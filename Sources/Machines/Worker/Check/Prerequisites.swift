import Files
import Foundation
import Hardware
import Programs
import WorkerProtocol

/// What a worker needs of its machine, as far as that can be seen without starting a container.
struct Prerequisites {
  /// A program and the Debian package that has it.
  private struct Need {
    var name: String
    var package: String
    var places: [String] = []

    var path: String? { ([name] + places).lazy.compactMap(Program.find).first }
  }

  /// The smallest disk that is worth a lease.
  private static let minimumDiskBytes = 5 * DiskBudget.gigabyte

  /// Keeps renters' shells alive between connections.
  private static let dtach = Need(name: "dtach", package: "dtach")
  private static let userDatabasePackage = "libnss-wrapper"
  private static let openCLPackage = "ocl-icd-libopencl1"

  private let settings: WorkerSettings
  /// The version of podman, if that is the engine and it is too old.
  private let outdatedPodman: ProgramVersion?
  private let needs: [Need]

  /// Asks the installed programs for their versions, once.
  init(_ settings: WorkerSettings) {
    self.settings = settings
    let podman = settings.engine == .podman ? ProgramVersion(of: "podman") : nil
    outdatedPodman = podman.flatMap { $0 < Podman.minimumVersion ? $0 : nil }
    needs = Self.needs(for: settings, isPodmanOutdated: outdatedPodman != nil)
  }

  /// - Parameter router: the public addresses that the node has reported.
  func all(_ inventory: MachineGPUs.Inventory, router: [String]) -> [CheckFinding] {
    let forRent = inventory.gpus.count(where: \.observed.isForRent)
    return rightsAndPrograms + [
      engine, disk(gpus: max(forRent, 1)), share(gpus: max(forRent, 1)), guards(router: router),
    ]
      + gpus(inventory)
  }

  /// Changes when something is replaced that a trial has relied on.
  func fingerprint(_ inventory: MachineGPUs.Inventory) -> String {
    let files = needs.compactMap(\.path) + inventory.gpus.flatMap(\.files).filter { !$0.hasPrefix("/dev/") }
    return Fingerprint.of(files.map(Fingerprint.stamp) + [inventory.driver ?? ""])
  }

  // MARK: Programs

  var rightsAndPrograms: [CheckFinding] {
    let rights =
      geteuid() == 0
      ? CheckFinding("rights", .ok, "root")
      : CheckFinding("rights", .failed, "only root can run containers with GPUs", fix: "use sudo")
    let programs = needs.map { need in
      guard let path = need.path else {
        return CheckFinding(need.name, .failed, "it is not installed", fix: "sudo apt install \(need.package)")
      }
      return CheckFinding(need.name, .ok, path)
    }
    let warnings = missingRecommendations.map { package, consequence in
      CheckFinding(package, .warning, "it is not installed, so \(consequence)", fix: "sudo apt install \(package)")
    }
    return [rights] + programs + warnings
  }

  /// The missing packages without which a machine still sells.
  private var missingRecommendations: [(package: String, consequence: String)] {
    var missing: [(package: String, consequence: String)] = []
    if Self.dtach.path == nil {
      missing.append((Self.dtach.package, "a renter's programs end when the connection is lost"))
    }
    if ContainerTools.userDatabaseLibrary == nil {
      missing.append((Self.userDatabasePackage, "a renter who deletes ~/.ssh can no longer log in"))
    }
    return missing
  }

  /// The Debian packages of what is missing, apart from the GPUs' driver.
  var missingPackages: [String] {
    var packages = Set(needs.filter { $0.path == nil }.map(\.package) + missingRecommendations.map(\.package))
    let needsOpenCL = settings.standIns == nil && ContainerTools.installed([OpenCLDevice.libraryName]).isEmpty
    if needsOpenCL { packages.insert(Self.openCLPackage) }
    // On Debian 13, the daemon only recommends its command.
    if packages.contains("docker.io"), ProgramVersion(ofPackage: "docker-cli") != nil { packages.insert("docker-cli") }
    return packages.sorted()
  }

  private static func needs(for settings: WorkerSettings, isPodmanOutdated: Bool) -> [Need] {
    var needs = [
      Need(name: settings.engine.rawValue, package: settings.engine == .docker ? "docker.io" : "podman"),
      Need(name: "nft", package: "nftables"),
      Need(name: "nsenter", package: "util-linux"),
      Need(name: "setpriv", package: "util-linux"),
      Need(name: "losetup", package: "mount"),
      Need(name: "mkfs.ext4", package: "e2fsprogs"),
      Need(name: "dropbearkey", package: "dropbear-bin"),
      Need(name: "ssh", package: "openssh-client"),
    ]
    needs += ContainerTools.needs.map { Need(name: $0.name, package: $0.package, places: $0.places) }
    // Docker brings its runtime and its network. Advice on those is of no use for a podman that is too old anyway.
    guard settings.engine == .podman, !isPodmanOutdated else { return needs }
    let runtime = settings.runtime ?? "runc"
    let package = URL(fileURLWithPath: runtime).lastPathComponent
    needs.append(Need(name: runtime, package: package, places: settings.runtime == nil ? ["crun"] : []))
    return settings.network == "bridge" ? needs + bridgeNeeds : needs
  }

  /// What podman needs for its own network. Before version 1.10 its helper makes the rules with `iptables`.
  private static var bridgeNeeds: [Need] {
    let places = ["/usr/lib/podman/netavark", "/usr/libexec/podman/netavark"]
    let helper = Need(name: "netavark", package: "netavark", places: places)
    let version = helper.path.flatMap(ProgramVersion.init(of:))
    let needsIPTables = version.map { $0 < ProgramVersion(1, 10) } ?? true
    return [helper] + (needsIPTables ? [Need(name: "iptables", package: "iptables")] : [])
  }

  private var engine: CheckFinding {
    if let version = outdatedPodman {
      return CheckFinding(
        "engine", .failed, "podman \(version) is too old; the worker needs \(Podman.minimumVersion) or later",
        fix: "sudo apt install docker.io, and restart the worker without --engine podman")
    }
    do { _ = try settings.containers.leases(of: settings.storage) } catch {
      let fix = settings.engine == .docker ? "sudo systemctl restart docker" : "check why sudo podman ps fails"
      return CheckFinding("engine", .failed, "\(error)", fix: fix)
    }
    return CheckFinding("engine", .ok, "\(settings.engine) is responding")
  }

  private func guards(router addresses: [String]) -> CheckFinding {
    guard settings.ownerFiles.areGuardsOn else {
      let detail = "the default guards are off, so leases may send mail, reach your router and create namespaces"
      return CheckFinding(CheckFinding.guards, .warning, detail, fix: "sudo p2pnode worker --enable-guards")
    }
    let known = addresses.isEmpty ? "once a peer has named it" : addresses.joined(separator: ", ")
    let router = settings.forbids(.router) ? "no access to your router's public address (\(known))" : nil
    let limits = [settings.currentLimits.summary, router].compactMap(\.self)
    return CheckFinding(CheckFinding.guards, .ok, limits.isEmpty ? "none" : limits.joined(separator: "; "))
  }

  // MARK: Disk, processors and memory

  private func disk(gpus: Int) -> CheckFinding {
    let fix = "free some space in \(settings.storage), or choose another disk with --storage"
    let budget: DiskBudget
    do { budget = try DiskBudget(settings) } catch { return CheckFinding("disk", .failed, "\(error)", fix: fix) }
    let perGPU = budget.leaseBytes(gpus: 1, of: gpus)
    let free = "\(budget.capacity / DiskBudget.gigabyte) GB are available"
    let shares =
      "\(perGPU / DiskBudget.gigabyte) GB for each GPU, \(budget.imageBytes / DiskBudget.gigabyte) GB for images"
    let isChosen = settings.diskGB != nil
    guard isChosen || budget.leaseBytes(gpus: gpus, of: gpus) >= Self.minimumDiskBytes else {
      let minimum = Self.minimumDiskBytes / DiskBudget.gigabyte
      return CheckFinding("disk", .failed, "\(free): \(shares); leases need at least \(minimum) GB", fix: fix)
    }
    // A test network has far more stand-ins than it ever leases at once.
    let leased = settings.standIns == nil ? gpus : 1
    guard budget.leaseBytes(gpus: leased, of: gpus) <= budget.capacity else {
      return CheckFinding("disk", .failed, "\(free), which is less than --disk for \(leased) GPUs", fix: fix)
    }
    guard isChosen || settings.standIns != nil || perGPU >= Self.minimumDiskBytes else {
      return CheckFinding("disk", .warning, "\(free): only \(shares)", fix: fix)
    }
    return CheckFinding("disk", .ok, "\(free): \(shares)")
  }

  private func share(gpus: Int) -> CheckFinding {
    let machine = MachineResources.read()
    guard settings.keptCPUs < machine.cpus.count else {
      let detail = "the machine has \(machine.cpus.count) CPUs, and none is left for leases"
      return CheckFinding("share", .failed, detail, fix: "lower --keep-cpus")
    }
    if let kept = settings.keptMemoryGB, (kept + 1) << 30 > machine.memoryBytes {
      let detail = "the machine has \(machine.memoryBytes >> 30) GiB of memory, and none is left for leases"
      return CheckFinding("share", .failed, detail, fix: "lower --keep-memory")
    }
    let nodes = [Int?](repeating: nil, count: gpus)
    let share = ResourceShare(gpus: [0], memoryNodes: nodes, of: machine, settings: settings)
    let processors = String(format: "%.1f", Double(share.milliCPUs) / 1000)
    return CheckFinding("share", .ok, "\(processors) CPUs and \(share.memoryBytes >> 20) MiB for each GPU")
  }

  // MARK: GPUs

  private func gpus(_ inventory: MachineGPUs.Inventory) -> [CheckFinding] {
    if settings.standIns == nil, WholeFile.kernelText("/proc/sys/kernel/osrelease")?.contains(/[Mm]icrosoft/) == true {
      let detail = "this is WSL, where NVIDIA has no OpenCL for renters' checks and containers cannot get single GPUs"
      return [
        CheckFinding("GPUs", .failed, detail, fix: "install Linux on the machine itself; renting works under WSL")
      ]
    }
    if let failure = inventory.failure {
      let fix =
        settings.standIns.map { "repair \($0)" }
        ?? "check why nvidia-smi or rocm-smi fails; p2pnode devices shows details"
      return [CheckFinding("GPUs", .failed, failure, fix: inventory.needsReboot ? "sudo reboot" : fix)]
    }
    let listed = inventory.gpus.map { "\($0.index) (\($0.id))" }.joined(separator: ", ")
    if inventory.gpus.isEmpty, let problem = inventory.problems.first {
      return [CheckFinding("GPUs", .failed, problem, fix: "use another GPU; p2pnode devices shows details")]
    }
    guard !inventory.gpus.isEmpty else {
      let fix = "install the GPU driver; p2pnode devices shows what each driver reports"
      return [CheckFinding("GPUs", .failed, "no driver reports a GPU", fix: fix)]
    }
    // A fault of some GPUs leaves the others on sale.
    let fault: CheckFinding.Verdict = inventory.gpus.contains(where: \.observed.isForRent) ? .warning : .failed
    var findings = settings.gpus.filter { name in !inventory.gpus.contains { $0.isNamed(name) } }.map {
      CheckFinding("GPUs", fault, "--gpu \($0) does not match any GPU in this machine", fix: "choose from \(listed)")
    }
    findings += inventory.problems.map {
      CheckFinding("GPUs", .warning, $0, fix: "look for Xid errors in sudo dmesg; a reboot may bring the GPU back")
    }
    guard settings.standIns == nil else {
      return findings + [CheckFinding("GPUs", .ok, "\(inventory.gpus.count(where: \.isChosen)) stand-ins")]
    }
    let fit = DriverFit(inventory.gpus.filter(\.isChosen), in: inventory, software: settings.software)
    if let warning = fit?.warning { findings.append(warning) }
    let vendors = Set(inventory.gpus.filter(\.isChosen).compactMap(\.vendor))
    return findings + openCL(for: vendors) + inventory.gpus.map { finding(for: $0, fault: fault) }
  }

  private func finding(for gpu: MachineGPU, fault: CheckFinding.Verdict) -> CheckFinding {
    let name = "GPU \(gpu.index)"
    let board = gpu.document.name
    guard gpu.isChosen else { return CheckFinding(name, .ok, "\(board): not for rent") }
    if case .unavailable(let reason, let fix) = gpu.access {
      return CheckFinding(name, fault, "\(board): \(reason)", fix: fix)
    }
    if gpu.observed.drivesDisplay, settings.gpus.isEmpty {
      let fix = "use --gpu to list the GPUs that you want to rent out"
      return CheckFinding(
        name, .warning, "\(board): it drives a display, which a renter's workload can slow down", fix: fix)
    }
    return CheckFinding(name, .ok, board)
  }

  /// What a renter's capacity check needs. Without it every lease fails.
  private func openCL(for vendors: Set<String>) -> [CheckFinding] {
    var libraries = [(name: OpenCLDevice.libraryName, fix: "sudo apt install \(Self.openCLPackage)")]
    if vendors.contains("AMD") { libraries.append((ContainerTools.amdOpenCL, "sudo apt install rocm-opencl-runtime")) }
    if vendors.contains("NVIDIA") {
      let fix = "sudo apt install nvidia-opencl-icd (Debian), or the driver's libnvidia-compute package (Ubuntu)"
      libraries.append((ContainerTools.nvidiaOpenCL, fix))
    }
    return libraries.map { library in
      guard let path = ContainerTools.installed([library.name]).first else {
        return CheckFinding("OpenCL", .failed, "\(library.name) is not installed", fix: library.fix)
      }
      return CheckFinding("OpenCL", .ok, path)
    }
  }
}
