import Files
import Foundation
import Programs
import WorkerProtocol

/// Building a container from an image, a disk and a share of the machine, and starting it.
extension LeaseRunner {
  enum Purpose {
    case lease
    /// Like a lease, but with a small disk and a verbose ssh server.
    case trial
    /// Reading the `/workspace` of a lease that is over.
    case fetching
  }

  private static let trialDiskBytes: Int64 = 256 << 20

  /// - Parameters:
  ///   - isNew: false keeps what the container has changed of its image. So does a kept disk with the same image.
  ///   - minimumDiskBytes: the least size of the disk, if the lease has none yet.
  func launch(
    _ wanted: MadeContainer, for purpose: Purpose, on gpus: [MachineGPU], isNew: Bool = true,
    minimumDiskBytes: Int64? = nil, _ cancellation: Program.Cancellation
  ) throws {
    let settings = shared.settings
    let disk = LeaseDisk(folder: folder)
    if isNew {
      try disk.detachRoot()
      try engine.remove(imageHolder)
    }
    let imageFiles = try holdImage(of: wanted, isKnown: !isNew, cancellation)
    let image = try engine.image(heldBy: imageHolder)
    let fit = DriverFit(gpus, in: shared.machine.inventory, software: settings.software)
    if isNew, wanted.image != settings.images[0] {
      try fit?.check(image: wanted.image, variables: image.environment.merging(wanted.setup.environment ?? [:]) { $1 })
    }
    var container = wanted
    container.engine = settings.engine
    container.imageId = image.id
    container.workingDirectory = image.workingDirectory
    if isNew { container.home = image.home(in: imageFiles) }

    let forRent = gpusForRent(including: gpus)
    if purpose == .lease, isNew { try disk.reserveBlocks() }
    try disk.attach(
      bytes: purpose == .trial
        ? Self.trialDiskBytes
        : DiskBudget(settings).leaseBytes(gpus: gpus.count, of: forRent.count, promisedBytes: minimumDiskBytes))
    // What the start needs to write has a place, also when the renter has filled the disk.
    disk.release()
    defer { disk.reserve() }
    if purpose == .fetching {
      try disk.keepChangesInMemory()
    } else if isNew {
      try KeptLayer(folder: folder).take(forImage: image.id)
    }
    try disk.mountRoot(on: imageFiles)
    // After the end the image is the provider's, whose files must not pass for the renter's.
    let layers = purpose == .fetching ? [] : ["/workspace", container.home].compactMap { $0 }
    try disk.mountWorkspace(
      on: layers.filter { ImageDetails.isPlainFolder($0, in: imageFiles) }.map { imageFiles + $0 })

    let share = share(for: gpus, among: forRent)
    container.allocation = allocation(of: share, disk: disk)
    let limits = container.limits ?? settings.currentLimits
    container.limits = limits
    let addresses = ChangingAddresses(for: limits, in: shared)
    // DNS would be a way around a list of destinations.
    let nameServers = limits.internet == .listed ? [] : settings.currentNameServers
    try writeScripts(
      for: container, image: image, share: share, constraints: fit?.constraints(in: wanted.image),
      logsConnections: purpose == .trial)
    try folder.put(DriverSetup.script(for: gpus.compactMap(\.driverSetup)), as: ContainerFiles.driverScript)
    let plan = ContainerPlan(
      lease: lease, storage: settings.storage, root: folder.root, tools: try shared.tools.path(), share: share,
      mounts: try workspaceMounts(home: container.home, isReadOnly: purpose == .fetching)
        + systemFiles(share: share, nameServers: nameServers, addresses: addresses) + descriptions(of: gpus),
      gpus: gpus, network: purpose == .fetching ? "none" : settings.network, processLimits: ProcessLimits.options,
      ids: folder.ids, blocksNamespaces: limits.blocksNamespaces)
    try DeviceLinks.ensure(for: gpus.flatMap(\.files))
    try engine.start(plan) { process in
      let isOffline = plan.network == "none"
      guard !isOffline || limits.uploadMbps != nil || limits.downloadMbps != nil else { return }
      let firewall = FirewallRules(nameServers: nameServers, machineNetworks: MachineNetworks.all(), limits: limits)
      try NetworkNamespace.apply(
        firewall, addresses, to: process, isSandbox: settings.isSandbox && !isOffline)
    }
    var live = try waitForServer(cancellation)
    live.addresses = addresses
    if purpose == .lease { try folder.madeWith.save(container) }
    note(live, cancellation)
  }

