import Market
import NodeCrypto

/// How this node places an order, beyond its terms: which machines and hours it is about.
public struct OrderPlacement: Equatable, Sendable {
  /// An offer that is cancelled in the entry that places its replacement, so that its hours never leave the book.
  struct Predecessor: Equatable, Sendable {
    let id: OrderID
    /// The sales that the replacement allows for. After any other, the offer is only cancelled.
    let sales: Set<TradeID>
  }

  var predecessor: Predecessor?
  /// Of an offer that takes the place of a suspended one: the offer that the owner has placed.
  public var original: OrderID?
  /// Of an offer: the machine of the cluster that it sells; nil to let the node choose.
  public var machine: MachineName?
  /// Of an offer: the cutouts of its ``OfferShape``.
  public var cutouts: [OfferBlock]
  /// Of an all-or-none bid: into how many leases of equal size it is cut, all from one provider and for the same hours.
  public var leases = 1
  /// Of a bid: the offers to try first, because they sold the machines that it extends.
  public var preferredOffers: [OrderID] = []
  /// Whether the order may trade while the node is still catching up, although better ones may not have arrived.
  public var allowsPartialMarket = false

  /// The placement of an offer on a machine, or with nil one that asks for nothing.
  public init(machine: MachineName? = nil, cutouts: [OfferBlock] = []) {
    self.machine = machine
    self.cutouts = cutouts
  }
}
