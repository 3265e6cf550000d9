import Market
import NodeCrypto

/// An open offer in one of a bid's classes, with what the provider's profile states about it.
public struct OfferListing: Sendable {
  /// The offer's owner.
  public let provider: NodeID
  let offer: Offer
  let perGPU: MachineDocument?
  let meetsOtherDemands: Bool

  /// An offer as a bid sees it.
  ///
  /// - Parameters:
  ///   - perGPU: what comes with one GPU; nil if no profile states it.
  ///   - meetsOtherDemands: whether the offer meets the demands that the signed bid carries.
  public init(provider: NodeID, offer: Offer, perGPU: MachineDocument?, meetsOtherDemands: Bool) {
    self.provider = provider
    self.offer = offer
    self.perGPU = perGPU
    self.meetsOtherDemands = meetsOtherDemands
  }

  fileprivate func machine(gpus: Int32) -> MachineDocument {
    MachineDocument(
      gpus: Int64(gpus), perGPU: perGPU, offeredDriver: offer.attributes.driver,
      isProbed: offer.attributes.probed.contains(.driver))
  }

  /// The largest lease that the bid could get from this offer.
  fileprivate func largestLease(for bid: Bid) -> MachineDocument {
    machine(gpus: max(bid.minimumGPUs, min(bid.gpus, offer.gpus)))
  }
}

/// A signed bid has no fields for a machine's figures. They become the bid's list of providers instead, which every node
/// enforces, also after a restart and when a provider takes a resting bid. The list does not change by itself.
extension MachineDemand {
  /// The bid, limited to providers whose offers for its window all meet the demand. Each trade is a lease on one machine,
  /// so the smallest piece must have the figures, and the largest must fit a machine. That applies to an empty demand too.
  ///
  /// - Throws: when no provider qualifies, because an empty list would accept everybody.
  /// - Complexity: O(listings × log listings).
  public func applied(to bid: Bid, among listings: [OfferListing]) throws(OrderError) -> Bid {
    var demand = self
    demand.isMeasuredOnly = bid.requirements.probedOnly
    let overlapping = listings.filter { $0.offer.window.common(with: bid.window) != nil }
    // The bid could take any offer of a provider on its list.
    let unsuitable = Set(overlapping.filter { !demand.accepts($0, for: bid) }.map(\.provider))
    let acceptable = overlapping.filter(\.meetsOtherDemands)
    var narrowed = bid
    if isEmpty, bid.requirements.providers.isEmpty {
      // Excluding a few keeps the bid open to providers that appear later.
      let excluded = unsuitable.intersection(acceptable.map(\.provider)).union(bid.requirements.excludedProviders)
      if excluded.count <= OrderRules.maximumProviders {
        narrowed.requirements.excludedProviders = excluded.sorted()
        return narrowed
      }
    }
    let providers = Self.bestProviders(of: acceptable.filter { !unsuitable.contains($0.provider) }, for: bid)
    guard !providers.isEmpty else { throw demand.refusal(of: bid, among: acceptable) }
    narrowed.requirements.providers = providers.prefix(OrderRules.maximumProviders).sorted()
    narrowed.requirements.excludedProviders = []
    return narrowed
  }

  /// The providers of offers that the bid could take if it were known what comes with them, the best first.
  public static func providersWithoutFigures(among listings: [OfferListing], for bid: Bid) -> [NodeID] {
    bestProviders(of: listings.filter { $0.meetsOtherDemands && $0.perGPU == nil }, for: bid)
  }

  /// A sentence about an amend that may undo figures which were required earlier; nil if it cannot.
  public func warning(aboutAmending old: Bid, to new: Bid) -> String? {
    let mayGetLess = new.minimumGPUs < old.minimumGPUs || new.gpuClasses != old.gpuClasses
    guard isEmpty, mayGetLess, !new.requirements.providers.isEmpty else { return nil }
    return "The bid keeps its list of providers, but may now get a smaller machine from them. If it needs certain "
      + "cores, RAM or disk, require them again in this amend."
  }

  private func accepts(_ listing: OfferListing, for bid: Bid) -> Bool {
    listing.largestLease(for: bid).fitsOneMachine && isMet(by: listing.machine(gpus: bid.minimumGPUs))
  }

  /// Each provider once, the cheapest first. Offers with too few GPUs come last, so that they cannot crowd the list.
  private static func bestProviders(of listings: [OfferListing], for bid: Bid) -> [NodeID] {
    let byPrice = listings.sorted { $0.offer.price < $1.offer.price }
    let large = byPrice.filter { $0.offer.gpus >= bid.minimumGPUs }
    return (large + byPrice).map(\.provider).distinct()
  }

  private func refusal(of bid: Bid, among listings: [OfferListing]) -> OrderError {
    let gpus = counted(bid.minimumGPUs, "GPU")
    let lease = bid.minimumGPUs < bid.gpus ? "each piece of \(gpus)" : "one machine with \(gpus)"
    let wanted = ([lease] + phrases).joined(separator: ", ")
    let named = bid.requirements.providers.isEmpty ? "no provider" : "none of the bid's providers"
    return .invalid(
      "the bid needs \(wanted), but \(named) qualifies: \(reason(for: bid, among: listings)). "
        + "Run `book CLASS` to see what is on offer")
  }

  private func reason(for bid: Bid, among listings: [OfferListing]) -> String {
    if listings.isEmpty { return "no offer matches the rest of the bid" }
    if listings.contains(where: { accepts($0, for: bid) }) {
      return
        "providers with a suitable machine also offer an unsuitable one that the bid could match (try a single class)"
    }
    let fitting = listings.filter { $0.largestLease(for: bid).fitsOneMachine }
    if fitting.isEmpty { return shortfall(among: listings.map { $0.largestLease(for: bid) }) }
    return shortfall(among: fitting.map { $0.machine(gpus: bid.minimumGPUs) })
  }
}
