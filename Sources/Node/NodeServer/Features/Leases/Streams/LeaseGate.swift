import Gossip
import Leases
import NIOCore
import NodeCrypto
import Relaying
import WorkerProtocol

/// Decides who may use a lease of this machine.
protocol LeaseGate: Sendable {
  /// Whether a node may have a service of a lease now.
  ///
  /// - Returns: why not, for people; nil when it may.
  func admit(_ lease: TradeID, _ service: WorkerStream.Service, for node: NodeID) async -> String?

  /// Notes that the path from a node works, whether or not that node is let in.
  func noteStream(from node: NodeID, to lease: TradeID) async
}

/// Knows where the leases are that this node has rented.
protocol LeaseLocator: Sendable {
  /// The way to a lease.
  ///
  /// - Parameter lease: its id, or the first digits.
  /// - Throws: what a person can read, when there is none.
  func route(to lease: String) async throws -> LeaseRoute

  /// Notes an attempt to reach a lease's ssh server. A renter does not sign for time in which that fails.
  func noteEntry(into lease: TradeID, _ outcome: EntryOutcome)
}

/// The way to the other party of a lease.
struct LeaseRoute: Sendable {
  var trade: TradeID
  /// The other party.
  var node: NodeID
  /// Where its node listens, the best address first; empty when it cannot be dialled.
  var addresses: [PeerAddress]
  /// Whether the two nodes have a direct connection, so that one of them can dial the other.
  var isLinkedDirectly = false
  /// Reaches the node if no address does.
  var paths: PathFinder?
  /// What a relay is asked for.
  var purpose = CircuitPurpose.stream
  /// Whether a provider opens the stream for a renter that could not.
  var isCallBack = false
}
