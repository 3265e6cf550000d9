import Market
import NodeCrypto
import Records

/// What a node's leases want done.
public enum LeaseEffect: Equatable, Sendable {
  /// Write to the disk what is known of a lease, in the place of what was kept before; comes back as
  /// ``LeaseEvent/kept(_:revision:)``.
  case keep(SavedLease, revision: Int)
  /// Send a message to the other party. It may be lost.
  case send(LeaseMessage, to: NodeID)
  /// Let the worker run the lease with this setup on the GPUs with these ids, or if there are none on any of the class. If
  /// the lease runs already, it is started anew only for another setup. With a lease `after` which it comes, it goes on with
  /// the machine and the files of that one as soon as that is over. The worker stops the lease at the end of its stage even
  /// if nobody tells it to.
  case prepare(Sale, on: [String], Setup, after: TradeID?, isPaused: Bool = false)
  /// Let the worker stop a lease, whether it runs or is being prepared.
  case stop(TradeID)
  /// Let the worker warn a running lease of its interruption, and stop it at this time.
  case interrupt(TradeID, at: Timestamp)
  /// Let the worker download and keep these images, in this order. Replaces the previous list.
  case prefetch(images: [String])
  /// Look at the machine that the ready describes, as its renter or after a renter's report; always comes back as
  /// ``LeaseEvent/checked(_:_:)``.
  case check(Ready, at: NodeID)
  /// See whether a rented machine answers; always comes back as ``LeaseEvent/looked(_:_:)``.
  case look(TradeID)
  /// Try to get into a rented machine; always comes back as ``LeaseEvent/entered(_:_:)``.
  case probe(TradeID)
  /// Ask the worker whether the renter has marked its work as done. If so, ``LeaseEvent/done(_:)`` follows.
  case askWhetherDone(TradeID)
  /// Tell the accounts what a sold lease costs. They answer with ``LeaseEvent/covered(_:_:)`` when its cover changes.
  case booked(Booking)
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
