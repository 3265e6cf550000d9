import Foundation
import NodeAPI
import Programs
import Synchronization
import WorkerProtocol

extension LeaseRunner {
  /// Lets the container run or stand still. A pause freezes its processes, which keep their memory.
  func run(_ held: HeldLease, _ cancellation: Program.Cancellation) throws {
    let isPaused = held.lease.isPaused == true
    if folder.made != nil, engine.isPaused(name) {
      if isPaused { return note(runningContainer(), cancellation) }
      try engine.run(["unpause", name])
    }
    try bringUp(held, cancellation)
    if isPaused { try engine.run(["pause", name]) }
  }

  /// Lets the container run with the lease's setup: takes up the one that does, starts it again, or makes it anew.
  private func bringUp(_ held: HeldLease, _ cancellation: Program.Cancellation) throws {
    let setup = held.lease.setup
    var made = folder.made
    // Another key is no reason to stop what runs.
    let hasNewKeys = made?.setup.keys != setup.keys
    made?.setup.keys = setup.keys
    if made?.setup != setup { made = nil }
    if let made, let live = runningContainer(), answers(live.network) {
      if hasNewKeys {
        try writeKeys(setup)
        try engine.run(["exec", name, "/bin/sh", "-c", ContainerFiles.letKeysIn])
        try folder.note(made)
      }
      return note(live, cancellation)
    }
    try engine.remove(name)
    let gpus = try waitForGPUs(held, cancellation)
    if let made {
      let again = MadeContainer(setup: setup, image: made.image, notice: made.notice)
      return try launch(again, on: gpus, isNew: false, cancellation)
    }
    try folder.note(nil)
    let own = surroundings.settings.images[0]
    do {
      try launch(MadeContainer(setup: setup, image: setup.image ?? own), on: gpus, isNew: true, cancellation)
    } catch {
      // A renter who mistypes an image keeps the lease and its files.
      guard let image = setup.image, image != own, !(error is LeaseDisk.NoRoom), !cancellation.isCancelled else {
        throw error
      }
      try engine.remove(name)
      let notice = "The image \(image) does not run here: \(error). This is \(own)."
      try launch(MadeContainer(setup: setup, image: own, notice: notice), on: gpus, isNew: true, cancellation)
    }
  }

  /// Starts a container without GPUs and network, in which `/workspace` can be read.
  func runForFetching(_ held: HeldLease) throws {
    try engine.remove(name)
    let container = MadeContainer(
      setup: LeaseSetupDocument(keys: held.lease.setup.keys), image: surroundings.settings.images[0],
      notice: "The lease is over. /workspace is read-only: copy what you need.")
    try launch(container, on: [], isNew: true, Program.Cancellation())
  }

  private func runningContainer() -> Live? {
    engine.process(of: name).flatMap { process in
      NetworkNamespace(of: process).map { Live(process: process, network: $0) }
    }
  }

  /// The lease's GPUs, once idle work has left them. After a start of the machine its drivers may need a while.
  private func waitForGPUs(_ held: HeldLease, _ cancellation: Program.Cancellation) throws -> [MachineGPU] {
    while !cancellation.isCancelled {
      let machine = surroundings.machine.gpus
      let gpus = held.gpus.compactMap { gpu in machine.first { $0.document.id == gpu.id } }
      if gpus.count == held.gpus.count, !held.gpus.contains(where: { surroundings.idle.runs(on: $0.id) }) {
        return gpus
      }
      poll(nil, 0, 200)
    }
    throw StorageError("it was stopped")
  }

  /// - Parameter gpus: none for a container that is only for fetching.
  private func launch(
    _ container: MadeContainer, on gpus: [MachineGPU], isNew: Bool, _ cancellation: Program.Cancellation
  ) throws {
    let disk = LeaseDisk(folder: folder)
    if isNew {
      try disk.detachRoot()
      try engine.remove(imageHolder)
    }
    let settings = surroundings.settings
    let all = max(surroundings.machine.gpus.count, gpus.count, 1)
    let image = try surroundings.images.fetch(container.image, isKnown: !isNew, cancellation) {
      try engine.hold(container.image, as: imageHolder)
      return try engine.files(heldBy: imageHolder, cancellation)
    }
    try disk.attach(bytes: settings.diskBytes(gpus: gpus.count, of: all))
    if isNew { try Program.remove(folder.changes) }
    if gpus.isEmpty { try disk.keepChangesInMemory() }
    try disk.mountRoot(on: image)
    try writeFiles(container, image: try engine.environment(of: container.image))

    // What the start needs to write has a place, also when the renter has filled the disk.
    disk.release()
    defer { disk.reserve() }
    let plan = try plan(gpus, of: all)
    try engine.start(plan) { process in
      guard plan.network != "none" else { return }
      try NetworkNamespace.apply(settings.firewall, to: process, isSandbox: settings.isSandbox)
    }
    guard let live = runningContainer() else { throw StorageError("the container has ended at its start\(lastWords)") }
    try waitForServer(live, cancellation)
    if !gpus.isEmpty { try folder.note(container) }
    note(live, cancellation)
  }

