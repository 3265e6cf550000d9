import Market
import NodeAPI

/// How a job's time on one machine has ended.
package enum MachineOutcome: Equatable, Sendable {
  /// Who has caused a job to leave its machine.
  package enum Blame: Sendable {
    case provider
    /// The renter's node was off when the lease began.
    case absentRenter
    case nobody
  }

  /// The task has ended. If it has failed, that was on the machine with this rank.
  case ended(status: Int32, rank: Int)
  /// The task has vanished from the machine with this rank.
  case lost(TaskLoss, rank: Int)
  /// The job cannot continue, and another provider would not help. The text says what to change.
  case failed(String)
  case stopped
  /// The job continues on another machine.
  case left(String, Blame)

  /// The outcome when the machine's time has run out.
  package static let timeOver = MachineOutcome.left("its lease has expired", .nobody)

  static let interrupted = MachineOutcome.left("the provider has interrupted it", .nobody)

  /// The outcome when a lease is over and its task has left no exit status.
  package init(unfinishedIn lease: LeaseDocument) {
    guard let ending = lease.ending else {
      self = lease.interruptionMs == nil ? .timeOver : .interrupted
      return
    }
    let reason = lease.reason ?? "the lease was ended"
    let provider = IdentifierPrefix.short(lease.counterparty)
    self =
      switch (ending.fault, ending.by, ending.reason) {
      case _ where ending.isPathFailure: .left(reason, .nobody)
      case (_, _, .interrupted): .interrupted
      case (.provider, _, _): .left(reason, .provider)
      case (.renter, .renter, _): .stopped
      case (.renter, _, .renterAbsent): .left(reason, .absentRenter)
      case (.renter, _, .unpaid): .failed("\(reason). See what you owe with: p2pnode accounts \(provider)")
      case (.renter, _, _) where lease.readyMs == nil: .failed("\(reason). Check the image's name")
      case (.renter, _, _): .failed("\(reason). Check whether the task changes system files")
      }
  }
}

extension LeaseDocument {
  /// How long a machine that has failed gets to open the files of its lease, in milliseconds.
  private static let briefWaitMs: TimeSpan = 10_000
  /// How long a job waits for a provider that does not answer, before it runs its task again.
  private static let longestWaitMs: TimeSpan = 86_400_000

  /// Until when a job waits for the files of a lease that is over, which tell how its task has ended.
  ///
  /// - Parameter lastAnswerMs: when the machine last said that the task runs; nil if the runner has started since.
  /// - Returns: also whether the task may have finished unseen, so that running it again could repeat all of it.
  package func waitForFiles(lastAnswerMs: Timestamp?, timeoutMs: TimeSpan, now: Timestamp) -> (
    untilMs: Timestamp, isUnseen: Bool
  ) {
    guard ending?.fault != .provider || ending?.reason == .interrupted else { return (now + Self.briefWaitMs, false) }
    let stopMs = ending?.timeMs ?? endMs
    let wasAway = lastAnswerMs.map { stopMs - $0 > 2 * timeoutMs } ?? true
    // That is how a provider ends an unattended lease whose task is done.
    let mayBeDone = ending?.reason == .givenUp && ending?.isPathFailure != true
    guard setup?.unattended == true, let keepMs = terms?.unattendedKeepMs, wasAway || mayBeDone else {
      return (now + timeoutMs, false)
    }
    return (min(stopMs + keepMs, now + Self.longestWaitMs), true)
  }
}
