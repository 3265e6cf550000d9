import Market
import NodeCrypto

/// What only this node knows about an order that it places: which machines it is about. It is not in the feed.
public struct OrderPlacement: Equatable, Sendable {
  /// Of an offer: the machine of the cluster that it sells; nil to let the node choose.
  public var machine: MachineName?
  /// Of an all-or-none bid: into how many leases of equal size it is cut, all from one provider and for the same hours.
  public var leases = 1
  /// Of a bid: the offers to try first, because they sold the machines that it extends.
  public var preferredOffers: [OrderID] = []

  /// The placement of an offer on a machine, or with nil one that asks for nothing.
  public init(machine: MachineName? = nil) { self.machine = machine }
}
