import NodeCrypto
import Settlement

/// What a node's leases want done.
public enum LeaseEffect: Equatable, Sendable {
  /// Write to the disk what is known of a lease, in the place of what was kept before; comes back as
  /// ``LeaseEvent/kept(_:revision:)``.
  case keep(LeaseMessage, revision: Int)
  /// Send a message to the other party. It may be lost.
  case send(LeaseMessage, to: NodeID)
  /// Let the worker run the lease with this setup on the GPUs with these ids, or if there are none on any of the class. If
  /// the lease runs already, it is started anew only for another setup. With a lease `after` which it comes, it goes on with
  /// the machine and the files of that one as soon as that is over. The worker stops the lease at the end of its terms even
  /// if nobody tells it to.
  case prepare(Sale, on: [String], Setup, after: TradeID?, isPaused: Bool = false)
  /// Let the worker stop a lease, whether it runs or is being prepared.
  case stop(TradeID)
  /// Look at the machine that the ready describes; always comes back as ``LeaseEvent/checked(_:_:)``.
  case check(Ready, at: NodeID)
  /// See whether a rented machine answers; always comes back as ``LeaseEvent/looked(_:answers:)``.
  case look(TradeID)
  /// Tell the user. After a restart the last notice may come again.
  case tell(TradeID, LeaseNotice)
  /// A node has sent what no honest node sends.
  case refuse(NodeID, DocumentError)
}

/// What the user is told of a lease.
public enum LeaseNotice: Hashable, Sendable {
  /// The machine can be used.
  case ready
  /// The window is over in ten minutes: ``LeaseRules/noticeMilliseconds``.
  case endsSoon
  /// The lease is over.
  case ended(LeaseEnding)
  /// The lease is over, and the machine could never be used.
  case failed(LeaseEnding)
}

/// What the provider lets a renter do on the machine.
public enum LeaseAccess: Hashable, Sendable {
  /// Nothing.
  case none
  /// Run the check.
  case check
  /// Everything.
  case shell
  /// Copy `/workspace`, after the end.
  case fetch
}
