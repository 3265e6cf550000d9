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

  /// The outcome when a lease is over and its task has left no exit status.
  package init(unfinishedIn lease: LeaseDocument) {
    guard let ending = lease.ending else {
      self = .timeOver
      return
    }
    let reason = lease.reason ?? "the lease was ended"
    let provider = IdentifierPrefix.short(lease.counterparty)
    self =
      switch (ending.fault, ending.by, ending.reason) {
      case (.provider, _, _): .left(reason, .provider)
      case (.renter, .renter, _): .stopped
      case (.renter, _, .renterAbsent): .left(reason, .absentRenter)
      case (.renter, _, .unpaid): .failed("\(reason). See what you owe with: p2pnode accounts \(provider)")
      case (.renter, _, _) where lease.readyMs == nil: .failed("\(reason). Check the image's name")
      case (.renter, _, _): .failed("\(reason). Check whether the task changes system files")
      }
  }
}
