extension OrderBody {
  /// Whether an amend from `old` to this only reduces the order, so that it keeps its priority: fewer GPUs, a window
  /// inside the old one, an earlier expiry, or no change. A smallest piece that no longer fits shrinks with the order;
  /// everything else must be equal.
  public func isReduction(of old: OrderBody) -> Bool {
    guard gpus <= old.gpus, old.window.contains(window), expiry <= old.expiry else { return false }
    switch (old, self) {
    case (.offer(var reduced), .offer(let new)):
      reduced.gpus = new.gpus
      reduced.window = new.window
      reduced.expiry = new.expiry
      reduced.minimumGPUs = min(reduced.minimumGPUs, new.gpus)
      reduced.minimumSlots = min(reduced.minimumSlots, new.window.count)
      return reduced == new
    case (.bid(var reduced), .bid(let new)):
      reduced.gpus = new.gpus
      reduced.window = new.window
      reduced.expiry = new.expiry
      reduced.minimumGPUs = min(reduced.minimumGPUs, new.gpus)
      if reduced.minimumGPUs == reduced.gpus { reduced.isWhole = false }
      return reduced == new
    case (.offer, .bid), (.bid, .offer): return false
    }
  }
}
