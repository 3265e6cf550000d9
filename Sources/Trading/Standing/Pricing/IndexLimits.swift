import Market
import MarketData

/// How far the index can move a standing offer's price. Anyone with a dozen keys can set the index.
struct IndexLimits {
  /// Nil if the owner has set a minimum price, which applies instead.
  private(set) var floorMicros: Int64?
  /// Keeps a false index from pricing the GPUs out of the market.
  private(set) var ceilingMicros: Int64?
  /// What the limits rest on, for the owner.
  private(set) var origin = ""

  /// Nil if nothing would keep the price from falling to zero.
  ///
  /// - Parameter factor: the offer's margin on the index, in millionths.
  init?(of share: Share, factor: Int64, in situation: Situation) {
    let genesis = situation.genesis
    let reference = PriceBounds(of: genesis.gpuClass(at: share.id.gpuClass).id, currency: genesis.currency)
    let inherited = situation.followed[share.priceName]?.inheritedIndex.map(PriceBounds.init(around:))
    let ownMinimum = share.offer.leastMicros.map(Price.init) ?? situation.minimumPrices[share.id.gpuClass]
    let hasOwnFloor = ownMinimum != nil || share.offer.coversCost
    guard let bounds = reference ?? inherited else {
      guard hasOwnFloor else { return nil }
      return
    }

    floorMicros = hasOwnFloor ? nil : bounds.floor.micros.scaled(by: factor)
    var upperBounds = bounds
    var name = reference == nil ? "the earlier index" : "the reference price"
    if let ownMinimum, ownMinimum > bounds.anchor {
      upperBounds = PriceBounds(around: ownMinimum)
      name = "your minimum price"
    }
    ceilingMicros = upperBounds.ceiling.micros.scaled(by: factor)
    origin = "\(name) of \(upperBounds.anchor.micros.decimal)"
  }

  /// The nearest price within the limits.
  func clamp(_ micros: Int64) -> Int64 { min(max(micros, floorMicros ?? 0), ceilingMicros ?? .max) }

  /// The limits and what they rest on; nil if only the owner's minimum applies.
  var explanation: String? {
    guard let ceiling = ceilingMicros?.decimal else { return nil }
    let range = floorMicros.map { "between \($0.decimal) and \(ceiling)" } ?? "at or below \(ceiling)"
    return "kept \(range) by \(origin)"
  }
}
