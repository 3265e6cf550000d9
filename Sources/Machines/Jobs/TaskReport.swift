/// Where a task was started.
package struct TaskStart: Codable, Hashable, Sendable {
  /// The kernel's boot id, a slash, and the start time of the container's first process. A task can change neither.
  let container: String
  /// The process that supervises the task.
  let process: Int32?

  package init(container: String, process: Int32?) {
    self.container = container
    self.process = process
  }
}

/// How far a task is on one machine.
package enum TaskPhase: Equatable, Sendable {
  /// The container does not have the task's setup yet, or is only there for fetching.
  case early
  /// The image does not run there.
  case noImage
  /// Neither the image nor the provider has rsync, so no file can be sent.
  case noRsync
  /// The task has not been started. The machine has the job's files if an earlier attempt had them.
  case new(diskBytes: Int64, hasFiles: Bool)
  case running
  case ended(status: Int32)
  /// It was stopped with SIGTERM, because its time was over or the renter asked for it.
  case interrupted
  /// It was stopped with SIGTERM, because it has failed on another machine of its group.
  case cancelled
  /// It is gone without an exit status.
  case lost(TaskLoss)
}

/// How a task has vanished.
package enum TaskLoss: Equatable, Sendable {
  /// Its supervisor was killed in a container that still runs.
  case killed
  /// Its container was replaced on a machine that still runs.
  case containerRestarted
  /// The machine has started again.
  case rebooted
}

/// The first line of a machine's answer to ``MachineScripts/look(logFrom:signalInSeconds:)``: words of the form
/// `name=value`. The machine is a stranger's, so each value is checked.
package struct TaskReport: Equatable, Sendable {
  /// The machine's disk counts as full with less than this, in KiB.
  private static let fullDiskKiB: Int64 = 1024

  private let facts: [Substring: Substring]
  /// The container that has answered; see ``TaskStart/container``.
  package let container: String

  /// Nil for a line that the script cannot have written.
  package init?(line: some Collection<UInt8>) {
    let words = String(decoding: line, as: UTF8.self).split(separator: " ")
    let pairs = words.compactMap { $0.wholeMatch(of: /([a-z]+)=(.*)/) }.map { ($0.1, $0.2) }
    facts = Dictionary(pairs) { first, _ in first }
    guard let container = facts["container"]?.wholeMatch(of: /[0-9a-f-]{0,36}\/[0-9]{0,20}/) else { return nil }
    self.container = String(container.0)
  }

  /// The room on the lease's disk.
  package var freeKiB: Int64? { number("free") }

  /// Whether the lease's disk has no room left.
  package var isDiskFull: Bool { freeKiB.map { $0 < Self.fullDiskKiB } ?? false }

  /// Whether the provider has given notice that it is about to end the lease.
  package var isDraining: Bool { has("draining") }

  /// The process that supervises the task, while it runs.
  package var process: Int32? { number("alive").map(Int32.init(clamping:)) }

  /// How far the task is.
  ///
  /// - Parameter start: what the renter has noted of its start.
  package func phase(start: TaskStart?) -> TaskPhase {
    if process != nil { return .running }
    if facts["status"] == "interrupted" { return .interrupted }
    if facts["status"] == "cancelled" { return .cancelled }
    if let status = number("status") { return .ended(status: Int32(min(status, 255))) }
    guard has("writable") else { return .early }
    if let former = start?.container ?? facts["started"].flatMap({ $0.isEmpty ? nil : String($0) }) {
      let isSameBoot = former.prefix { $0 != "/" } == container.prefix { $0 != "/" }
      return .lost(former == container ? .killed : isSameBoot ? .containerRestarted : .rebooted)
    }
    guard has("marked") else { return .early }
    if has("notice") { return .noImage }
    guard has("rsync") else { return .noRsync }
    return .new(diskBytes: (number("disk") ?? 0) * 1024, hasFiles: has("files"))
  }

  private func has(_ name: Substring) -> Bool { facts[name]?.isEmpty == false }

  private func number(_ name: Substring) -> Int64? {
    facts[name].flatMap { Int64($0) }.map { max(0, min($0, 1 << 50)) }
  }
}
