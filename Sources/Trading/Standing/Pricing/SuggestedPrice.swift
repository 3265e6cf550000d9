import Market
import NodeAPI
import NodeCrypto

/// Suggests what a provider could ask for a GPU-hour.
package enum SuggestedPrice {
  /// Another provider's open offer.
  package struct Ask: Sendable {
    let provider: NodeID
    let price: Price

    package init(provider: NodeID, price: Price) {
      self.provider = provider
      self.price = price
    }
  }

  /// From this many providers on, one of them cannot move the median outside of the others' prices.
  private static let quorum = 3
  /// Two prices are plausible together if neither is more than this many times the other.
  private static let plausibleFactor: Int64 = 3
  private static let centMicros: Int64 = 10_000

  /// The spot index if there is one, else what other providers ask, else the reference price; nil without any.
  ///
  /// - Parameter asks: the class's open offers, without the node's own.
  package static func of(_ gpuClass: String, index: Price?, asks: [Ask], genesis: Genesis) -> SuggestedPriceDocument? {
    let reference = ReferencePrices.price(of: gpuClass, currency: genesis.currency)
    let candidates: [(price: Price?, basis: SuggestedPriceDocument.Basis)] = [
      (index, .index), (typicalPrice(of: asks, reference: reference), .offers), (reference, .reference),
    ]
    for case (let price?, let basis) in candidates {
      return SuggestedPriceDocument(gpuClass: gpuClass, priceMicros: rounded(price, to: genesis.limits), basis: basis)
    }
    return nil
  }

  /// The median of each provider's lowest price, so that placing many offers gives a provider no more weight.
  private static func typicalPrice(of asks: [Ask], reference: Price?) -> Price? {
    let lowest = Dictionary(asks.map { ($0.provider, $0.price) }, uniquingKeysWith: min)
    let prices = lowest.values.sorted()
    if prices.count >= quorum { return median(ofSorted: prices) }
    if let reference { return median(ofSorted: prices.filter { arePlausible($0, reference) }) }
    // If two providers are far apart, nothing tells which of them is serious.
    guard let first = prices.first, let last = prices.last, arePlausible(first, last) else { return nil }
    return median(ofSorted: prices)
  }

  private static func arePlausible(_ one: Price, _ other: Price) -> Bool {
    max(one, other).micros / plausibleFactor <= min(one, other).micros
  }

  private static func median(ofSorted prices: [Price]) -> Price? {
    guard !prices.isEmpty else { return nil }
    let lower = prices[(prices.count - 1) / 2].micros
    let upper = prices[prices.count / 2].micros
    return Price(micros: lower + (upper - lower) / 2)
  }

  /// Rounds to cents, or to two significant digits below ten cents, and then to a price that the market allows.
  private static func rounded(_ price: Price, to limits: GenesisLimits) -> Int64 {
    var step = centMicros
    while step > 1, price.micros < 10 * step { step /= 10 }
    let readable = (price.micros + step / 2) / step * step
    let tick = limits.priceTickMicros
    let ticks = (readable + tick / 2) / tick
    return min(max(1, ticks), limits.priceMicros / tick) * tick
  }
}
