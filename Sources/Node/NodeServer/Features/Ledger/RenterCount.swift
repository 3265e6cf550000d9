import NodeCrypto

/// Keeps a provider from selling to more renters than it has connections for. A renter that cannot connect would be
/// charged for staying away.
struct RenterCount {
  private let limit: Int
  /// Those with an unfinished lease. Below the limit it also has some whose leases are over.
  private var renters: Set<NodeID> = []

  init(limit: Int) { self.limit = limit }

  /// The only nodes to sell to; nil while there is room for another.
  var admitted: Set<NodeID>? { renters.count < limit ? nil : renters }

  mutating func noteSale(to renter: NodeID) { renters.insert(renter) }

  /// Drops the renters that have left. Finding them takes a pass over all leases, so that waits until it matters.
  mutating func recount(_ present: () -> Set<NodeID>) {
    if renters.count >= limit { renters = present() }
  }
}
