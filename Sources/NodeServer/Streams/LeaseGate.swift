import Gossip
import Leases
import NodeAPI
import NodeCrypto
import WorkerProtocol

/// Decides who may use a lease of this machine.
protocol LeaseGate: Sendable {
  /// Whether a node may have a service of a lease now.
  ///
  /// - Returns: why not, for people; nil when it may.
  func admit(_ lease: TradeID, _ service: WorkerStream.Service, for node: NodeID) async -> String?
}

/// Knows where the leases are that this node has rented.
protocol LeaseRoutes: Sendable {
  /// The way to a lease.
  ///
  /// - Parameter lease: its id, or the first digits.
  /// - Throws: what a person can read, when there is none.
  func route(to lease: String) async throws -> LeaseRoute

  /// Notes an attempt to reach a lease's ssh server. A renter does not sign for time in which that fails.
  func noteEntry(into lease: TradeID, _ outcome: EntryOutcome)
}

/// The way to a lease that this node has rented.
struct LeaseRoute: Hashable, Sendable {
  /// The lease.
  var trade: TradeID
  /// Its provider.
  var node: NodeID
  /// Where the provider's node listens, the best address first; empty when it cannot be dialled.
  var addresses: [PeerAddress]

  init(trade: TradeID, node: NodeID, addresses: [PeerAddress]) {
    self.trade = trade
    self.node = node
    self.addresses = addresses
  }
}
