/// A rented lease as an asset, as listed by `GET /v1/holdings`.
public struct HoldingDocument: Codable, Hashable, Sendable {
  /// The lease's id.
  public var lease: String
  /// Its provider.
  public var provider: String
  /// The class of its GPUs.
  public var gpuClass: String
  /// What was bought.
  public var block: GPUBlockDocument
  /// The lease's price per GPU-hour.
  public var priceMicros: Int64 = 0
  /// What the provider keeps of a resale, in hundredths of a percent. Nil when it does not resell.
  public var feeBasisPoints: Int64?
  /// The GPU time that is still ahead and is not sold, including what is on sale or pledged.
  public var heldGpuSeconds: Int64 = 0
  /// The part of that which is on sale.
  public var onSaleGpuSeconds: Int64 = 0
  /// The part of that which is pledged.
  public var pledgedGpuSeconds: Int64 = 0
  /// What the held time has cost.
  public var costMicros: Int64 = 0
  /// What the bids in the book would pay for it now, after the fee.
  public var bidMicros: Int64 = 0
  /// The bid value, plus the remaining hours at the lowest price that others ask for them. Nil if the book has no price
  /// for them.
  public var valueMicros: Int64?
  /// The value less the cost.
  public var gainMicros: Int64?
  /// The GPU time that is sold.
  public var soldGpuSeconds: Int64 = 0
  /// The past and expected proceeds of its resales after the fee, minus their cost.
  public var soldGainMicros: Int64 = 0

  /// A lease of which nothing is held.
  public init(lease: String, provider: String, gpuClass: String, block: GPUBlockDocument) {
    self.lease = lease
    self.provider = provider
    self.gpuClass = gpuClass
    self.block = block
  }
}

/// What `holdings` shows.
public struct PortfolioDocument: Codable, Hashable, Sendable {
  /// The rented leases.
  public var holdings: [HoldingDocument]
  /// The claims.
  public var claims: [ClaimDocument]

  /// A portfolio.
  public init(holdings: [HoldingDocument], claims: [ClaimDocument]) {
    self.holdings = holdings
    self.claims = claims
  }
}

extension API {
  /// The GPU time that the node holds.
  public static let holdings = APIRoute<NoBody, [HoldingDocument]>(.get, "holdings", need: .book)
}
