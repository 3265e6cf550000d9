import Market
import NodeCore
import NodeCrypto
import Settlement

/// The buyers that have just asked for a machine and have none yet, in the order in which they first asked.
///
/// If all losers of a race tried the next best machine, n renters would need n² bids. Proposals are public, so each
/// loser can instead leave one machine to every buyer ahead of it, and gets what it would have got by waiting its turn.
package struct RaceQueue {
  struct Attempt {
    let buyer: NodeID
    /// A fixed time after the proposal.
    let deadline: Timestamp
    let outcome: Outcome
  }

  enum Outcome {
    case undecided, lost, won
  }

  /// After this long without another attempt, a buyer has given up.
  private static let memoryMilliseconds: TimeSpan = 60_000
  private static let mostAttempts: Int = 1000

  private var waiting: [NodeID] = []
  private var losers: Set<NodeID> = []

  init(_ attempts: [Attempt]) {
    for attempt in attempts.sorted(by: { ($0.deadline, $0.buyer) < ($1.deadline, $1.buyer) }) {
      if attempt.outcome == .won {
        waiting.removeAll { $0 == attempt.buyer }
        losers.remove(attempt.buyer)
        continue
      }
      if !waiting.contains(attempt.buyer) { waiting.append(attempt.buyer) }
      if attempt.outcome == .lost { losers.insert(attempt.buyer) }
    }
  }

  package init(for gpuClasses: Set<String>, in core: NodeCore, now: Timestamp) {
    let recent = core.tradeTable.latest(Self.mostAttempts, since: now - Self.memoryMilliseconds + 1) { trade in
      gpuClasses.contains(trade.terms.gpuClass)
    }
    self.init(recent.compactMap(Attempt.init))
  }

  /// Zero unless the buyer has lost a race itself, so that strangers' proposals alone change no plan.
  package func rivals(aheadOf buyer: NodeID) -> Int {
    guard losers.contains(buyer) else { return 0 }
    return waiting.firstIndex(of: buyer) ?? 0
  }
}

extension RaceQueue.Attempt {
  /// Nil if the trade has failed for another reason than a race.
  fileprivate init?(_ trade: Trade) {
    buyer = trade.terms.buyer
    deadline = trade.terms.deadline
    switch trade.state {
    case .settled: outcome = .won
    case .proposed, .held: outcome = .undecided
    case .rejected, .released:
      guard trade.rejection?.reason == .noCapacity else { return nil }
      outcome = .lost
    }
  }
}
