import Accounts
import Market
import NodeCore
import NodeCrypto

/// What the supply core is asked to do.
package enum SupplyRequest: Sendable {
  /// Bring the offers in line with these inputs. It is due every second.
  case reconcile(SupplyInputs)
  /// Cancel an offer for the owner. For a suspended offer, that includes its replacements and the hours that wait.
  case cancel(OrderID)
  /// Suspend the offers that the node has placed by itself and that are in the way of the owner's new one.
  case makeRoom(for: Offer)
}

/// What the driver does for the supply core. The answer is ``SupplyAnswer/done`` unless a case names another.
package enum SupplyEffect: Sendable {
  /// Give the market a command, and store the key with the order. Answer with ``SupplyAnswer/submitted(_:)``.
  case submit(OrderCommand, key: Digest?)
  /// Answer with the orders that are stored under these keys: ``SupplyAnswer/found(_:)``.
  case lookUp([Digest])
  case save(SupplyFile)
  /// Run the job where it holds up nothing else. Answer with ``SupplyAnswer/planned(_:)``.
  case plan(PlanningJob)
  /// The market must have handled a ``SupplyEvent`` before the next step.
  case tellMarket(NodeEvent)
  case tellLedger(LedgerEvent)
  case log(SupplyNote)
  /// Let the market handle other events.
  case pause
}

/// What came of an effect.
package enum SupplyAnswer: Sendable {
  case done
  case submitted(Result<OrderID, CommandRefusal>)
  case found([Digest: OrderID])
  case planned(PlanningJob.Plan)
  /// A file could not be written, or the store could not be read.
  case failed(String)
}

/// What the owner should find in the log.
package enum SupplyNote: Sendable {
  case suspended(OrderID)
  case resumed(OrderID, original: OrderID)
  case notResumed(OrderID, CommandRefusal)
  case notResold(claim: Digest, CommandRefusal)
  case adopted(OrderID)
  case moved(LeaseMove)
}

/// What came of a request.
package struct SupplyOutcome: Sendable {
  /// The first thing that went wrong. The steps that did not depend on it were still taken.
  package var failure: SupplyFailure?
  /// Whether the standing offers had their turn.
  package var hasPlanned = false
  /// The unsold time that the power event has taken off the market.
  package var withdrawnGPUSeconds: Int64 = 0
  /// The offers that have made room for the owner's.
  package var displaced: [OrderID] = []
}

/// Why a request was not carried out in full.
package enum SupplyFailure: Error, Equatable, CustomStringConvertible {
  case refused(CommandRefusal)
  case storage(String)
  case notWriting

  package var description: String {
    switch self {
    case .refused(let refusal): "\(refusal)"
    case .storage(let reason): reason
    case .notWriting: "the node cannot make changes right now; `status` shows why"
    }
  }
}
