import NodeAPI
import Running

/// What the owner asks of a keeper. Each is a file, which the keeper removes when it has finished or failed.
package enum KeeperRequest: String, CaseIterable, Sendable {
  case save, stop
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

/// What a ``KeeperCore`` learns.
package enum KeeperEvent: RunnerEvent {
  case tick
  /// The latest rental and the status are nil if their files cannot be read.
  case folder(latestRental: String?, status: WorkspaceStatus?, requests: Set<KeeperRequest>)
  /// The lease that has the machine now; nil if the node does not know it.
  case lease(LeaseDocument?)
  case nodeStopped
  /// The duration leaves out the time for which the computer slept. Only a finished save says what it has left out.
  case transferred(
    WorkspaceTransfer, LeaseDocument, WorkspaceTransfer.Outcome, durationMs: Int64, leftOut: [LeftOutDocument]? = nil)
  case endRefused(String)
  case failed(KeeperEffect, reason: String)
}

/// What a ``KeeperCore`` has done for it, in order.
package enum KeeperEffect: Equatable, RunnerEffect {
  case readFolder
  case readLease(String)
  case store(WorkspaceStatus)
  case transfer(WorkspaceTransfer, LeaseDocument)
  case endLease(String)
  case forget(KeeperRequest)
}
