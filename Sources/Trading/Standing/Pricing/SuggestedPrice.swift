import Market
import MarketData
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

  private static let centMicros: Int64 = 10_000

  /// The spot index if there is one, else what other providers ask, else the reference price. Market prices count
  /// only within the bounds of the reference price, so a class without one gets no suggestion.
  ///
  /// - Parameter asks: the class's open offers, without the node's own.
  package static func of(_ gpuClass: String, index: Price?, asks: [Ask], genesis: Genesis) -> SuggestedPriceDocument? {
    guard let bounds = PriceBounds(of: gpuClass, currency: genesis.currency) else { return nil }
    func suggestion(_ price: Price, _ basis: SuggestedPriceDocument.Basis) -> SuggestedPriceDocument {
      SuggestedPriceDocument(
        gpuClass: gpuClass, priceMicros: rounded(price, to: genesis.limits), basis: basis,
        referenceMicros: bounds.anchor.micros)
    }
    if let index, bounds.contains(index) { return suggestion(index, .index) }
    if let typical = typicalPrice(of: asks, within: bounds) { return suggestion(typical, .offers) }
    return suggestion(bounds.anchor, .reference)
  }

  /// The median of each provider's lowest price, so that placing many offers gives a provider no more weight.
  private static func typicalPrice(of asks: [Ask], within bounds: PriceBounds) -> Price? {
    let lowest = Dictionary(asks.map { ($0.provider, $0.price) }, uniquingKeysWith: min)
    return median(ofSorted: lowest.values.filter(bounds.contains).sorted())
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
