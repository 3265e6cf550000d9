import Foundation
import NodeAPI
import Synchronization

extension LeaseRunner {
  /// Lets the container run with the lease's setup: takes up the one that does, starts it again, or makes it anew.
  func run(_ held: HeldLease, _ cancellation: Program.Cancellation) throws {
    let setup = held.lease.setup
    let made = folder.made.flatMap { $0.setup == setup ? $0 : nil }
    if made != nil, let process = engine.process(of: name), let network = NetworkNamespace(of: process) {
      return try adopt(Live(process: process, network: network), cancellation)
    }
    note(nil, cancellation)
    try engine.remove(name)
    let gpus = try waitForGPUs(held, cancellation)
    if let made { return try launch(made, on: gpus, isNew: false, cancellation) }
    try folder.note(nil)
    let own = surroundings.settings.images[0]
    do {
      try launch(MadeContainer(setup: setup, image: setup.image ?? own), on: gpus, isNew: true, cancellation)
    } catch {
      // A renter who mistypes an image keeps the lease and its files.
      guard let image = setup.image, image != own, !cancellation.isCancelled else { throw error }
      try engine.remove(name)
      let notice = "The image \(image) does not run here: \(error). This is \(own)."
      try launch(MadeContainer(setup: setup, image: own, notice: notice), on: gpus, isNew: true, cancellation)
    }
  }

  /// The lease's GPUs. After a start of the machine its drivers may need a while.
  private func waitForGPUs(_ held: HeldLease, _ cancellation: Program.Cancellation) throws -> [MachineGPU] {
    while !cancellation.isCancelled {
      let machine = surroundings.machine.gpus
      let gpus = held.gpus.compactMap { gpu in machine.first { $0.document.id == gpu.id } }
      if gpus.count == held.gpus.count { return gpus }
      poll(nil, 0, 200)
    }
    throw StorageError("it was stopped")
  }

  private func launch(
    _ container: MadeContainer, on gpus: [MachineGPU], isNew: Bool, _ cancellation: Program.Cancellation
  ) throws {
    let disk = LeaseDisk(folder: folder)
    if isNew {
      try disk.detachRoot()
      try engine.remove(imageHolder)
      unlink(folder.log)
    }
    let settings = surroundings.settings
    let all = max(surroundings.machine.gpus.count, gpus.count)
    let image = try surroundings.images.fetch(container.image, isKnown: !isNew, cancellation) {
      try engine.mount(container.image, as: imageHolder)
    }
    try disk.attach(bytes: settings.diskBytes(gpus: gpus.count, of: all))
    try disk.mountRoot(on: image, isNew: isNew)
    try writeFiles(container, image: try engine.environment(of: container.image))

    // What the start needs to write has a place, also when the renter has filled the disk.
    disk.release()
    defer { disk.reserve() }
    let plan = try plan(gpus, of: all)
    let process = try engine.create(plan, cancellation)
    guard let network = NetworkNamespace(of: process) else {
      throw StorageError("the container has no network of its own")
    }
    if plan.network != "none" { try network.apply(settings.firewall, holding: process) }
    try engine.start(name, cancellation)
    try adopt(Live(process: process, network: network), cancellation)
    try folder.note(container)
  }

  /// Waits until the container's ssh server answers.
  private func adopt(_ live: Live, _ cancellation: Program.Cancellation) throws {
    let deadline = ContinuousClock.now + .seconds(20)
    while !answers(live.network) {
      guard live.network.has(live.process) else {
        throw StorageError("the container has ended at its start\(lastWords)")
      }
      guard ContinuousClock.now < deadline else {
        throw StorageError("the container's ssh server does not answer\(lastWords)")
      }
      guard !cancellation.isCancelled else { throw StorageError("it was stopped") }
      poll(nil, 0, 10)
    }
    note(live, cancellation)
  }

  /// The last line that the container has written, for an error.
  private var lastWords: String {
    engine.lastWords(of: name).split(separator: "\n").last.map { ": \($0.prefix(300))" } ?? ""
  }