  /// - Returns: the folder with the image's files.
  private func holdImage(of container: MadeContainer, isKnown: Bool, _ cancellation: Program.Cancellation) throws
    -> String
  {
    let image = container.image
    // The login is for the renter's image, and not for the provider's that may replace it.
    let login = image == container.setup.image ? RegistryLogin(environment: container.setup.environment) : nil
    noteAwaited(image: image)
    defer { noteAwaited(image: nil) }
    return try shared.images.fetch(image, login: login, isKnown: isKnown, cancellation) { name in
      try engine.hold(name, as: imageHolder, ids: folder.ids)
      return try engine.files(heldBy: imageHolder, cancellation)
    }
  }

  /// The GPUs among which the machine is shared. A lease may hold one that the owner no longer rents out.
  private func gpusForRent(including own: [MachineGPU]) -> [MachineGPU] {
    let forRent = shared.machine.gpus.filter(\.observed.isForRent)
    return forRent + own.filter { gpu in !forRent.contains { $0.id == gpu.id } }
  }

  private func share(for gpus: [MachineGPU], among forRent: [MachineGPU]) -> ResourceShare {
    guard !gpus.isEmpty else { return .forFetching }
    let indexes = forRent.indices.filter { index in gpus.contains { $0.id == forRent[index].id } }
    return ResourceShare(
      gpus: indexes, memoryNodes: forRent.map(\.observed.memoryNode), of: .read(), settings: shared.settings)
  }

  private func allocation(of share: ResourceShare, disk: LeaseDisk) -> ResourcesDocument {
    let inventory = shared.machine.inventory
    let pinnedMilliCPUs = share.cpus.map { Int64($0.count) * 1000 }
    return ResourcesDocument(
      milliCpus: min(share.milliCPUs, pinnedMilliCPUs ?? .max), memoryBytes: share.memoryBytes, diskBytes: disk.bytes,
      driver: inventory.driver, cuda: inventory.cuda)
  }

  // MARK: The ssh server

  private func waitForServer(_ cancellation: Program.Cancellation) throws -> Live {
    var hasEnded: StorageError { StorageError("the container has ended at its start\(engine.lastOutput(of: name))") }
    guard let live = Live(try engine.process(of: name)) else { throw hasEnded }
    // The driver's setup comes first, and may have to wake several GPUs.
    let deadline = ContinuousClock.now + .seconds(60)
    while !answers(live.network) {
      guard live.network.has(live.process) else { throw hasEnded }
      guard ContinuousClock.now < deadline else {
        throw StorageError("the container's ssh server does not answer\(engine.lastOutput(of: name))")
      }
      guard !cancellation.isCancelled else { throw StorageError("it was stopped") }
      poll(nil, 0, 10)
    }
    return live
  }

  func answers(_ network: NetworkNamespace) -> Bool {
    if shared.settings.isSandbox { return (try? engine.run(inside("--ssh"))) != nil }
    return network.passes {
      guard let connection = NetworkNamespace.connectHere(to: ContainerFiles.port) else { return false }
      close(connection)
      return true
    }
  }

  // MARK: Files

