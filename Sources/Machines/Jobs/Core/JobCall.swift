import Market
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// A request of a job to its folder or its node. Each is safe to repeat.
package enum JobCall: Hashable, Sendable {
  // The folders
  case inbox
  case otherJobs
  /// Whether a running service still needs this replica.
  case isServing
  /// Takes the right to the machine that a job has kept. Its own runner and a new job may both want it.
  case claimMachine(ofJob: JobID)
  case hasResults
  /// Deletes the local copies of what has been passed on to buckets.
  case emptyOutbox

  // The node
  case status
  case lease(TradeID)
  /// The same under the job's token, so that revoking the token ends the job.
  case leaseInUse(TradeID)
  case allLeases
  case account(provider: NodeID)
  /// Succeeds only if the provider serves the container, and refreshes what the node knows of killed programs.
  case load(lease: TradeID)
  case roundTrips(providers: [NodeID])
  case plans(PurchaseRequest)
  case purchase(PurchaseOrder, key: String)
  /// Follows a bid that an earlier version has written down.
  case formerBid(OrderRequest, key: String)
  case setUp(lease: TradeID, LeaseSetupDocument)
  case report(lease: TradeID, problem: String)
  /// Ends one lease, without its extensions.
  case end(lease: TradeID)
}

package enum JobAnswer: Sendable {
  case done
  case flag(Bool)
  case inbox(JobInbox)
  /// With the finished jobs whose machines can be taken over.
  case otherJobs(JobQueue, keepingMachines: [Job])
  case status(NodeStatus)
  case lease(LeaseDocument)
  case leases([LeaseDocument])
  case account(AccountDocument)
  /// By provider, in milliseconds.
  case roundTrips([NodeID: TimeSpan])
  case plans(PurchasePlans)
  case outcome(PurchaseOutcome)
}

package struct CallFailure: Error, CustomStringConvertible {
  package enum Kind: Equatable, Sendable {
    /// The same call may succeed later, and may have taken effect.
    case unavailable
    /// The node does not have the whole order book yet, and has bought nothing.
    case catchingUp
    case refused(status: Int)
  }

  package let kind: Kind
  package let description: String

  package init(_ kind: Kind, _ description: String) {
    self.kind = kind
    self.description = description
  }

  var isRefusal: Bool { if case .refused = kind { true } else { false } }
}

/// What commands and other jobs have left in a job's folder.
package struct JobInbox: Sendable {
  /// Whether the job or its service has been told to stop.
  package var isStopRequested = false
  /// Whether the machine that it keeps is to be given back, or has been claimed.
  package var isReleaseDue = false
  package var wasMachineTakenOver = false
  package var budgetMicros: Int64?
  package var unattendedUntilMs: Timestamp?
  /// When the owner last launched, changed or resumed the job or its service.
  package var consentMs: Timestamp
  /// Why the owner's changes cannot be read.
  package var damage: String?

  package init(consentMs: Timestamp) { self.consentMs = consentMs }
}

/// What a job needs to know of its node.
package struct NodeStatus: Sendable {
  let timeMs: Timestamp
  let slotMs: TimeSpan
  let hasPeers: Bool
  /// Whether it is still finding out what it has published, and so whether it was restored.
  let isRecovering: Bool
  /// When the node was last restored from a backup or a copy.
  let restoredMs: Timestamp?

  package init(timeMs: Timestamp, slotMs: TimeSpan, hasPeers: Bool, isRecovering: Bool, restoredMs: Timestamp?) {
    self.timeMs = timeMs
    self.slotMs = slotMs
    self.hasPeers = hasPeers
    self.isRecovering = isRecovering
    self.restoredMs = restoredMs
  }
}
