import Gossip
import Market
import NodeCrypto
import Wire

/// What the node wants done.
public enum NodeEffect: Sendable {
  /// How long others' entries may wait for the disk. A crash loses them, and the peers still have them.
  public static let holdMilliseconds: TimeSpan = 30_000

  /// Send a message over a connection.
  case send(connection: ConnectionID, message: [UInt8], priority: SendPriority)
  /// Read the operations of an entry and check its signatures; comes back as ``NodeEvent/verified(_:_:)``.
  case verify(SignedEntry)
  /// Check a proof: ``OperationCodec/verdict(on:)`` and ``OperationCodec/signatureChecks(of:)``; comes back as
  /// ``NodeEvent/proofVerified(_:from:verdict:)``.
  case verifyProof(FraudProof, from: NodeID)
  /// Read the stored entries that a proof needs, and check the proof in the same way; a valid one comes back as
  /// ``NodeEvent/proofFound(_:)``.
  case collect(FraudCase)
  /// The next own entry to be kept places this order for this command. An idempotency key of the command has to be
  /// stored in the same transaction as that entry.
  case places(CommandID, OrderID)
  /// The pieces of this own bid may lie apart, or no longer may: to be stored in the same transaction as the next own entry,
  /// and given to ``NodeCore/restore(apart:)`` after a restart.
  case lieApart(OrderID, Bool)
  /// Store an entry, whose operations are given. One of ours comes back as ``NodeEvent/durable(sequence:)`` when it is
  /// on disk. Entries and changes of history are held for up to ``holdMilliseconds``, so that many share a sync. Any
  /// other effect that writes or reads the store ends the hold.
  case persist(SignedEntry, [Operation])
  /// End the hold: write now what was handed over so far.
  case commit
  /// Forget the entries of a feed before a sequence, once everything stored earlier is on disk. Own entries are kept,
  /// for their receipts.
  case prune(NodeID, below: UInt64)
  /// Store a proof of fraud.
  case persistProof(FraudProof)
  /// Change what the store keeps besides the live feeds. It is boxed, so that the frequent effects stay small.
  indirect case changeHistory(HistoryChange)
  /// Ask the store about that.
  indirect case queryHistory(HistoryQuery)
  /// Check encoded receipts with `Trade(verifying:network:)`; comes back as ``NodeEvent/receiptsVerified(_:connection:)``.
  case verifyReceipts([[UInt8]], connection: ConnectionID)
  /// Answer a peer's request with entries from the store.
  case serve(connection: ConnectionID, request: UInt64, ranges: [FeedRange])
  /// A peer is connected that takes messages about leases.
  case greeted(NodeID, Delivery)
  /// A peer has sent a message about a lease.
  case heard(CounterpartyMessage, from: NodeID)
  /// Check a bulletin with `Bulletin.verifying`; comes back as ``NodeEvent/bulletinVerified(_:connection:)``.
  case verifyBulletin([UInt8], connection: ConnectionID)
  /// Store a bulletin.
  case keepBulletin(Bulletin)
  /// Delete a stored bulletin.
  case dropBulletin(Bulletin)
  /// Tell the owner that our profile is invalid and was not published.
  case profileRefused(reason: String)
  /// Ask these nodes, or their relays, whether they are online; comes back as ``NodeEvent/rollCalled(_:)``.
  case callRoll([NodeID])
  /// The node has begun to rest or to wake, or is awake again.
  case restChanged(RestState)
  /// Open a connection.
  case dial(PeerAddress)
  /// End a connection.
  case disconnect(connection: ConnectionID, cause: DisconnectCause)
  /// Answer a command: its order, or why it is refused.
  case reply(CommandID, Result<OrderID, CommandRefusal>)
  /// Answer a handover: the sequence of our feed's last entry, which is on disk, or why it is refused.
  case rotated(CommandID, Result<UInt64, CommandRefusal>)
}
