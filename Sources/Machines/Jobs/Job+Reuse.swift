import Market
import NodeAPI
import NodeCrypto
import Purchasing

/// Keeping a machine after its job, so that the next launch needs no purchase, no download and no full upload.
extension Job {
  /// What a job has taken over with an earlier job's machine.
  package struct Inheritance: Codable, Hashable, Sendable {
    /// The earlier job's id; nil in the files of earlier versions.
    package let job: JobID?
    /// The image that the container runs, and its ``Job/mark(on:)``.
    let image: String?
    let mark: String?
    let group: String?
    package let sinceMs: Timestamp
    /// How many of each member's leases the earlier job had bought.
    let leaseCount: Int
    /// What earlier jobs have paid for each of those leases, by its id; nil if the ledger has not stated it.
    let paidMicrosByLease: [TradeID: Int64]?
    /// Earlier versions stored only the sum.
    private(set) var paidMicros: Int64?
    /// What to delete first, relative to the working directory. An old checkpoint must not pass for this job's.
    package let stalePaths: [String]
    /// How many programs of earlier tasks the kernel has killed in the container for lack of memory.
    package var outOfMemoryKills: Int64?
    /// True until the job has won the machine. The earlier job or a third one may be faster.
    @OmittedIfFalse package var isUnclaimed: Bool = false
  }

  /// The longest that a machine which is billed by use waits for a corrected task.
  private static let longestRetryMs: TimeSpan = 300_000
  /// The time that a new job needs to take over a machine and buy its next step, beyond the grace period.
  private static let handoverMs: TimeSpan = 15_000

  /// Until when the last machine is kept, now that the task is over; nil if it is given back at once.
  ///
  /// - Parameter isAwaited: whether a queued job could use it.
  package func keepingEndMs(after state: State, isAwaited: Bool = false, now: Timestamp, slotMs: TimeSpan) -> Timestamp?
  {
    guard lifeCycle.changesMachines, let machine = machines.last, now < machine.endMs, machine.interruptionMs == nil
    else { return nil }
    let remainingMs = machine.endMs - now
    let keptMs: TimeSpan
    if state == .stopped {
      // Stopping a job in order to correct it must not throw away hours that were bought ahead.
      let isWorthKeeping = sweep != nil || remainingMs > 2 * machine.stepMs
      keptMs = !machine.isBilledByUse && isWorthKeeping ? remainingMs : 0
    } else if machine.resources.idleMs > 0 {
      keptMs = machine.resources.idleMs
    } else if machine.isBilledByUse {
      keptMs = state == .failed ? min(Self.longestRetryMs, slotMs / 2) : 0
    } else {
      keptMs = remainingMs
    }
    let longestMs = max(keptMs, isAwaited ? Self.handoverMs : 0)
    return longestMs > 0 ? now + min(longestMs, remainingMs) : nil
  }

  /// What the expected work costs on a machine that was taken over.
  package func expectedMicros(onInherited machine: Machine) -> Int64 {
    let missingMs = max(0, machine.sinceMs + task.workMs - machine.endMs).roundedUp(to: machine.stepMs)
    return Billing.micros(hourly: machine.hourlyMicros, for: machine.isBilledByUse ? task.workMs : missingMs)
  }

  /// Of the machines that earlier jobs keep, the one that its plan has named, or else the one with the most time left.
  package func bestInheritedMachine(from earlier: [Job], now: Timestamp) -> Machine? {
    let machines = earlier.compactMap { inheritedMachine(from: $0, now: now) }
    let affordable = machines.filter { expectedMicros(onInherited: $0) <= budgetMicros }
    return affordable.first { $0.inheritance?.job == predecessor } ?? affordable.max { $0.endMs < $1.endMs }
  }

  /// The kind of machine as which it could use an earlier job's last machine; nil if that does not suit the task.
  func resources(onMachineOf earlier: Job) -> JobTask.Resources? {
    guard !wantsNewMachine, earlier.token == token, let kept = earlier.machines.last,
      kept.members.count == task.machineCount, let lease = kept.leases.last
    else { return nil }
    let figures = lease.machine ?? MachineDocument(gpus: lease.gpus)
    let suitable = task.resources.filter { kind in
      kind.gpuClasses.contains(lease.gpuClass) && kind.gpus == lease.gpus && kind.request.accepts(figures)
        && kind.request.unknownSizes(of: figures).isEmpty && lease.priceMicros * lease.gpus <= kind.hourlyMicros ?? .max
    }
    return suitable.filter { lease.interruptionNoticeMs == nil || $0.interruptible }.min { $0.rank < $1.rank }
  }

  /// The machine that an earlier job keeps, as this job would have it; nil if there is none that suits the task.
  package func inheritedMachine(from earlier: Job, now: Timestamp) -> Machine? {
    guard let kept = earlier.machines.last, !kept.isReleased, !earlier.isBuying, now < kept.keptUntilMs ?? 0,
      kept.endMs - now > task.graceMs + Self.handoverMs, let resources = resources(onMachineOf: earlier)
    else { return nil }

    var machine = Machine(resources: resources, stepMs: kept.stepMs)
    machine.members = kept.members.map { former in
      var member = Member()
      member.leases = former.leases.filter { kept.leftMs ?? now < $0.endMs }
      return member
    }
    machine.hasStatedDisk = true
    let leases = machine.allLeases
    let paid = Dictionary(leases.map { ($0.id, kept.cost(of: [$0])) }, uniquingKeysWith: max)
    // Only a launch that is meant as another try may find what an earlier task has written.
    let isRetry = sweep == nil && predecessor == earlier.id
    let keepsWorkdir = isRetry && earlier.task.workdirSource == task.workdirSource && !kept.isDiskFull
    machine.inheritance = Inheritance(
      job: earlier.id, image: kept.resources.image, mark: earlier.mark(on: kept), group: earlier.groupName,
      sinceMs: now, leaseCount: machine.leases.count,
      paidMicrosByLease: leases.allSatisfy { $0.costMicros != nil } ? paid : nil,
      stalePaths: keepsWorkdir ? Set(earlier.task.outputs + task.outputs).sorted() : ["."])
    // At a provider that takes a deposit, only a job with a stated length has planned any time.
    let isHoldingFree = kept.isBilledByUse && earlier.task.isLengthAssumed
    if let unattendedMs = task.unattendedMs, unattendedMs > task.stepMs || kept.plannedMs != nil {
      let plannedMs = plannedMs(stepMs: kept.stepMs, preparationMs: 0, isHoldingFree: isHoldingFree)
      // What is left of a step will do for a job that plans no more than one.
      machine.plannedMs = plannedMs > kept.stepMs ? plannedMs : 0
    }
    // With a provider that bills by use, the hours that are left become this job's.
    return machine.costMicros <= budgetMicros ? machine : nil
  }
}
