import Market

/// The range within which a node believes the market's prices.
///
/// Keys, orders and trades between one's own keys are free, so no count or average of them is safe from manipulation.
/// The range therefore rests on a price from outside the market.
public struct PriceBounds: Equatable, Sendable {
  /// The price that the range rests on.
  public let anchor: Price

  /// The range around a price that strangers cannot change.
  public init(around anchor: Price) { self.anchor = anchor }

  /// The range around a class's reference price; nil if it has none in this currency.
  public init?(of gpuClass: String, currency: String) {
    guard let reference = ReferencePrices.price(of: gpuClass, currency: currency) else { return nil }
    anchor = reference
  }

  /// Half of the anchor.
  public var floor: Price { Price(micros: anchor.micros / 2) }
  /// Three times the anchor.
  public var ceiling: Price { Price(micros: Int64(clamping: 3 * Int128(anchor.micros))) }

  /// Whether a price is within the range.
  public func contains(_ price: Price) -> Bool { floor <= price && price <= ceiling }
}