  private func answers(_ network: NetworkNamespace) -> Bool {
    let isAnswered = Mutex(false)
    let done = DispatchSemaphore(value: 0)
    // The thread moves into the container's network.
    Thread.detachNewThread {
      if let connection = network.connect(to: ContainerFiles.port) {
        close(connection)
        isAnswered.withLock { $0 = true }
      }
      done.signal()
    }
    done.wait()
    return isAnswered.withLock { $0 }
  }

  private func writeFiles(_ container: MadeContainer, image: [String: String]) throws {
    let (setup, settings) = (container.setup, surroundings.settings)
    try folder.make(folder.files)
    try folder.put(ContainerFiles.start, as: "start", mode: 0o755)
    try folder.put(ContainerFiles.shell, as: "shell", mode: 0o755)
    try folder.put(ContainerFiles.environment(image: image, setup: setup.environment ?? [:]), as: "environment")
    let host = ContainerPlan.hostname(of: lease)
    try folder.put("127.0.0.1 localhost \(host)\n::1 localhost \(host)\n", as: "hosts")
    try folder.put(settings.nameServers.map { "nameserver \($0)\n" }.joined(), as: "resolv.conf")
    // Mounted in the place of files that the engine would let the container write on the machine's disk.
    try folder.put(host + "\n", as: "hostname", mode: 0o644)
    try folder.put("", as: "containerenv", mode: 0o644)
    try folder.put(container.notice.map { $0 + "\n" }, as: "notice")
    try folder.put(setup.command.map { $0 + "\n" }, as: "command")
    try folder.put(setup.keys.map { $0 + "\n" }.joined(), as: "keys")
    let key = folder.files + "/host-key"
    if access(key, F_OK) != 0 { try Program.run("dropbearkey", ["-t", "ed25519", "-f", key]) }
  }

  private func plan(_ gpus: [MachineGPU], of all: Int) throws -> ContainerPlan {
    let settings = surroundings.settings
    var mounts = [
      ContainerPlan.Mount(source: try surroundings.tools.path(), target: ContainerFiles.tools),
      ContainerPlan.Mount(source: folder.files, target: ContainerFiles.folder),
      ContainerPlan.Mount(source: folder.files + "/hostname", target: "/etc/hostname"),
      ContainerPlan.Mount(source: folder.files + "/containerenv", target: "/run/.containerenv"),
      ContainerPlan.Mount(source: folder.workspace, target: "/workspace", isReadOnly: false),
    ]
    var options: [String] = []
    for gpu in gpus {
      switch gpu.access {
      case .device(let name): options += ["--device", name]
      case .standIn:
        let file = "gpu-\(gpu.document.id).json"
        try folder.put(try NodeJSON.text(gpu.document) + "\n", as: file, mode: 0o644)
        mounts.append(
          ContainerPlan.Mount(
            source: "\(folder.files)/\(file)", target: "\(ContainerFiles.standIns)/\(gpu.document.id).json"))
      }
    }
    return ContainerPlan(
      lease: lease, storage: settings.storage, root: folder.root, log: folder.log,
      share: ContainerPlan.Share(
        gpus: gpus.count, of: all, cores: ProcessInfo.processInfo.activeProcessorCount,
        memoryBytes: Int64(clamping: ProcessInfo.processInfo.physicalMemory), processes: 32_768),
      mounts: mounts, gpuOptions: options, network: settings.network,
      openFiles: Self.limit(RLIMIT_NOFILE, at: 1_048_576), userProcesses: Self.limit(__RLIMIT_NPROC, at: 32_768))
  }

  /// The machine's own limit, above which no container starts.
  private static func limit(_ kind: __rlimit_resource, at most: UInt64) -> UInt64 {
    var limit = rlimit()
    getrlimit(__rlimit_resource_t(kind.rawValue), &limit)
    return min(UInt64(limit.rlim_max), most)
  }
}
