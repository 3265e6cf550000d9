import Files
import Foundation
import GPUChecks
import Programs
import Synchronization
import WorkerCore
import WorkerProtocol

/// Carries out what the core wants of one lease, one thing after the other.
final class LeaseRunner: Sendable {
  /// The container that runs.
  struct Live: Sendable {
    var process: pid_t
    var network: NetworkNamespace
    /// What its firewall was last given; nil for a container that an earlier worker has started.
    var addresses: ChangingAddresses?
  }

  private struct State {
    var live: Live?
    var cancellation = Program.Cancellation()
    /// The image that a start waits for.
    var awaitedImage: (name: String, since: ContinuousClock.Instant, bytes: Int64)?
    var memory: ContainerMemory?
    var isAnnouncing = false
    var isOffline: Bool = false
  }

  let lease: WorkerLeaseID
  let shared: WorkerContext
  let folder: LeaseFolder
  private let queue = DispatchQueue(label: "p2pnode.worker.lease")
  private let state = Mutex(State())

  init(_ lease: WorkerLeaseID, _ shared: WorkerContext) {
    self.lease = lease
    self.shared = shared
    folder = LeaseFolder(of: lease, in: shared.settings.storage)
  }

  var engine: any ContainerEngine { shared.settings.containers }
  /// The container's name.
  var name: String { ContainerPlan.name(of: lease) }
  /// The name of the container that never runs and keeps the image.
  var imageHolder: String { name + "-image" }

  /// The container; nil while none runs.
  var live: Live? { state.withLock { $0.live } }

  /// Notes the container that runs, unless it is unwanted by now.
  func note(_ live: Live?, _ cancellation: Program.Cancellation) {
    let memory = live.flatMap { ContainerMemory(of: $0.process) }
    state.withLock { state in
      guard !cancellation.isCancelled else { return }
      state.live = live
      state.memory = memory
    }
  }

  /// Notes the image that the start waits for, or that it no longer does.
  func noteAwaited(image: String?) {
    state.withLock { $0.awaitedImage = image.map { ($0, .now, 0) } }
  }

  func noteOffline(_ isOffline: Bool) { state.withLock { $0.isOffline = isOffline } }

  var progress: LeaseProgress {
    state.withLock { state in
      var progress = LeaseProgress(
        outOfMemoryKills: state.memory?.outOfMemoryKills ?? 0, memoryLimitBytes: state.memory?.limitBytes)
      progress.use = state.live == nil ? nil : ResourceUse()
      progress.use?.usedMemoryBytes = state.memory?.programBytes
      progress.isOffline = state.isOffline
      guard let awaited = state.awaitedImage else { return progress }
      let seconds = (ContinuousClock.now - awaited.since).components.seconds
      if let download = shared.images.download(of: awaited.name) {
        state.awaitedImage?.bytes = download.receivedBytes
        progress.download = download
      } else if seconds >= 5 {
        // With docker, the worker unpacks the image after the download.
        progress.download = ImageDownload(image: awaited.name, receivedBytes: awaited.bytes, seconds: seconds)
      }
      return progress
    }
  }

  /// Whether a container that ran no longer runs; says so once.
  func hasExited() -> Bool {
    state.withLock { state in
      guard let live = state.live, !live.network.has(live.process) else { return false }
      state.live = nil
      return true
    }
  }

  /// Updates the memory figures that the container sees, and explains new kills for lack of memory to the renter.
  func watchMemory() {
    guard let live, let memory = ContainerMemory(of: live.process) else { return }
    // A sandbox has no such file.
    try? folder.overwrite("meminfo", with: memory.memoryInfo(basedOn: WholeFile.kernelText("/proc/meminfo") ?? ""))
    let shouldAnnounce = state.withLock { state in
      let hasNewKills = memory.outOfMemoryKills > state.memory?.outOfMemoryKills ?? 0
      state.memory = memory
      guard hasNewKills, !state.isAnnouncing else { return false }
      state.isAnnouncing = true
      return true
    }
    guard shouldAnnounce else { return }
    Thread.detachNewThread {
      // The renter may have stopped a terminal or removed the shell. `lease` still shows the kills then.
      let command = ["exec", self.name, "/bin/sh", "-c", ContainerFiles.announceOutOfMemory]
      _ = try? self.engine.run(command, within: .seconds(20))
      self.state.withLock { $0.isAnnouncing = false }
    }
  }

