import Jobs
import Market
import NodeAPI
import Running

/// One job that runs a service's server.
package struct Replica: Codable, Hashable, Sendable {
  package enum Phase: String, Codable, Sendable {
    /// It has no machine yet.
    case waiting
    case starting
    case ready
    /// It was ready, and its probe fails.
    case unresponsive
    /// It finishes its requests, and gets no new ones.
    case draining
    case stopping
  }

  /// What its job and the proxy say about it.
  package struct Observation: Sendable {
    package var hasMachine = false
    /// When its task started.
    package var startedMs: Timestamp?
    /// When a download on its machine last made progress.
    package var downloadMs: Timestamp?
    /// Whether its lease is paused, which only a payment would help.
    package var isPaused = false
    /// Whether its next step should have been bought by now, or its provider has announced an interruption.
    package var isExpiring = false
    /// Whether the owner has stopped its job, or the provider is draining its machine.
    package var isDismissed = false
    /// When it has to stop taking requests, unless more time is bought.
    package var drainMs = Timestamp.never
    package var hourlyMicros: Int64 = 0
    package var ending: Ending?
    package var passesProbe = false
    package var openRequests = 0

    package init() {}
  }

  /// Why a job is over.
  package enum Ending: Sendable {
    /// The server exited, or never became ready.
    case task
    /// The machine failed, or ran out of time.
    case machine
    /// Nothing could be bought, or the provider has taken back interruptible hours.
    case market
  }

  package let job: JobID
  package let version: Int
  package private(set) var phase = Phase.waiting
  /// When that phase began.
  package internal(set) var sinceMs: ComputerTime
  /// When it first passed its probe.
  package private(set) var readyMs: ComputerTime?
  /// Whether it has served for long enough that its end would not count as a failed start.
  var isStable = false
  /// True if it has to get firm hours although its task accepts others.
  @OmittedIfFalse var isFirm: Bool = false

  init(job: JobID, version: Int, now: ComputerTime) {
    self.job = job
    self.version = version
    sinceMs = now
  }

  package var isRetired: Bool { phase == .draining || phase == .stopping }

  mutating func enter(_ next: Phase, now: ComputerTime) {
    phase = next
    sinceMs = now
    if next == .ready { readyMs = readyMs ?? now }
  }
}

extension Replica.Observation {
  private static let longestDrainLeadMs: TimeSpan = 60_000

  /// What a job's folder says about its replica.
  init(of replica: Replica, _ record: ServiceObservation.JobRecord, now: ComputerTime) {
    switch record {
    case .found(let job, let isStopRequested): self.init(job, isToStop: isStopRequested, now: now)
    case .missing:
      self.init()
      if replica.phase != .waiting { ending = .machine }
    case .damaged:
      self.init()
      isDismissed = true
      if replica.phase == .stopping { ending = .machine }
    }
  }

  private init(_ job: Job, isToStop: Bool, now: ComputerTime) {
    self.init()
    isDismissed = isToStop || job.machines.last?.drainNoticeMs != nil
    let machine = job.machines.last.flatMap { $0.leases.isEmpty ? nil : $0 }
    let isInterrupted = machine?.interruptionMs != nil
    if job.state.isOver { ending = machine == nil || isInterrupted ? .market : job.status == nil ? .machine : .task }
    guard let machine else { return }
    hasMachine = true
    startedMs = machine.startedMs
    downloadMs = machine.download?.timeMs
    isPaused = job.state == .paused
    isExpiring = isInterrupted || job.isNextStepOverdue(now: now.assumedNodeMs)
    let leadMs = job.fitToNotice(min(Self.longestDrainLeadMs, machine.stepMs / 10))
    drainMs = job.signalMs(forEndAt: machine.stopMs) - leadMs
    hourlyMicros = machine.hourlyMicros
  }
}
