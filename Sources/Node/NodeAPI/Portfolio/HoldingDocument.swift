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
  /// Present if the provider has no worker. You then resell the hours with offers of your own.
  public var subletting: SublettingDocument?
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
  /// The bid value, plus each remaining hour at the lowest price that others ask for it, or at its cost if nobody does.
  /// Nil if the book has no price for any of them.
  public var valueMicros: Int64?
  /// The value less the cost.
  public var gainMicros: Int64?
  /// The GPU time that is sold.
  public var soldGpuSeconds: Int64 = 0
  /// The past and expected proceeds of its resales after the fee, minus their cost.
  public var soldGainMicros: Int64 = 0

  public init(lease: String, provider: String, gpuClass: String, block: GPUBlockDocument) {
    self.lease = lease
    self.provider = provider
    self.gpuClass = gpuClass
    self.block = block
  }
}

/// How the holder of hours that are delivered by hand sells them on.
public struct SublettingDocument: Codable, Hashable, Sendable {
  /// The ids of its open offers for them.
  public var offers: [String]
  /// The hours that are neither sold nor on sale.
  public var free: [GPUBlockDocument]

  /// Its offers, and what is left.
  public init(offers: [String], free: [GPUBlockDocument]) {
    self.offers = offers
    self.free = free
  }
}

/// What `holdings` shows.
public struct PortfolioDocument: Codable, Hashable, Sendable {
  /// The rented leases.
  public var holdings: [HoldingDocument]
  /// The claims.
  public var claims: [ClaimDocument]

  public init(holdings: [HoldingDocument], claims: [ClaimDocument]) {
    self.holdings = holdings
    self.claims = claims
  }
}

extension API {
  /// The GPU time that the node holds.
  public static let holdings = APIRoute<NoBody, [HoldingDocument]>(.get, "holdings", need: .book)
}
