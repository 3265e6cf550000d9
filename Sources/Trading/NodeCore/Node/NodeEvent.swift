import Gossip
import NodeCrypto
import Profiles
import Settlement
import Wire

/// What the node is doing.
public enum NodeState: String, Sendable {
  /// Asking the peers where our feed ends. Nothing is written before that is known.
  case recovering
  /// Trading.
  case running
  /// Finishing what is open. Nothing new is begun.
  case stopping
  /// Our feed was handed over to another key, and has ended.
  case rotated
  /// There is a proof of fraud against this node. Nothing is written any more.
  case frozen
  /// Another node writes with the same key. This one has left the network and writes nothing until it is started again.
  case copied
}

/// What happens to the node.
public enum NodeEvent: Sendable {
  /// A connection has been opened, and the peer has proved its id.
  case connected(ConnectionID, node: NodeID, address: PeerAddress, direction: Direction)
  /// A connection through a relay has been opened, and the peer has proved its id.
  case relayed(ConnectionID, node: NodeID, relay: NodeAddress, direction: Direction)
  /// A connection has ended.
  case disconnected(ConnectionID)
  /// A connection takes messages again, after some were shed because the peer read too slowly.
  case drained(ConnectionID)
  /// A message has come in.
  case received(ConnectionID, PeerMessage)
  /// An attempt to connect has succeeded. The connection was reported before.
  case dialed(PeerAddress, node: NodeID)
  /// An attempt to connect has failed; `isOwn` if the address is this node's own.
  case dialFailed(PeerAddress, isOwn: Bool)
  /// The node's owner has added a bootstrap address.
  case join(through: PeerAddress)
  /// An entry has been checked: its operations, or why it is invalid.
  case verified(SignedEntry, Result<[Operation], EntryFault>)
  /// An entry was dropped without a check, because the peer that sent it had sent an invalid one.
  case unchecked(SignedEntry)
  /// A proof of fraud that came from a peer has been checked.
  case proofVerified(FraudProof, from: NodeID, verdict: ProofVerdict)
  /// A proof of fraud was collected from the store and has been checked.
  case proofFound(FraudProof)
  /// Our entry with this sequence is on disk.
  case durable(sequence: UInt64)
  /// The store cannot write, and keeps trying.
  case storeFailed(String)
  /// The store writes again.
  case storeRecovered
  /// The store has many changes of history to write, and should not be given more for now.
  case storeBusy
  /// A command.
  case command(CommandID, OrderCommand)
  /// End our feed and hand its record over to a new key.
  case rotate(CommandID, Signed<Handover>)
  /// Leases are open with these nodes: stay connected with them.
  case leasesOpen(with: [NodeID])
  /// The node has as many renters as it can connect: sell only to these. Nil lifts that.
  case sellOnly(to: Set<NodeID>?)
  /// Stop or resume trading. Our orders stay in the book meanwhile.
  case paused(Bool)
  /// Cancel these own orders before any further proposal is answered. Unlike a command, this waits however long the node
  /// cannot write.
  case withdraw([OrderID])
  /// Stay connected with these relays.
  case keepRelays([NodeID])
  /// Measure the round trip to a peer now.
  case ping(NodeID)
  /// Find out whether these nodes are online, unless that is known.
  case callRoll([NodeID])
  /// Some answers to ``NodeEffect/callRoll(_:)``. A later one replaces an earlier one.
  case rollCalled([NodeID: Presence])
  /// The ledger's credit limits have changed. They count all sales that are settled and on disk.
  case creditLimits(CreditLimits)
  /// Send a message about a lease to its other party. It may be lost.
  case tell(NodeID, CounterpartyMessage)
  /// A bulletin that came over a connection has been checked.
  case bulletinVerified(Result<Bulletin, BulletinFault>, connection: ConnectionID)
  /// Change a part of what our profile says.
  case changeProfile(@Sendable (inout Profile) -> Void)
  /// Ask for a node's profile, and dial the node if the peers lack it.
  case fetchProfile(NodeID)
  /// Publish that a lease of this node ended as the provider's failure.
  case leaseBroken(BrokenLease)
  /// The archive has answered ``HistoryQuery/lookUp(_:)``.
  case lookedUp([(author: NodeID, location: ArchiveLocation)])
  /// The store has answered ``HistoryQuery/load(_:)``.
  indirect case loaded(LoadedFeed)
  /// Bring a feed back from the archive for a moment, so that its author's record can be read.
  case recall(NodeID)
  /// A page of receipts has been checked: their trades, or nil if one is invalid.
  case receiptsVerified([Trade]?, connection: ConnectionID)
  /// The moment of ``NodeCore/nextWake`` has come.
  case timer
  /// Close all links until ``wake``, unless there is a ``NodeCore/wakeReason``. Only the nodes of
  /// ``leasesOpen(with:)`` are called meanwhile.
  case rest
  /// Follow the market again. A command does that too.
  case wake
  /// Fetch the prices that were missed during a rest. Nothing else does, since they outweigh the book.
  case fetchPrices
  /// Finish what is open and begin nothing new.
  case stop
  /// The owner says that nothing follows this sequence in our feed, so the node need not hear that from a peer.
  /// See ``NodeCore/refusal(ofTrustingStoreEndingAt:)``.
  case trustStore(endingAt: UInt64)

  // The events below have no effects, so they may come before the node is restored.

  /// The node can be dialled on this port. It comes before the first connection.
  case listening(port: UInt16)
  /// The hello is to say this about leases and accounts. It comes before the first connection.
  case delivering(Delivery)
  /// A lease that this node rents has become ready, or has failed.
  case delivered(DeliveryOutcome)
  /// Start or stop noting changes for ``NodeCore/takeChanges()``.
  case noteChanges(Bool)
  /// What the node can sell has changed. It is boxed, so that the frequent events stay small.
  indirect case supply(SupplyEvent)
}

/// Why an entry is invalid, in words for the peer that sent it.
public struct EntryFault: Error, Equatable, CustomStringConvertible {
  /// What was wrong, with what value, and what is allowed.
  public let description: String

  public init(_ description: String) { self.description = description }
}
