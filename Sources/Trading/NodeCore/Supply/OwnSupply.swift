import Market
import NodeCrypto
import Settlement

/// What this node has on sale, and what its offers have sold of the hours to come. Only the offers are in order.
public struct OwnSupply: Sendable {
  /// The offers that can still sell, the oldest first.
  public var offers: [(id: OrderID, offer: Offer)] = []
  /// The hours that are sold or reserved.
  public var sales: [SoldGPUs] = []
  /// The hours that were sold and are free again, because their leases ended early or moved to another machine.
  public var released: [SoldGPUs] = []
  /// What is cut out of the offers.
  public var cutouts: [SoldGPUs] = []
  /// The offers with a long past. Every checkpoint restates all that an offer has ever sold, so these should be replaced.
  public var worn: Set<OrderID> = []

  /// Nothing on sale, and nothing sold.
  public init() {}
}

extension OwnOffers {
  /// An offer is worn when its calendar has this many runs that are over.
  private static let wornRunCount = 16

  /// What each machine has on sale and has sold. Machines without either are left out.
  ///
  /// - Complexity: O(the offers that are in the book, and the sales that are not over).
  public func supply(now: Timestamp) -> [MachineName: OwnSupply] {
    var supplies: [MachineName: OwnSupply] = [:]
    let listed = exchange.book.ownOffers().compactMap { exchange.ownOrders[$0.id] }
    for order in listed.sorted(by: { $0.placed < $1.placed }).map(\.order) where !isResale(order.id) {
      guard case .offer(let offer) = order.body, exchange.canStillSell(order.id, now: now) else { continue }
      let name = machine.machine(selling: order.id)
      supplies[name, default: OwnSupply()].offers.append((order.id, offer))
      if isWorn(order.id, now: now) { supplies[name]?.worn.insert(order.id) }
      supplies[name]?.cutouts += exchange.ownCutouts[order.id].map {
        SoldGPUs($0, of: order.id, gpuClass: offer.gpuClass)
      }
    }

    let present = genesis.slot(containing: now)
    for sold in machine.unbooked.values where present < sold.slots.end && !isResale(sold.offer) {
      supplies[machine.machine(selling: sold.offer), default: OwnSupply()].sales.append(sold)
    }
    // The bookings include what this node has sold under earlier keys.
    for (trade, booking) in machine.bookings where present < booking.sold.slots.end && !isResale(booking.sold.offer) {
      let sold = booking.sold
      let origin = machine.machine(selling: sold.offer)
      let name = machine.machine(running: trade)
      let held = machine.heldHours(of: trade).map { sold.part($0) }
      supplies[name, default: OwnSupply()].sales += held
      supplies[origin, default: OwnSupply()].released += name == origin ? machine.released(by: trade) : [sold]
    }
    return supplies
  }

  /// The hours of a machine that settled firm sales hold.
  public func firmSales(on name: MachineName) -> [SoldGPUs] {
    machine.bookings(on: name).filter { $0.booking.sold.tier == .firm }.flatMap { trade, booking in
      machine.heldHours(of: trade).map(booking.sold.part)
    }
  }

  /// The sales that have waited too long for their buyers and still hold the machine's own GPUs, ascending.
  ///
  /// There are none without a worker, because nothing could end a lease whose answer arrives after all.
  func lapsedReservations(now: Timestamp) -> [TradeID] {
    guard machine.isKnown else { return [] }
    return machine.unbooked.keys.sorted().filter { id in
      guard let trade = exchange.tradeTable[id], exchange.awaitsBuyer(trade), !isResale(trade.terms.offer) else {
        return false
      }
      return trade.terms.hasReservationLapsed(at: now)
    }
  }

  private func isWorn(_ offer: OrderID, now: Timestamp) -> Bool {
    let present = genesis.slot(containing: now)
    var pastRuns = 0
    exchange.authors[exchange.own]?.state.orders.live[offer]?.taken.forEachRun(isBid: false) { _, slots in
      if let slots, slots.end <= present { pastRuns += 1 }
    }
    return pastRuns >= Self.wornRunCount
  }
}

extension SoldGPUs {
  fileprivate func part(_ block: OfferBlock) -> SoldGPUs {
    SoldGPUs(offer: offer, gpuClass: gpuClass, gpus: block.gpus, slots: block.slots, tier: tier)
  }
}
