import Gossip
import Market

/// Resting while there is nothing to trade. From then until it is awake again, the node signs nothing: a copy of it may
/// have written to its feed meanwhile.
extension NodeCore {
  /// Whether this node follows the market.
  public var restState: RestState { gossip.restState }

  /// Whether it has rested, and has not fetched the prices of that time since.
  public var lacksPricesAfterRest: Bool { receipts.restPrices != .fetched }

  /// Why ``NodeEvent/rest`` would change nothing; nil if the node may rest as far as its core knows.
  public var wakeReason: WakeReason? {
    if gossip.isEntryPoint { return .server }
    if state != .running || storeTrouble != nil { return .recovery }
    let isTrading = exchange.hasLiveOwnOrder || undecidedCount > 0 || hasWork || outbox.inFlight != nil
    return isTrading ? .order : nil
  }

  mutating func rest(now: Timestamp) {
    guard restState != .resting, wakeReason == nil else { return }
    gossip.rest(now: now, into: &gossipEffects)
    receipts.deferPrices()
    keepDirectLinks(now: now)
  }

  mutating func wake(now: Timestamp) {
    guard restState == .resting else { return }
    gossip.wake(now: now, into: &gossipEffects)
    keepDirectLinks(now: now)
  }

  /// Reports a change of ``restState``.
  mutating func followRest(into effects: inout [NodeEffect]) {
    guard restState != reportedRestState else { return }
    reportedRestState = restState
    effects.append(.restChanged(restState))
  }
}
