import Foundation
import NodeAPI
import Programs
import Synchronization

/// Carries out what the core wants of one lease, one thing after the other.
final class LeaseRunner: Sendable {
  /// What all leases of a worker have in common.
  struct Surroundings: Sendable {
    var settings: WorkerSettings
    var images: ImageStore
    var tools: ContainerTools
    var machine: MachineGPUs
    var idle: IdleWork
  }

  /// The container that runs.
  struct Live: Sendable {
    var process: pid_t
    var network: NetworkNamespace
  }

  private struct State {
    var live: Live?
    var cancellation = Program.Cancellation()
  }

  let lease: String
  let surroundings: Surroundings
  let folder: LeaseFolder
  private let queue: DispatchQueue
  private let state = Mutex(State())

  init(_ lease: String, _ surroundings: Surroundings) {
    self.lease = lease
    self.surroundings = surroundings
    folder = LeaseFolder(of: lease, in: surroundings.settings.storage)
    queue = DispatchQueue(label: "p2pnode.worker.lease")
  }

  var engine: any ContainerEngine { surroundings.settings.containers }
  /// The container's name.
  var name: String { ContainerPlan.name(of: lease) }
  /// The name of the container that never runs and keeps the image.
  var imageHolder: String { name + "-image" }

  /// The container; nil while none runs.
  var live: Live? { state.withLock { $0.live } }

  /// Notes the container that runs, unless it is unwanted by now.
  func note(_ live: Live?, _ cancellation: Program.Cancellation) {
    state.withLock { state in if !cancellation.isCancelled { state.live = live } }
  }

  /// Whether a container that ran does not run any more; says so once.
  func hasExited() -> Bool {
    state.withLock { state in
      guard let live = state.live, !live.network.has(live.process) else { return false }
      state.live = nil
      return true
    }
  }

  /// Lets the container run with the lease's setup.
  func start(_ held: HeldLease, done: @escaping @Sendable ((any Error)?) -> Void) {
    let cancellation = Program.Cancellation()
    state.withLock { state in
      // What is still being started has another setup.
      state.cancellation.cancel()
      state.cancellation = cancellation
      state.live = nil
    }
    queue.async {
      do {
        try self.run(held, cancellation)
        done(nil)
      } catch {
        done(error)
      }
    }
  }

  /// The container from which the renter fetches the `/workspace` of a closed lease. It starts when somebody comes.
  func openForFetching(_ held: HeldLease) throws -> Live? {
    try queue.sync {
      // The lease may have been wiped or started again meanwhile.
      guard folder.held?.fetchEndMs != nil else { return nil }
      if live == nil { try runForFetching(held) }
      return live
    }
  }

  /// Kills everything and removes what there is of the lease; tries again until it is so.
  func wipe(
    keepsWorkspace: Bool = false, done: @escaping @Sendable () -> Void, failed: @escaping @Sendable (String) -> Void
  ) {
    state.withLock { state in
      state.cancellation.cancel()
      state.live = nil
    }
    queue.async {
      do {
        try self.engine.remove(self.name)
        try self.folder.note(nil)
        let disk = LeaseDisk(folder: self.folder)
        try disk.detachRoot()
        try self.engine.remove(self.imageHolder)
        try keepsWorkspace ? disk.shrink() : disk.wipe()
        try self.surroundings.images.removeUnused()
        done()
      } catch {
        failed("\(error)")
        self.queue.asyncAfter(deadline: .now() + 1) {
          self.wipe(keepsWorkspace: keepsWorkspace, done: done, failed: failed)
        }
      }
    }
  }
}
