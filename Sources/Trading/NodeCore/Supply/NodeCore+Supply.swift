import Market
import NodeCrypto
import Settlement

/// What this node has on sale, and what its offers have sold of the hours to come.
public struct OwnSupply: Sendable {
  /// The offers that can still sell, the oldest first.
  public var offers: [(id: OrderID, offer: Offer)] = []
  /// The hours that are sold or reserved.
  public var sales: [SoldGPUs] = []
  /// The hours that were sold and are free again, because their leases ended early or moved to another machine.
  public var released: [SoldGPUs] = []

  /// Nothing on sale, and nothing sold.
  public init() {}
}

extension NodeCore {
  private static func day(of time: Timestamp) -> Int64 { time.milliseconds / 86_400_000 }

  mutating func noteTradedOffer(_ terms: Terms) {
    duties.tradedOffers[Self.day(of: terms.end), default: []].insert(terms.offer)
  }

  /// What each machine has on sale and has sold. Machines without either are left out.
  ///
  /// - Complexity: O(the offers that are in the book or have sold hours of today or later, and their trades).
  public func supply(now: Timestamp) -> [MachineName: OwnSupply] {
    let traded = duties.tradedOffers.filter { $0.key >= Self.day(of: now) }.values.joined()
    let ids = Set(exchange.book.ownOffers().map(\.id)).union(traded)
    let recent = ids.compactMap { exchange.ownOrders[$0] }.filter { $0.order.side == .offer && !isResale($0.order.id) }

    var supplies: [MachineName: OwnSupply] = [:]
    for order in recent.sorted(by: { $0.placed < $1.placed }).map(\.order) {
      let origin = machine.machine(selling: order.id)
      if case .offer(let offer) = order.body, offer.expiry > now, canStillSell(order.id, now: now) {
        supplies[origin, default: OwnSupply()].offers.append((order.id, offer))
      }
      for trade in committedSales(of: order.id) where trade.terms.end > now {
        guard let sold = genesis.sold(by: trade.terms) else { continue }
        let name = machine.bookings[trade.id] == nil ? origin : machine.machine(running: trade.id)
        if name != origin { supplies[origin, default: OwnSupply()].released.append(sold) }
        let released = machine.released(by: trade.id)
        supplies[name, default: OwnSupply()].sales += sold.parts(without: released)
        if name == origin, let released, released.gpus > 0 { supplies[name]?.released.append(released) }
      }
    }
    return supplies
  }

  /// The trades that have taken hours of an own offer, or still may.
  func committedSales(of offer: OrderID) -> [Trade] {
    exchange.ledger.trades(of: offer).compactMap { exchange.ledger[$0] }.filter {
      // A stranger's proposal binds nothing until it is accepted.
      $0.terms.provider == own
        && ($0.state == .settled || $0.state == .held || $0.state == .proposed && $0.terms.taker == own)
    }
  }
}

extension SoldGPUs {
  /// What is left of a sale when its last hours are released, apart from the GPUs that claims hold.
  fileprivate func parts(without released: SoldGPUs?) -> [SoldGPUs] {
    guard let released else { return [self] }
    var claimed = released
    claimed.gpus = gpus - released.gpus
    var used = self
    used.slots = SlotRange(start: slots.start, end: released.slots.start)
    return [claimed, used].filter { $0.gpus > 0 && !$0.slots.isEmpty }
  }
}
