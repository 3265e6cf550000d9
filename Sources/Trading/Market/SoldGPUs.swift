import NodeCrypto

/// GPUs that a trade has taken of an offer.
public struct SoldGPUs: Hashable, Sendable {
  public var offer: OrderID
  public var gpuClass: GPUClassIndex
  /// How many there are.
  public var gpus: Int64
  /// The lease's slots.
  public var slots: SlotRange
  /// Whether the provider may take them back.
  public var tier: Tier

  /// GPUs of a lease.
  public init(offer: OrderID, gpuClass: GPUClassIndex, gpus: Int64, slots: SlotRange, tier: Tier = .firm) {
    self.offer = offer
    self.gpuClass = gpuClass
    self.gpus = gpus
    self.slots = slots
    self.tier = tier
  }

  /// Whether the offers of a tier cannot sell these GPUs.
  public func limits(_ offers: Tier) -> Bool { tier == .firm || offers == .interruptible }
}
