/// What a machine says of a task.
package enum TaskPhase: Equatable, Sendable {
  /// The container does not have the task's setup yet, or is only there for fetching.
  case early
  /// The image does not run there.
  case noImage
  /// Neither the image nor the provider has rsync, so no file can be sent.
  case noRsync
  /// The task has not started in this container. It has the job's files if an earlier container had them.
  case new(diskBytes: Int64, hasFiles: Bool)
  case running
  case ended(status: Int32)
}

/// What to do about a task, given what each of its machines says. A task on one machine is a group of one.
package enum GroupVerdict: Equatable, Sendable {
  /// A container does not have the task's setup yet.
  case notReady
  case noImage
  case noRsync
  /// Start the task on the machines with these ranks.
  case start(ranks: [Int])
  /// A container was replaced while the task ran. The others cannot go on without it, so all start again.
  case restart
  case running
  /// The task has succeeded on all machines, or has failed on the machine with this rank.
  case ended(status: Int32, rank: Int)

  /// - Parameters:
  ///   - phases: by rank.
  ///   - hasStarted: whether the task was started on all machines since the last restart.
  package init(_ phases: [TaskPhase], hasStarted: Bool) {
    let new = phases.indices.filter { if case .new = phases[$0] { true } else { false } }
    let statuses = phases.map { phase -> Int32? in if case .ended(let status) = phase { status } else { nil } }
    if phases.contains(.noImage) {
      self = .noImage
    } else if phases.contains(.noRsync) {
      self = .noRsync
    } else if phases.contains(.early) {
      self = .notReady
    } else if !new.isEmpty {
      self = hasStarted && phases.count > 1 ? .restart : .start(ranks: new)
    } else if let rank = statuses.firstIndex(where: { $0 != nil && $0 != 0 }), let status = statuses[rank] {
      self = .ended(status: status, rank: rank)
    } else {
      self = statuses.contains(nil) ? .running : .ended(status: 0, rank: 0)
    }
  }
}
