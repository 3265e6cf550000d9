import Files
import Foundation
import Programs
import WorkerCore
import WorkerProtocol

/// Deciding whether a lease's container can be adopted, has to start again, or has to be created.
extension LeaseRunner {
  /// Makes the container run or pause. A pause freezes its processes, which keep their memory.
  func run(_ held: HeldLease, _ cancellation: Program.Cancellation) throws {
    let shouldPause = held.lease.isPaused
    var live: Live?
    switch engine.state(of: name) {
    case .unknown(let reason): throw StartFailure.engineUnavailable(reason)
    case .gone: break
    case .running(let process, let isPaused):
      live = Live(process)
      if isPaused, shouldPause { return note(live, cancellation) }
      if isPaused { try engine.run(["unpause", name]) }
    }
    try bringUp(held, running: live, cancellation)
    if shouldPause { try engine.run(["pause", name]) }
  }

  private func bringUp(_ held: HeldLease, running live: Live?, _ cancellation: Program.Cancellation) throws {
    let setup = held.lease.setup
    let former = try madeContainer(for: setup)
    guard let former, former.canBeKept(for: setup) else {
      return try create(held, isFirst: former == nil, cancellation)
    }
    var made = former
    made.setup = setup
    if !setup.restartsContainer(after: former.setup), let live, answers(live.network) {
      if former.setup.keys != setup.keys {
        try folder.put(ContainerFiles.keys(of: setup), as: "keys")
        try engine.run(["exec", name, "/bin/sh", "-c", ContainerFiles.letKeysIn])
      }
      if made != former { try folder.madeWith.save(made) }
      return note(live, cancellation)
    }
    try engine.remove(name)
    let gpus = try waitForGPUs(held, cancellation)
    made.start = .random(in: .min ... .max)
    try launch(made, for: .lease, on: gpus, isNew: false, minimumDiskBytes: held.lease.minimumDiskBytes, cancellation)
  }

  /// What the container was made of. If that file is damaged, the container is assumed to have the present setup, since
  /// creating it again would destroy the renter's work.
  private func madeContainer(for setup: LeaseSetupDocument) throws -> MadeContainer? {
    do { return try folder.madeWith.load() } catch {
      if case .unreadable = error { throw error }
      try folder.madeWith.setAsideIfDamaged(warn: shared.log)
      let assumed = MadeContainer(setup: setup, image: setup.image ?? shared.settings.images[0])
      try folder.madeWith.save(assumed)
      return assumed
    }
  }

  private func create(_ held: HeldLease, isFirst: Bool, _ cancellation: Program.Cancellation) throws {
    let setup = held.lease.setup
    try engine.remove(name)
    try folder.madeWith.remove()
    let gpus = try waitForGPUs(held, cancellation)
    if isFirst { try requireUnused(gpus) }
    let own = shared.settings.images[0]
    let hasFiles = LeaseDisk(folder: folder).bytes != nil
    // The files belong to the lease's ids, so those never change.
    if !hasFiles {
      let isMapped = shared.settings.supportsUserNamespaces && shared.namespaces.areProven
      try shared.namespaces.assignIDs(to: folder, isMapped: isMapped)
    }
    if hasFiles, held.isOnKeptDisk { try KeptFiles(folder: folder).handOver() }
    func start(_ container: MadeContainer) throws {
      try launch(container, for: .lease, on: gpus, minimumDiskBytes: held.lease.minimumDiskBytes, cancellation)
    }
    do {
      try start(MadeContainer(setup: setup, image: setup.image ?? own))
    } catch {
      guard let image = setup.image, image != own, !(error is StartFailure), !cancellation.isCancelled else {
        throw error
      }
      let problem = "The image \(image) does not run here: \(error)."
      guard hasFiles, !held.isOnKeptDisk else { throw StartFailure.badImage(problem) }
      // A renter who mistypes another image keeps the lease and its files.
      try engine.remove(name)
      let notice = "\(problem) This is \(own)."
      try start(MadeContainer(setup: setup, image: own, notice: notice))
    }
  }

  /// Starts a container without GPUs and network, in which `/workspace` can be read.
  func runForFetching(_ held: HeldLease) throws {
    try engine.remove(name)
    let container = MadeContainer(
      setup: LeaseSetupDocument(keys: held.lease.setup.keys), image: shared.settings.images[0],
      notice: ContainerFiles.fetchingNotice)
    try launch(container, for: .fetching, on: [], Program.Cancellation())
  }

  /// The lease's GPUs, once idle work and trials have left them. After a start of the machine its drivers may need a while.
  private func waitForGPUs(_ held: HeldLease, _ cancellation: Program.Cancellation) throws -> [MachineGPU] {
    while !cancellation.isCancelled {
      let machine = shared.machine.gpus
      let gpus = held.gpus.compactMap { gpu in machine.first { $0.id == gpu.id } }
      let isBusy = gpus.contains { shared.idle.runs(on: $0.id) || shared.trialClaim.gpus.contains($0.id) }
      guard gpus.count < held.gpus.count || isBusy else {
        for gpu in gpus {
          if case .unavailable(let reason, _) = gpu.access { throw StorageError("GPU \(gpu.index): \(reason)") }
        }
        return gpus
      }
      poll(nil, 0, 200)
    }
    throw StorageError("it was stopped")
  }

  /// Asks the drivers now, since their last answer may be from before the owner started a program.
  private func requireUnused(_ gpus: [MachineGPU]) throws(StartFailure) {
    var attemptsLeft = 3
    while true {
      let start = ContinuousClock.now
      let inventory = shared.machine.look()
      let inUse = inventory.gpus.first { gpu in gpu.observed.use != nil && gpus.contains { $0.id == gpu.id } }
      guard inventory.failure == nil, let inUse, let use = inUse.observed.use else { return }
      let mayBeTrial = shared.trialClaim.gpus(since: start).contains(inUse.id)
      if !mayBeTrial { attemptsLeft -= 1 }
      guard attemptsLeft > 0 else { throw .gpuInUse(id: inUse.id, use: use) }
      // A driver takes a moment to free the memory of a program that was just killed.
      poll(nil, 0, 1000)
    }
  }
}

extension LeaseRunner.Live {
  /// The container of a process; nil when the process has ended.
  init?(_ process: pid_t) {
    guard let network = NetworkNamespace(of: process) else { return nil }
    self.init(process: process, network: network)
  }
}
