import Market
import NodeAPI
import Running

/// Decides when a workspace is restored to its machine and saved from there, for one rental.
///
/// It can start again from any status that it has stored, or from none.
///
/// | from | when | to |
/// |---|---|---|
/// | waiting | the lease is ready | restoring |
/// | restoring | a kept disk may have unsaved work | restoring, after a rescue of that work |
/// | restoring | the transfer ends | running, or waiting if the machine still lacks the files |
/// | running | a save is due or requested | saving |
/// | running | an extension is waiting for a new container | waiting |
/// | saving | the transfer ends | running, or restoring if the machine has lost the files |
/// | any | the lease is over, or the workspace has a newer rental | stopping |
/// | stopping | the files are saved, can no longer be, or were never restored | stopped |
package struct KeeperCore: RunnerCore {
  package static let tickMs: TimeSpan = 500
  private static let savePauseMs: TimeSpan = 300_000
  private static let retryPauseMs: TimeSpan = 10_000
  /// That pause doubles while saves fail.
  private static let saveBackoff = Backoff(first: retryPauseMs, longest: retryPauseMs * 16)
  /// So often a save that the renter may be waiting for is tried before the pause grows.
  private static let promptLastSaves: Int = 30
  /// How often the node is asked while there is nothing to do.
  private static let quietPauseMs: TimeSpan = 10_000
  /// After so many pauses without a save, saving has fallen behind.
  private static let overduePauses: Int64 = 4
  /// How long before the end of a lease the files are saved once more, in case they cannot be fetched afterwards.
  private static let lastSaveLeadMs: TimeSpan = 120_000
  /// The same for what the owner writes after the notice of an interruption, whose cause may need the disk.
  private static let noticeSaveLeadMs: TimeSpan = 25_000
  /// A keeper that is running begins its restore within this time after the lease is ready.
  private static let promptRestoreMs: TimeSpan = 30_000
  /// How long a newer rental waits for the former machine. A node that has just started has yet to reach its provider.
  private static let formerMachineTimeoutMs: TimeSpan = 30_000
  /// How long it waits for a provider to answer the end of a lease that never became usable.
  private static let endAnswerTimeoutMs: TimeSpan = 15_000

  package private(set) var status: WorkspaceStatus
  /// Nil if it is damaged, or the last attempt to store it has failed.
  private var storedStatus: WorkspaceStatus?
  private var requests: Set<KeeperRequest> = []
  /// When it learned of a newer rental.
  private var replacedMs: ComputerTime?
  private var lookPause = Pause()
  private var transferPause = Pause()
  /// When the latest of those saves was due.
  private var lastSaveDueMs: Timestamp?
  private var hasRefilled = false
  private var isNodeStopped = false

  package init(_ status: WorkspaceStatus) {
    self.status = status
    storedStatus = status
  }

  /// The node starts another keeper when it is back.
  package var isFinished: Bool { isNodeStopped || (status.state == .stopped && storedStatus == status) }

  package mutating func handle(_ event: KeeperEvent, now: ComputerTime, into effects: inout [KeeperEffect]) {
    switch event {
    case .tick:
      storeStatus(into: &effects)
      if status.state != .stopped { effects.append(.readFolder) }
    case .folder(let latestRental, let statusOnDisk, let requests):
      storedStatus = statusOnDisk
      if let latestRental, latestRental != status.rental { replacedMs = replacedMs ?? now }
      self.requests = replacedMs == nil ? requests : []
      if self.requests.contains(.release) { return stop(problem: nil, into: &effects) }
      if isLookDue(now: now) { effects.append(.readLease(status.lease)) }
    case .lease(let lease?):
      status.lease = lease.id
      status.noteLoss(on: lease)
      if let setup = lease.setup { status.program = WorkspaceStatus.Program(setup) }
      lookPause = Pause(from: now, for: Self.quietPauseMs)
      if hasLeft(lease) { finish(lease, now: now, into: &effects) } else { tend(lease, now: now, into: &effects) }
      storeStatus(into: &effects)
    case .lease(nil):
      // Nothing can show that the machine had no work: a damaged status has forgotten the restore.
      stop(problem: "the node no longer knows its last lease", into: &effects)
    case .nodeStopped:
      isNodeStopped = true
    case .transferred(let transfer, let lease, let outcome, let durationMs, let omissions):
      if let omissions {
        status.leftOut = omissions.leftOut
        status.remainder = omissions.remainder
      }
      conclude(transfer, with: lease, outcome, durationMs: durationMs, now: now, into: &effects)
    case .endRefused(let reason):
      status.problem = reason
      forget([.stop], into: &effects)
    case .failed(.store, _):
      storedStatus = nil
    case .failed:
      // The next tick tries again, and the status shows when saving falls behind.
      break
    }
  }

  private func isLookDue(now: ComputerTime) -> Bool {
    !requests.isEmpty || replacedMs != nil || transferPause.isOver(now: now) || lookPause.isOver(now: now)
  }

  private func hasLeft(_ lease: LeaseDocument) -> Bool { lease.isOver || replacedMs != nil }

  // MARK: During the lease

  private mutating func tend(_ lease: LeaseDocument, now: ComputerTime, into effects: inout [KeeperEffect]) {
    let isUsable = lease.state == .ready && lease.download == nil
    if requests.contains(.stop) {
      // Without a path, the files could not be fetched after the end either.
      if !isUsable, status.isRestored, let path = lease.path, !path.carriesShells {
        status.problem = path.reason
        return forget([.stop], into: &effects)
      }
      // A paused machine can be read only after its end.
      guard isUsable, status.isRestored else { return effects.append(.endLease(lease.id)) }
      return begin(.save, with: lease, into: &effects)
    }
    guard isUsable else {
      if status.isRestored { transferPause = Pause(from: now, for: Self.retryPauseMs) }
      // An extension that starts late gets an empty machine. Logins wait until a save has looked for the marker.
      if lease.state == .scheduled || lease.state == .preparing { status.state = .waiting }
      if !status.isRestored, lease.state == .paused || lease.state == .withheld {
        status.problem = "lease \(lease.name) is \(lease.state.rawValue)"
        status.failures = WorkspaceStatus.alarmingFailures
      }
      guard requests.contains(.save) else { return }
      status.problem = lease.path?.reason ?? "lease \(lease.name) is \(lease.state.rawValue)"
      return forget([.save], into: &effects)
    }
    let dueTimes = [
      lease.stopMs.map { $0 - Self.lastSaveLeadMs }, lease.interruptionMs.map { $0 - Self.noticeSaveLeadMs },
    ]
    let dueMs = dueTimes.compactMap(\.self).last { $0 <= now.assumedNodeMs }
    let needsLastSave = dueMs != nil && dueMs != lastSaveDueMs
    let needsCheck = status.isRestored && status.state == .waiting
    guard requests.contains(.save) || needsLastSave || needsCheck || transferPause.isOver(now: now) else { return }
    lastSaveDueMs = dueMs
    let first: WorkspaceTransfer = status.isAdopted ? .rescue : .restore
    begin(status.isRestored ? .save : first, with: lease, into: &effects)
  }

  // MARK: After the lease

  /// Saves the files as the machine has left them, for as long as its provider keeps them.
  private mutating func finish(_ lease: LeaseDocument, now: ComputerTime, into effects: inout [KeeperEffect]) {
    // Nobody has been let in, and a provider hands out no files of such a lease.
    if status.isAutomatic, lease.state == .failed {
      if let endMs = lease.unansweredEndMs, now.assumedNodeMs < endMs + Self.endAnswerTimeoutMs { return }
      let loss = "lease \(lease.name) never became usable, so what its start command has written cannot be fetched"
      return stop(problem: lease.mayHaveRunItsCommand ? loss : nil, into: &effects)
    }
    status.fetchEndMs = lease.fetchEndMs
    // Only the machine knows for certain whether a restore has finished, and released the start command.
    guard !lease.isOver || lease.fetchEndMs != nil else {
      let loss = "the provider no longer has the files of lease \(lease.name)"
      return stop(problem: status.mayBeRestored(on: lease) ? loss : nil, into: &effects)
    }
    guard status.state != .stopping || transferPause.isOver(now: now) || isLastChance(now: now) else { return }
    // The end breaks a save that is under way, which says nothing about the last one.
    if status.state != .stopping, status.failures == 1 {
      status.problem = nil
      status.failures = nil
    }
    begin(.save, with: lease, into: &effects)
  }

  private func isLastChance(now: ComputerTime) -> Bool {
    replacedMs.map { Pause(from: $0, for: Self.formerMachineTimeoutMs).isOver(now: now) } ?? false
  }

  private mutating func stop(problem: String?, into effects: inout [KeeperEffect]) {
    status.state = .stopped
    status.problem = problem
    status.failures = problem == nil ? nil : WorkspaceStatus.alarmingFailures
    // The requests that are there by now are about the newer rental.
    forget(replacedMs == nil ? KeeperRequest.allCases : [], into: &effects)
  }

  // MARK: Transfers

  private mutating func begin(
    _ transfer: WorkspaceTransfer, with lease: LeaseDocument, into effects: inout [KeeperEffect]
  ) {
    switch transfer {
    case .restore, .refill: status.state = .restoring
    case .save where status.isAwaitingFiles && !hasLeft(lease): status.state = .restoring
    case .rescue where !hasLeft(lease): status.state = .restoring
    case .save, .rescue: status.state = hasLeft(lease) ? .stopping : .saving
    }
    storeStatus(into: &effects)
    effects.append(.transfer(transfer, lease))
  }

  private mutating func conclude(
    _ transfer: WorkspaceTransfer, with lease: LeaseDocument, _ outcome: WorkspaceTransfer.Outcome,
    durationMs: TimeSpan,
    now: ComputerTime, into effects: inout [KeeperEffect]
  ) {
    switch (transfer, outcome) {
    case (.save, .unmarked) where hasLeft(lease):
      guard status.mayHaveHadWork else { return stop(problem: nil, into: &effects) }
      // The lease may have ended before its provider could report the loss.
      if status.isRestored { status.noteRefill() }
      return begin(.rescue, with: lease, into: &effects)
    case (.save, .unmarked) where !hasRefilled:
      hasRefilled = true
      status.isEmptied = true
      status.noteRefill()
      return begin(.refill, with: lease, into: &effects)
    case (_, .unsavedWork):
      status.isAdopted = true
      status.noteMerge()
      return begin(.rescue, with: lease, into: &effects)
    case (.rescue, .done) where !hasLeft(lease):
      return begin(.refill, with: lease, into: &effects)
    case (.refill, .done):
      status.isEmptied = false
      status.state = .running
      return begin(.save, with: lease, into: &effects)
    case (_, .done):
      noteSuccess(savingMs: transfer == .restore ? 0 : durationMs, now: now)
      if transfer == .restore, mayHaveRun(lease, before: now.assumedNodeMs - durationMs) { transferPause = Pause() }
    case (_, .unmarked):
      noteFailure(of: transfer, "the machine has lost the restored files", now: now)
    case (_, .failed(let reason)):
      noteFailure(of: transfer, reason, now: now)
      if transfer == .save { backOff(savingMs: durationMs, now: now) }
    }
    hasRefilled = false

    if hasLeft(lease) {
      guard outcome == .done || isLastChance(now: now) else { return storeStatus(into: &effects) }
      return stop(problem: status.problem, into: &effects)
    }
    status.state = status.isRestored && !status.isEmptied ? .running : .waiting
    let endsLease = outcome == .done && requests.contains(.stop)
    forget(KeeperRequest.allCases.filter { requests.contains($0) && !(endsLease && $0 == .stop) }, into: &effects)
    if endsLease { effects.append(.endLease(lease.id)) }
  }

  /// A keeper whose status was damaged repeats the restore, which leaves the work on the machine as it is: unsaved.
  private func mayHaveRun(_ lease: LeaseDocument, before timeMs: Timestamp) -> Bool {
    let isExtension = lease.id != status.rental
    return isExtension || lease.readyMs.map { timeMs - $0 > Self.promptRestoreMs } == true
  }

  private mutating func noteSuccess(savingMs: TimeSpan, now: ComputerTime) {
    // Saves take at most a fifth of the time. A slow restore says nothing about them.
    let pauseMs = max(Self.savePauseMs, 4 * savingMs)
    transferPause = Pause(from: now, for: pauseMs)
    status.isRestored = true
    status.isEmptied = false
    status.problem = nil
    status.failures = nil
    status.overdueMs = now + Self.overduePauses * pauseMs
  }

  private mutating func noteFailure(of transfer: WorkspaceTransfer, _ reason: String, now: ComputerTime) {
    transferPause = Pause(from: now, for: Self.retryPauseMs)
    let activity = transfer == .restore || transfer == .refill ? "restoring" : "saving"
    status.problem = "\(activity) failed: \(reason)"
    status.failures = (status.failures ?? 0) + 1
  }

  /// Time in which a save runs does not count as idle, so one failure after another would keep a forgotten machine.
  private mutating func backOff(savingMs: TimeSpan, now: ComputerTime) {
    let promptTries = status.state == .saving ? 1 : Self.promptLastSaves
    guard let failures = status.failures, failures >= promptTries else { return }
    let pauseMs = Self.saveBackoff.pause(doubled: failures - promptTries)
    transferPause = Pause(from: now, for: max(pauseMs, 4 * savingMs))
  }

  // MARK: The folder

  private mutating func storeStatus(into effects: inout [KeeperEffect]) {
    guard status != storedStatus else { return }
    storedStatus = status
    effects.append(.store(status))
  }

  /// A command that waits for its request to go then reads the outcome in the status.
  private mutating func forget(_ finished: [KeeperRequest], into effects: inout [KeeperEffect]) {
    storeStatus(into: &effects)
    effects += finished.map(KeeperEffect.forget)
  }
}

extension LeaseDocument {
  /// Of a failed lease. A provider starts the container before the renter's node checks it, even while that is off.
  fileprivate var mayHaveRunItsCommand: Bool {
    let wasUnchecked = ending == nil || ending?.reason == .renterAbsent || unansweredEndMs != nil
    return setup?.command != nil && (wasUnchecked || !devices.isEmpty)
  }

  /// When the renter ended it, if only the provider's missing answer could show that the start command has not run.
  fileprivate var unansweredEndMs: Timestamp? {
    // A container can start one slot early.
    guard setup?.command != nil, let ending, ending.isDeliberate, isAgreed == false, ending.timeMs > startMs - .hour
    else { return nil }
    return ending.timeMs
  }
}
