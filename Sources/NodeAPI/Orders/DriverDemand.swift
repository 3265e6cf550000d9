import Market
import NodeCrypto

/// A bid's demand for a minimum driver version.
///
/// A signed bid has no field for it. It becomes the bid's list of providers instead, which every node enforces, also after
/// a restart and when a provider takes a resting bid. The list does not grow when further providers appear.
public struct DriverDemand: Sendable {
  /// An open offer in one of the bid's classes.
  public struct Listing: Sendable {
    let provider: NodeID
    let offer: Offer
    let meetsOtherDemands: Bool

    /// An offer, and whether the bid would accept it without the demand for a driver.
    public init(provider: NodeID, offer: Offer, meetsOtherDemands: Bool) {
      self.provider = provider
      self.offer = offer
      self.meetsOtherDemands = meetsOtherDemands
    }
  }

  private static let field = "minimum_driver"
  private let minimum: DriverVersion

  /// The demand for a version or a later one.
  public init(_ text: String) throws(OrderError) {
    guard let version = DriverVersion(text) else {
      throw .field(Self.field, value: "\"\(text.excerpt)\"", allowed: DriverVersion.allowed)
    }
    minimum = version
  }

  /// The bid, limited to the cheapest providers whose offers for its window all state a sufficient driver.
  ///
  /// - Throws: when there is none, because an empty list would accept everybody.
  public func applied(to bid: Bid, among listings: [Listing]) throws(OrderError) -> Bid {
    let overlapping = listings.filter { $0.offer.window.common(with: bid.window) != nil }
    // The bid could take any offer of a provider on its list.
    let unsuitable = Set(overlapping.filter { !isMet(by: $0.offer, for: bid) }.map(\.provider))
    let suitable = overlapping.filter { $0.meetsOtherDemands && !unsuitable.contains($0.provider) }
    var seen: Set<NodeID> = []
    let providers = suitable.sorted { $0.offer.price < $1.offer.price }.map(\.provider).filter {
      seen.insert($0).inserted
    }
    guard !providers.isEmpty else {
      throw .field(
        Self.field, value: "\(minimum), and no provider that fits the bid states that version or a later one",
        allowed: "a version that is on offer now; `book CLASS --json` shows the offers' drivers")
    }
    var narrowed = bid
    narrowed.requirements.providers = providers.prefix(OrderRules.maximumProviders).sorted()
    narrowed.requirements.excludedProviders = []
    return narrowed
  }

  private func isMet(by offer: Offer, for bid: Bid) -> Bool {
    guard let version = DriverVersion(offer.attributes.driver), version >= minimum else { return false }
    return !bid.requirements.probedOnly || offer.attributes.probed.contains(.driver)
  }
}
