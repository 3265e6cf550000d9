/// What to do about a task, given what each of its machines says. A task on one machine is a group of one.
package enum GroupVerdict: Equatable, Sendable {
  /// No machine has answered, or a container does not have the task's setup yet.
  case notReady
  case noImage
  case noRsync
  /// Start the task on the machines with these ranks.
  case start(ranks: [Int])
  /// The provider has restarted a machine. The others cannot continue without it, so all start again.
  case restart
  case running
  /// The task has succeeded on all machines, or has failed on the machine with this rank.
  case ended(status: Int32, rank: Int)
  /// The task was stopped with SIGTERM.
  case interrupted
  /// The task has vanished from the machine with this rank, and may have caused that itself.
  case lost(TaskLoss, rank: Int)

  /// A task is started again only if the provider is known to have stopped it. A task that kills its own container would
  /// otherwise run again and again.
  ///
  /// - Parameters:
  ///   - phases: by rank.
  ///   - wasSuspended: whether the provider has paused the machines since the task started.
  package init(_ phases: [TaskPhase], wasSuspended: Bool) {
    let new = phases.indices.filter { if case .new = phases[$0] { true } else { false } }
    let statuses = phases.map { phase -> Int32? in if case .ended(let status) = phase { status } else { nil } }
    let losses = phases.map { phase -> TaskLoss? in if case .lost(let loss) = phase { loss } else { nil } }
    if phases.contains(.noImage) {
      self = .noImage
    } else if phases.contains(.noRsync) {
      self = .noRsync
    } else if phases.isEmpty || phases.contains(.early) {
      self = .notReady
    } else if losses.contains(.rebooted) || (wasSuspended && losses.contains(.containerRestarted)) {
      self = .restart
    } else if let rank = losses.firstIndex(where: { $0 != nil }), let loss = losses[rank] {
      self = .lost(loss, rank: rank)
    } else if !new.isEmpty {
      self = .start(ranks: new)
    } else if phases.contains(.interrupted) {
      self = phases.contains(.running) ? .running : .interrupted
    } else if let rank = statuses.firstIndex(where: { $0 != nil && $0 != 0 }), let status = statuses[rank] {
      self = .ended(status: status, rank: rank)
    } else if let rank = phases.firstIndex(of: .cancelled), !phases.contains(.running) {
      // The machine that has reported a failure no longer admits it.
      self = .lost(.killed, rank: rank)
    } else {
      self = statuses.contains(nil) ? .running : .ended(status: 0, rank: 0)
    }
  }
}
