import Market
import NodeCrypto

/// What to do about the hours that a lease has released.
public enum Relisting: Equatable, Sendable {
  /// Place this offer for the machine that the lease has left.
  case place(Offer, on: MachineName = .sole)
  /// Ask again later: the machine cannot sell them now, or a power event covers them.
  case postponed
  /// Nothing, for good: the hours have passed, or the owner has taken the original offer off the market.
  case dropped
}

extension NodeCore {
  /// The sales whose leases have ended early and whose windows are not over, by id.
  public func endedSales(now: Timestamp) -> [(trade: TradeID, offer: OrderID)] {
    let first = genesis.slot(startingFrom: now)
    let ended = machine.bookings.filter { $0.value.releasedFrom != nil && first < $0.value.sold.slots.end }
    return ended.map { (trade: $0.key, offer: $0.value.sold.offer) }.sorted { $0.trade < $1.trade }
  }

  /// How to offer again the hours that a lease has released, on the terms of the offer that sold them.
  ///
  /// The core does not remember what was relisted. The caller must place the offer at most once for each trade.
  public func relisting(of trade: TradeID, now: Timestamp) -> Relisting {
    guard let released = machine.released(by: trade), let original = exchange.ownOrders[released.offer],
      case .offer(var offer) = original.order.body, offer.gpuClass == released.gpuClass, released.gpus > 0
    else { return .dropped }
    let isCancelledByOwner = original.isCancelled && !isWithdrawnByNode(released.offer)
    let isWithdrawn = isCancelledByOwner || offer.expiry <= now || offer.timeInForce.isImmediate
    guard !isWithdrawn, let hours = released.slots.common(with: offer.window) else { return .dropped }

    let first = max(hours.start, genesis.slot(startingFrom: now))
    guard first < hours.end else { return .dropped }
    let start = max(first, offerPolicy.shedUntil ?? first)
    let name = machine.machine(running: trade)
    let availability = stock(of: name).availability
    let parts = hours.remainder(from: start).map(availability.partsOutsideMaintenance) ?? []
    guard availability.state == .selling, let window = parts.max(by: { $0.count < $1.count }) else {
      return .postponed
    }
    offer.window = window
    offer.expiry = min(offer.expiry, genesis.start(of: window.end))

    offer.gpus = Int32(clamping: released.gpus)
    offer.gpus = deliverableGPUs(of: offer, on: name, now: now)
    guard offer.gpus > 0 else { return .postponed }
    offer.minimumGPUs = min(offer.minimumGPUs, offer.gpus)
    offer.minimumSlots = min(offer.minimumSlots, offer.window.count)
    return .place(offer, on: name)
  }

  /// How many of a new offer's GPUs the machine has room for, in whole lots.
  private func deliverableGPUs(of offer: Offer, on name: MachineName, now: Timestamp) -> Int32 {
    guard let installed = stock(of: name).gpus(of: offer.gpuClass) else { return offer.gpus }
    let excess = max(0, promisedGPUs(with: offer, replacing: nil, on: name, at: now) - installed)
    let gpus = Int32(clamping: max(0, Int64(offer.gpus) - excess))
    return gpus - gpus % genesis.limits.lotGPUs
  }
}