  private func writeScripts(
    for container: MadeContainer, image: ImageDetails, share: ResourceShare, constraints: String?, logsConnections: Bool
  ) throws {
    let setup = container.setup
    let variables = setup.environment ?? [:]
    let defaults = ContainerFiles.defaultVariables(
      hasConstraints: constraints != nil, isMapped: folder.ids != nil, hasDefaultFilter: container.engine == .docker)
    let imageVariables = defaults.merging(image.environment) { $1 }
    let environment = ContainerFiles.environment(
      image: imageVariables, setup: variables, home: container.home ?? "/workspace")

    try Folder.create(folder.files)
    // The worker writes here as root, so the folder itself must not belong to the lease.
    chmod(folder.files, 0o755)
    let scripts = ContainerFiles.scripts(
      for: setup, environment: environment, directory: ContainerFiles.directory(image.workingDirectory),
      memoryBytes: share.memoryBytes, notice: container.notice, logsConnections: logsConnections)
    let programFiles = try ContainerFiles.files(describing: image.program)
    for (name, text) in scripts.merging(programFiles, uniquingKeysWith: { script, _ in script }) {
      try folder.put(text, as: name, mode: ContainerFiles.executables.contains(name) ? 0o755 : 0o600)
    }
    try folder.put(constraints, as: ContainerFiles.constraints, mode: 0o644)
    let key = folder.files + "/host-key"
    if access(key, F_OK) != 0 { try Program.run("dropbearkey", ["-t", "ed25519", "-f", key]) }
    try folder.ids?.own(key)
  }

  /// The home directory shows the same files as `/workspace`, so it lasts as long, and `~/data` and `data` are one file.
  private func workspaceMounts(home: String?, isReadOnly: Bool) -> [ContainerPlan.Mount] {
    let own = ContainerPlan.Mount(source: folder.files, target: ContainerFiles.folder)
    let targets = ["/workspace", home].compactMap { $0 }
    let written = ContainerPlan.Mount(source: folder.workspaceChanges, target: KeptDisk.ownFilesPath, isReadOnly: true)
    return [own, written]
      + targets.map { ContainerPlan.Mount(source: folder.workspace, target: $0, isReadOnly: isReadOnly) }
  }

  private func systemFiles(share: ResourceShare, nameServers: [String], addresses: ChangingAddresses) throws
    -> [ContainerPlan.Mount]
  {
    let host = ContainerPlan.hostname(of: lease)
    // The engine would let the container write these on the machine's disk, without a limit.
    var files: [(name: String, target: String, text: String)] = [
      ("hostname", "/etc/hostname", host + "\n"),
      ("hosts", "/etc/hosts", addresses.hostsFile(hostname: host)),
      ("resolv.conf", "/etc/resolv.conf", nameServers.map { "nameserver \($0)\n" }.joined()),
      ("containerenv", "/run/.containerenv", ""),
    ]
    // Programs size their pools and caches by these. A sandbox has its own.
    if !shared.settings.isSandbox {
      let memory = ContainerMemory(limitBytes: share.memoryBytes, usedBytes: 0, cachedBytes: 0, outOfMemoryKills: 0)
      files.append(
        ("meminfo", "/proc/meminfo", memory.memoryInfo(basedOn: WholeFile.kernelText("/proc/meminfo") ?? "")))
      if let cpus = share.cpus {
        files.append(("cpus", "/sys/devices/system/cpu/online", CPUList.text(of: cpus) + "\n"))
      }
    }
    return try files.map { file in
      try folder.put(file.text, as: file.name, mode: 0o644)
      return ContainerPlan.Mount(source: "\(folder.files)/\(file.name)", target: file.target)
    }
  }

  /// Describes each GPU in a file, and mounts those of stand-ins.
  private func descriptions(of gpus: [MachineGPU]) throws -> [ContainerPlan.Mount] {
    try gpus.compactMap { gpu in
      let file = "gpu-\(gpu.id).json"
      try folder.put(String(decoding: try WorkerJSON.line(gpu.document), as: UTF8.self), as: file, mode: 0o644)
      guard gpu.access == .standIn else { return nil }
      return ContainerPlan.Mount(source: "\(folder.files)/\(file)", target: "\(ContainerFiles.standIns)/\(file)")
    }
  }
}
