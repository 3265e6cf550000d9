import Market
import NodeAPI
import NodeCrypto
import Running

/// What the owner asks of a keeper. Each is a file, which the keeper removes when it has finished or failed.
package enum KeeperRequest: String, CaseIterable, Sendable {
  case save
  /// Saves, and then ends the lease unless it is over.
  case stop
  /// Leaves the machine to another workspace.
  case release
}

/// One copy of a workspace's files.
package enum WorkspaceTransfer: Equatable, Sendable {
  /// To a new machine. It does nothing if the machine has been restored already.
  case restore
  /// To a machine that has lost the restored files, and may have new ones.
  case refill
  case save
  /// From a machine that cannot show that it has the restored files. It deletes none of the saved ones.
  case rescue

  package enum Outcome: Equatable, Sendable {
    case done
    /// The machine has no ``RestoreMarker``.
    case unmarked
    /// The machine has a kept disk, with work of an earlier rental that may never have been saved.
    case unsavedWork
    case failed(String)
  }
}

/// What a save has not taken.
package struct SaveOmissions: Sendable {
  /// By their kind.
  let leftOut: [LeftOutDocument]
  /// For lack of room, for people.
  package let remainder: String?

  package init(leftOut: [LeftOutDocument], remainder: String?) {
    self.leftOut = leftOut
    self.remainder = remainder
  }
}

/// What a ``KeeperCore`` learns.
package enum KeeperEvent: RunnerEvent {
  case tick
  /// The latest rental and the status are nil if their files cannot be read.
  case folder(latestRental: TradeID?, status: WorkspaceStatus?, requests: Set<KeeperRequest>)
  /// The lease that has the machine now; nil if the node does not know it.
  case lease(LeaseDocument?)
  case nodeStopped
  /// The duration leaves out the time for which the computer slept. Only a save that has run through has omissions.
  case transferred(
    WorkspaceTransfer, LeaseDocument, WorkspaceTransfer.Outcome, durationMs: TimeSpan, omissions: SaveOmissions? = nil)
  case endRefused(String)
  case failed(KeeperEffect, reason: String)
}

/// What a ``KeeperCore`` has done for it, in order.
package enum KeeperEffect: Equatable, RunnerEffect {
  case readFolder
  case readLease(TradeID)
  case store(WorkspaceStatus)
  case transfer(WorkspaceTransfer, LeaseDocument)
  case endLease(TradeID)
  case forget(KeeperRequest)
}
