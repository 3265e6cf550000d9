/// A group of commands or faults.
public enum Feature: String, CaseIterable, Sendable {
  case unattended, ending, resale, pledge, share, payment, correction, invoice, wallet, offers, settings, machine
  case crash, restore, rotation, stranger, prices
}

/// A result that no single move brings about.
public enum Occurrence: CaseIterable, Sendable {
  case lease, cheatAdmitted, pause, lockout, resale, shareProceeds, repayment, foreclosure
  case killedInRound, replacement, reorganisation, pausedToken, depositFound, refund, withdrawalAfterNotice
  case sponsoredDeposit, pathBlocked, pathFailure, interruption
  case lightningPayment, lightningRefund, lateSettlement, killedWhilePaying, resolvedByOwner
  case jobSucceeded, jobTookOver, jobCostChecked, jobResumed, replicaReady, workspaceResumed, workspaceAttached
  case keptDiskResumed, keptDiskRescued, keptDiskEvicted
  case chainBought, chainCancelled, deliveryConfirmed, cancelledByHand, holdingBilled
  case runnerKilled, runnerDiskFull, runnerFileDamaged
}

/// What has happened in some runs, which shows whether they are hard enough.
public struct Coverage: Sendable {
  /// How often each move was possible and was made.
  public internal(set) var moves: [String: Int] = [:]
  /// How often each result came about.
  public internal(set) var occurrences: [Occurrence: Int] = [:]
  /// How often the audit has needed each allowance.
  public internal(set) var allowances: [Allowance: Int] = [:]
  /// For each pair of features, the number of leases that both have touched.
  public private(set) var meetings: [Set<Feature>: Int] = [:]

  /// The coverage of no run.
  public init() {}

  /// Adds another run.
  public mutating func add(_ other: Coverage) {
    moves.merge(other.moves, uniquingKeysWith: +)
    occurrences.merge(other.occurrences, uniquingKeysWith: +)
    allowances.merge(other.allowances, uniquingKeysWith: +)
    meetings.merge(other.meetings, uniquingKeysWith: +)
  }

  mutating func note(_ feature: Feature, touching deal: Deal) {
    guard deal.features.insert(feature).inserted else { return }
    for other in deal.features { meetings[[feature, other], default: 0] += 1 }
  }
}
