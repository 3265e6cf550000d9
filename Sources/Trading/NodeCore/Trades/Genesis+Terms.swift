import Market
import Settlement

extension Genesis {
  /// The slots of a lease; nil if it does not begin and end at a slot's start.
  func slots(of terms: Terms) -> SlotRange? {
    guard let start = slot(at: terms.start), let end = slot(at: terms.end) else { return nil }
    return SlotRange(start: start, end: end)
  }

  /// What a trade takes of its offer; nil if its class or its times are not the market's.
  public func sold(by terms: Terms) -> SoldGPUs? {
    guard let gpuClass = gpuClass(named: terms.gpuClass), let slots = slots(of: terms) else { return nil }
    return SoldGPUs(offer: terms.offer, gpuClass: gpuClass, gpus: Int64(terms.gpus), slots: slots, tier: terms.tier)
  }
}