  /// Waits until the container's ssh server answers.
  private func waitForServer(_ live: Live, _ cancellation: Program.Cancellation) throws {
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
  }

  /// The last line that the container has written, for an error.
  private var lastWords: String {
    engine.lastWords(of: name).split(separator: "\n").last.map { ": \($0.prefix(300))" } ?? ""
  }

  private func answers(_ network: NetworkNamespace) -> Bool {
    if surroundings.settings.isSandbox { return (try? engine.run(inside("--ssh"))) != nil }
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

  /// The engine's arguments that run `p2pnode inside` in the container.
  func inside(_ arguments: String...) -> [String] {
    ["exec", "--interactive", name] + ContainerFiles.tool("p2pnode") + ["inside"] + arguments
  }

  private func writeFiles(_ container: MadeContainer, image: [String: String]) throws {
    let (setup, settings) = (container.setup, surroundings.settings)
    try folder.make(folder.files)
    try folder.put(ContainerFiles.start, as: "start", mode: 0o755)
    try folder.put(ContainerFiles.shell, as: "shell", mode: 0o755)
    try folder.put(ContainerFiles.environment(image: image, setup: setup.environment ?? [:]), as: "environment")
    let host = ContainerPlan.hostname(of: lease)
    try folder.put("127.0.0.1 localhost \(host)\n::1 localhost \(host)\n", as: "hosts", mode: 0o644)
    try folder.put(settings.nameServers.map { "nameserver \($0)\n" }.joined(), as: "resolv.conf", mode: 0o644)
    try folder.put(host + "\n", as: "hostname", mode: 0o644)
    try folder.put("", as: "containerenv", mode: 0o644)
    try folder.put(container.notice.map { $0 + "\n" }, as: "notice")
    try folder.put(setup.command.map { $0 + "\n" }, as: "command")
    try writeKeys(setup)
    let key = folder.files + "/host-key"
    if access(key, F_OK) != 0 { try Program.run("dropbearkey", ["-t", "ed25519", "-f", key]) }
  }

  private func writeKeys(_ setup: LeaseSetupDocument) throws {
    try folder.put(setup.keys.map { $0 + "\n" }.joined(), as: "keys")
  }

  private func plan(_ gpus: [MachineGPU], of all: Int) throws -> ContainerPlan {
    let settings = surroundings.settings
    var mounts = [
      ContainerPlan.Mount(source: folder.files, target: ContainerFiles.folder),
      ContainerPlan.Mount(source: folder.workspace, target: "/workspace", isReadOnly: gpus.isEmpty),
    ]
    // In the place of files that the engine would let the container write on the machine's disk, without a limit.
    mounts += ["hostname", "hosts", "resolv.conf"].map { .init(source: "\(folder.files)/\($0)", target: "/etc/\($0)") }
    mounts.append(.init(source: folder.files + "/containerenv", target: "/run/.containerenv"))
    for gpu in gpus {
      let file = "gpu-\(gpu.document.id).json"
      try folder.put(try NodeJSON.text(gpu.document) + "\n", as: file, mode: 0o644)
      guard gpu.access == .standIn else { continue }
      mounts.append(.init(source: "\(folder.files)/\(file)", target: "\(ContainerFiles.standIns)/\(file)"))
    }
    return ContainerPlan(
      lease: lease, storage: settings.storage, root: folder.root, tools: try surroundings.tools.path(),
      share: gpus.isEmpty
        ? .forFetching
        : ContainerPlan.Share(
          gpus: gpus.count, of: all, cores: ProcessInfo.processInfo.activeProcessorCount,
          memoryBytes: Int64(clamping: ProcessInfo.processInfo.physicalMemory), processes: 32_768),
      mounts: mounts, gpus: gpus, network: gpus.isEmpty ? "none" : settings.network,
      processLimits: ProcessLimits.options)
  }
}
