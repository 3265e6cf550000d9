import Market
import NodeAPI
import NodeCrypto

/// Decides which of a renter's queued jobs may get a machine.
///
/// Jobs of one sweep that need the same kind of machine start in the order of their launches. Only the first in each such
/// line needs a process, so a long queue costs nothing.
package struct JobQueue: Sendable {
  /// Why a queued job may not take a machine yet.
  package enum Obstacle: Equatable, Sendable {
    case earlierJobs
    /// So many jobs of its sweep have a machine already.
    case limit(Int)
  }

  /// The earliest launch first.
  private let queued: [Job]
  /// Those that have a machine, or are buying one.
  private let active: [Job]

  /// - Parameter stopping: the ids of the jobs that have been told to stop.
  package init(_ jobs: [Job], stopping: Set<JobID> = []) {
    let unfinished = jobs.filter { !$0.state.isOver }.sorted { ($0.createdMs, $0.id) < ($1.createdMs, $1.id) }
    queued = unfinished.filter { $0.isQueued && !stopping.contains($0.id) }
    active = unfinished.filter { !$0.isQueued }
  }

  /// Whether any job has a machine, or is buying one.
  package var hasActiveJobs: Bool { !active.isEmpty }

  /// The queued jobs that wait for no other queued job.
  package var firstInLine: [Job] { queued.filter { job in !queued.contains { $0.isAhead(of: job) } } }

  /// How many queued jobs start before one.
  package func jobsAhead(of job: Job) -> Int { job.isQueued ? queued.count { $0.isAhead(of: job) } : 0 }

  /// Whether an unfinished job needs a process now. That of a queued job is started by the job ahead of it.
  package func needsRunner(_ job: Job, isStopRequested: Bool) -> Bool {
    job.state.isOver || isStopRequested || jobsAhead(of: job) == 0
  }

  /// Nil if the job may take a machine now.
  package func obstacle(for job: Job) -> Obstacle? {
    guard jobsAhead(of: job) == 0 else { return .earlierJobs }
    guard job.isQueued, let limit = job.maximumRunning else { return nil }
    let running = active.count { $0.id != job.id && $0.isInSweep(of: job) }
    return running < limit ? nil : .limit(limit)
  }

  /// Whether a queued job could take over a job's machine.
  package func awaitsMachine(of job: Job) -> Bool { queued.contains { $0.resources(onMachineOf: job) != nil } }

  /// The provider of each other replica of a job's version of its service.
  package func providers(besides job: Job) -> [NodeID] {
    let others = active.filter { $0.id != job.id && $0.replica == job.replica && $0.token == job.token }
    return others.compactMap(\.provider)
  }

  /// Whether a purchase could take the hours with which a running job is about to continue.
  package func wouldDisplaceJob(_ terms: PurchaseTerms, now: Timestamp) -> Bool {
    active.compactMap(\.machines.last).contains { machine in
      guard machine.leftMs == nil, let last = machine.leases.last else { return false }
      let isSameKind = last.counterparty == terms.provider && last.gpuClass == terms.gpuClass
      return isSameKind && now < last.endMs && last.endMs <= terms.startMs
    }
  }
}

extension Job {
  fileprivate func isInSweep(of other: Job) -> Bool { sweep == other.sweep && token == other.token }

  fileprivate func isAhead(of other: Job) -> Bool {
    guard (createdMs, id) < (other.createdMs, other.id), isInSweep(of: other) else { return false }
    // Two lines would both see room under a limit.
    return other.maximumRunning != nil || task.needsSameMachine(as: other.task)
  }
}

extension JobTask {
  fileprivate func needsSameMachine(as other: JobTask) -> Bool {
    machineCount == other.machineCount && machineKinds == other.machineKinds
  }

  /// The size of the files differs with every edit.
  private var machineKinds: [Resources] {
    resources.map { stated in
      var kind = stated
      kind.dataBytes = nil
      return kind
    }
  }
}
