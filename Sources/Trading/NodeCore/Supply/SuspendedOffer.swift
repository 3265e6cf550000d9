import Market
import NodeCrypto

/// An offer placed by hand that the node has withdrawn, because the machine could not deliver it or because a lease has
/// released hours of it.
///
/// A feed can only cancel an order, so the hours come back as new offers, the replacements. A replacement can be
/// withdrawn in turn. The node still owes the market what the withdrawn offers had not sold and what their leases
/// have released, less the replacements.
public struct SuspendedOffer: Hashable, Sendable {
  /// An offer that the node has placed for the withdrawn hours, as it was placed.
  public struct Replacement: Hashable, Sendable {
    public let id: OrderID
    /// Its GPUs.
    public let gpus: Int32
    public let window: SlotRange

    public init(id: OrderID, gpus: Int32, window: SlotRange) {
      self.id = id
      self.gpus = gpus
      self.window = window
    }
  }

  /// The offer that the owner placed. Replacements have its terms, with the price and attributes of the latest one.
  public let original: OrderID
  /// The offers that the node has cancelled or is about to cancel, in that order. The first is the original.
  public private(set) var withdrawn: [OrderID]
  /// The offers that the node has placed, in that order.
  public var replacements: [Replacement] = []

  /// An offer that is about to be withdrawn.
  public init(original: OrderID) {
    self.original = original
    withdrawn = [original]
  }

  /// Records that an offer is withdrawn. Recording it again changes nothing.
  public mutating func withdraw(_ id: OrderID) {
    if !withdrawn.contains(id) { withdrawn.append(id) }
  }

  /// The replacements that the node has not withdrawn. The owner may have amended or cancelled them.
  public var currentReplacements: [Replacement] {
    let withdrawn = Set(withdrawn)
    return replacements.filter { !withdrawn.contains($0.id) }
  }
}

/// The next step towards putting a suspended offer back on sale.
public enum ResumptionStep: Equatable, Sendable {
  /// Record this offer as withdrawn, or cancel it if it is recorded already.
  case withdraw(OrderID)
  /// Cancel this order of a standing offer. Offers placed by hand have priority.
  case displace(OrderID)
  /// Place this replacement, and record it.
  case place(Offer, OrderPlacement)
  /// The owner's policy no longer allows the offer.
  case refused(PolicyViolation)
  /// Nothing more can go on sale now.
  case wait
  /// The offer has expired, and can be forgotten.
  case expired
}