  /// Follows changes of the router's address and of the listed hosts. It blocks while names are looked up.
  func refreshFirewall() throws {
    guard live != nil, let limits = try folder.madeWith.load()?.limits, limits.internet != .closed else { return }
    let addresses = ChangingAddresses(for: limits, in: shared).completed(by: live?.addresses)
    guard let live, live.network.has(live.process), addresses != live.addresses else { return }
    try NetworkNamespace.update(addresses, of: live.process, isSandbox: shared.settings.isSandbox)
    // The file of an adopted container may have addresses that this worker has never seen.
    guard live.addresses != nil || !addresses.hosts.values.contains([]) else { return }
    try folder.overwrite("hosts", with: addresses.hostsFile(hostname: ContainerPlan.hostname(of: lease)))
    state.withLock { if $0.live?.process == live.process { $0.live?.addresses = addresses } }
  }

  /// Makes the container run with the lease's setup.
  ///
  /// - Parameter done: called on `results`, unless a later start or wipe has overtaken this one.
  func start(_ held: HeldLease, results: DispatchQueue, done: @escaping @Sendable (StartFailure?) -> Void) {
    let cancellation = Program.Cancellation()
    state.withLock { state in
      state.cancellation.cancel()
      state.cancellation = cancellation
      state.live = nil
    }
    queue.async {
      guard !cancellation.isCancelled else { return }
      var failure: StartFailure?
      do { try self.run(held, cancellation) } catch { failure = self.failure(for: error) }
      results.async { [failure] in
        if !cancellation.isCancelled { done(failure) }
      }
    }
  }

  private func failure(for error: any Error) -> StartFailure {
    if let failure = error as? StartFailure { return failure }
    if case .unknown(let reason) = engine.state(of: name) { return .engineUnavailable(reason) }
    return .other("\(error)")
  }

  /// The container from which the renter fetches the `/workspace` of a closed lease. It starts on demand.
  func openForFetching(_ held: HeldLease) throws -> Live? {
    try queue.sync {
      // The lease may have been wiped or started again meanwhile.
      guard try folder.record.load()?.fetchEndMs != nil else { return nil }
      if live == nil { try runForFetching(held) }
      return live
    }
  }

  /// Kills everything and removes what there is of the lease; tries again until that succeeds.
  ///
  /// - Parameter containerRemoved: called in each attempt, once nothing of the lease uses its GPUs.
  func wipe(
    keepsWorkspace: Bool, containerRemoved: @escaping @Sendable () -> Void, done: @escaping @Sendable () -> Void
  ) {
    state.withLock { state in
      state.cancellation.cancel()
      state.live = nil
    }
    queue.async {
      var lastProblem = ""
      while true {
        do {
          try self.wipeNow(keepsWorkspace: keepsWorkspace, containerRemoved: containerRemoved)
          break
        } catch {
          if "\(error)" != lastProblem {
            self.shared.log("lease \(self.lease.short()) is not wiped yet: \(error)")
          }
          lastProblem = "\(error)"
          poll(nil, 0, 1000)
        }
      }
      done()
    }
  }

  /// Removes files of a closed lease that its renter has not listed. The next wipe returns their space.
  func reduce(byBytes bytes: Int64) {
    queue.async {
      do {
        self.state.withLock { $0.live = nil }
        try self.engine.remove(self.name)
        try LeaseDisk(folder: self.folder).detachRoot()
        try KeptFiles(folder: self.folder).reduce(byBytes: bytes)
      } catch {
        self.shared.log("the files of lease \(self.lease.short()) were not reduced: \(error)")
      }
    }
  }

  /// One attempt to wipe the lease, on the calling thread.
  func wipeNow(keepsWorkspace: Bool, containerRemoved: () -> Void = {}) throws {
    try engine.remove(name)
    containerRemoved()
    let disk = LeaseDisk(folder: folder)
    try disk.detachRoot()
    try engine.remove(imageHolder)
    try keepsWorkspace ? disk.shrink(after: try? folder.madeWith.load()) : disk.wipe()
    try folder.madeWith.remove()
    for name in ["environment", "profile"] { try folder.put(nil, as: name) }
    try shared.images.trim()
  }

  /// The engine's arguments that run `p2pnode inside` in the container.
  func inside(_ arguments: String...) -> [String] {
    ["exec", "--interactive", name] + ContainerFiles.tool("p2pnode") + ["inside"] + arguments
  }

  /// Names the container's GPUs from inside and, with a seed, has them do the capacity check.
  ///
  /// - Returns: the answer of the service `check`.
  func checkGPUs(seed: UInt64?) throws -> [UInt8] {
    let arguments = seed.map { inside("--seed", "\($0)") } ?? inside()
    let gpuCount = shared.machine.inventory.gpus.count
    // One product for each GPU, and room for the line that names them.
    let maximumBytes = (gpuCount + 1) * CapacityCheck.productBytes
    return try Program.output(
      of: engine.command.program, engine.command.options + arguments, within: InsideView.checkTimeLimit,
      maximumBytes: max(maximumBytes, Program.defaultMaximumBytes))
  }
}
