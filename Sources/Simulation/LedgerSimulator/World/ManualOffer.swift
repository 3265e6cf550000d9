import Leases
import Market

/// An offer that a provider has placed by hand. Its price is drawn at random, and so identifies its replacements.
final class ManualOffer {
  let hours: GPUBlock
  let priceMicros: Int64
  let requestedAt: Timestamp
  /// Whether the node has accepted it, and its owner has not cancelled it.
  var isInForce = false

  init(hours: GPUBlock, priceMicros: Int64, requestedAt: Timestamp) {
    self.hours = hours
    self.priceMicros = priceMicros
    self.requestedAt = requestedAt
  }

  var window: Period { Period(since: hours.start, until: hours.end) }
}
