/// What a provider could ask for each GPU class.
public struct SuggestedPricesDocument: Codable, Hashable, Sendable {
  /// One suggestion for each class that has a reference price.
  public var prices: [SuggestedPriceDocument]

  public init(prices: [SuggestedPriceDocument]) { self.prices = prices }
}

/// What a provider could ask for the GPUs of one class.
public struct SuggestedPriceDocument: Codable, Hashable, Sendable {
  /// Where a suggestion comes from.
  public enum Basis: String, Codable, Sendable {
    /// The spot index of the class.
    case index
    /// The open offers of other providers.
    case offers
    /// Asking prices in another marketplace.
    case reference
  }

  /// The class's id.
  public var gpuClass: String
  /// The price per GPU-hour, rounded to a price that is valid in an offer.
  public var priceMicros: Int64
  /// Where the price comes from: the spot index, other providers' open offers, or asking prices in another marketplace.
  public var basis: Basis
  /// The class's reference price. Market prices count only from half to three times this price.
  public var referenceMicros: Int64?

  public init(gpuClass: String, priceMicros: Int64, basis: Basis, referenceMicros: Int64? = nil) {
    self.gpuClass = gpuClass
    self.priceMicros = priceMicros
    self.basis = basis
    self.referenceMicros = referenceMicros
  }
}

extension API {
  /// What a provider could ask for each class.
  public static let suggestedPrices = APIRoute<NoBody, SuggestedPricesDocument>(.get, "suggested-prices", need: .prices)
}
