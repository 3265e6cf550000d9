import Market
import Running

/// Keeps in touch with a job's machines: holds their connections, collects their logs, and times their silence.
struct MachineContact: Sendable {
  /// What all machines have answered.
  struct Look {
    /// By rank.
    let phases: [TaskPhase]
    /// Whether all of their logs is here.
    let isComplete: Bool
  }

  private static let reconnectPauseMs: TimeSpan = 500

  /// Since when the machines have not done what they were asked, in active time, and the last error.
  private(set) var trouble: (sinceMs: ActiveTime, reason: String)?
  private(set) var lastAnswerMs: Timestamp?
  /// The end of the bought time as the machines know it.
  private(set) var knownEndMs: Timestamp?
  private(set) var isDraining = false
  /// The room on the first machine's disk, once the task runs.
  private(set) var freeKiB: Int64?
  private var lookStart: (timeMs: Timestamp, endMs: Timestamp)?
  private var nextLookMs: ActiveTime = .zero
  private var nextConnectionMs: [Int: ActiveTime] = [:]

  /// Without the shared connection each command makes its own, and reports why that fails.
  mutating func keepConnected(_ context: inout JobContext) {
    for rank in context.machine.members.indices where context.activeMs >= nextConnectionMs[rank, default: .zero] {
      if context.run(.connect(rank: rank)) != nil { nextConnectionMs[rank] = context.activeMs + Self.reconnectPauseMs }
    }
  }

  mutating func noteTrouble(_ reason: String, _ context: JobContext) {
    trouble = (trouble?.sinceMs ?? context.activeMs, reason)
  }

  mutating func excuseSilence() { trouble = nil }

  mutating func pauseLooking(for spanMs: TimeSpan, _ context: JobContext) { nextLookMs = context.activeMs + spanMs }

  /// Whether an unread look has found anything but a running task.
  func hasNews(_ context: JobContext) -> Bool {
    guard case .snapshots(let snapshots)? = context.work.peek(.look) else { return false }
    return snapshots.contains { if case .success(let snapshot) = $0 { snapshot.phase != .running } else { false } }
  }

  /// Gives the machines the task's deadline, and adds what they have written to the job's log.
  ///
  /// - Returns: nil until all of them have answered or failed.
  mutating func look(signalInSeconds: Int64, _ context: inout JobContext) -> Result<Look, WorkFailure>? {
    guard context.activeMs >= nextLookMs else { return nil }
    if context.work.isIdle(.look) { lookStart = (context.timeMs, context.machine.endMs) }
    guard let result = context.run(.look(signalInSeconds: signalInSeconds)) else { return nil }
    guard case .snapshots(let results) = result else { return result.failure.map(Result.failure) }

    // One machine that fails must not cut off the logs of the others.
    for case (let rank, .success(let snapshot)) in results.enumerated() { record(snapshot, of: rank, &context) }
    var snapshots: [TaskSnapshot] = []
    for result in results {
      do { snapshots.append(try result.get()) } catch { return .failure(error) }
    }
    if context.storedJob == nil { pauseLooking(for: JobContext.busyPollMs, context) }
    lastAnswerMs = lookStart?.timeMs
    knownEndMs = lookStart?.endMs
    return .success(Look(phases: snapshots.map(\.phase), isComplete: !snapshots.contains(where: \.hasMoreLog)))
  }

  private mutating func record(_ snapshot: TaskSnapshot, of rank: Int, _ context: inout JobContext) {
    let isRunning = snapshot.phase == .running
    if !isRunning, snapshot.isDiskFull { context.machine.isDiskFull = true }
    if snapshot.isDraining { isDraining = true }
    if isRunning, rank == 0 { freeKiB = snapshot.freeKiB }
    let (text, byteCount) =
      context.job.task.machineCount == 1
      ? (Array(snapshot.log), snapshot.log.count)
      : RankLog.lines(of: snapshot.log, rank: rank, takesAll: snapshot.hasMoreLog || !isRunning)
    // While the disk is full, the log of a running task waits on its machine.
    guard byteCount > 0, context.storedJob != nil || !isRunning else { return }
    context.unwrittenLog.append(.output(text))
    context.machine.members[rank].logBytes += byteCount
  }
}

extension TaskSnapshot {
  fileprivate var hasMoreLog: Bool { log.count >= MachineScripts.logBytes }
}
