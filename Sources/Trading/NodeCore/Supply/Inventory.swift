import Market
import NodeCrypto
import Settlement

/// What this node has to sell, beyond what the feeds say: its machines, its owner's policy and the suspended offers.
///
/// ``OwnOffers`` holds that against the market.
struct Inventory: Sendable {
  private(set) var offerPolicy: OfferPolicy = OfferPolicy()
  private(set) var machine: MachineCapacity = MachineCapacity()
  /// The offers that the node has withdrawn for the machine's sake. The server stores them, since no feed does.
  private(set) var suspendedOffers: [SuspendedOffer] = []
  /// The cancelled orders that stand for suspended hours.
  private(set) var suspendedOrders: Set<OrderID> = []

  /// - Parameter knowsOwnOrders: whether our feed is back. Until then, an offer that looks unknown may be open.
  /// - Returns: whether our offers are to be matched again.
  mutating func apply(_ event: SupplyEvent, in exchange: inout Exchange, knowsOwnOrders: Bool, now: Timestamp) -> Bool {
    let genesis = exchange.genesis
    switch event {
    case .policy(let policy):
      let former = Swift.exchange(&offerPolicy, with: policy)
      return former.shedUntil != policy.shedUntil || former.shedMachines != policy.shedMachines
    case .machineChanged(let gpus, let availability, let cluster):
      machine.whole = MachineStock(gpus: gpus, availability: availability)
      machine.cluster = cluster
      machine.needsReview = true
      return true
    case .placementsRestored(let placements): machine.placements = placements
    case .sold(let trade, let terms):
      guard !exchange.isOwn(terms.buyer), let sold = genesis.sold(by: terms) else { break }
      machine.book(sold, trade: trade, buyer: terms.buyer, present: genesis.slot(containing: now))
    case .leaseStarting(let trade, let former): chooseMachine(for: trade, after: former, in: exchange, now: now)
    case .leaseStarted(let trade, let name):
      if machine.cluster != nil { machine.move(machine.holder(of: trade), to: name, tie: .started) }
    case .leaseEnded(let trade, let time): machine.release(trade, from: genesis.slot(startingFrom: time))
    case .reservationsLapsed(let trades):
      for trade in trades { machine.lapse(trade, present: genesis.slot(containing: now)) }
    case .moveLeases(let moves):
      if knowsOwnOrders { prunePlacements(in: exchange, now: now) }
      for move in moves { machine.move(move.trade, to: move.machine, tie: .none) }
    case .reviewOffers(let yielding): return finishReview(in: exchange, yielding: yielding, now: now)
    case .suspended(let offers, let relisted):
      machine.relisted = relisted
      setSuspendedOffers(offers, in: &exchange, now: now)
    case .resales(let listings): return setResaleListings(listings)
    }
    return false
  }

  // MARK: Orders and trades

  /// Notes which machine of a cluster an offer sells.
  mutating func bind(_ offer: OrderID, to name: MachineName) { machine.placements.bind(offer, to: name) }

  mutating func noteResale(_ offer: OrderID, noticeMilliseconds: TimeSpan) {
    machine.resales.notices[offer] = noticeMilliseconds
  }

  mutating func noteSale(_ trade: Trade, in exchange: Exchange) {
    let terms = trade.terms
    if !exchange.awaitsBuyer(trade) { machine.endLapse(of: trade.id) }
    let isUnbooked =
      exchange.isCommittedSale(trade) && machine.bookings[trade.id] == nil && exchange.book.time < terms.end
    machine.unbooked[trade.id] = isUnbooked ? exchange.genesis.sold(by: terms) : nil
  }

  /// Frees the GPUs of a trade of which nothing is known any more.
  mutating func forget(_ trade: TradeID) {
    machine.unbooked[trade] = nil
    machine.endLapse(of: trade)
  }

  // MARK: Events

  /// Ends the review that a change of a machine has begun, once every offer can be delivered. Returns whether it did.
  private mutating func finishReview(in exchange: Exchange, yielding: Set<OrderID>, now: Timestamp) -> Bool {
    guard machine.needsReview else { return false }
    let found = OwnOffers(inventory: self, exchange: exchange).overpromised(now: now, yielding: yielding)
    // An offer that is fully reserved opens again if its proposals fail.
    let mayReopen = exchange.book.ownOffers().contains { !$0.isOpen && exchange.canStillSell($0.id, now: now) }
    guard found.isEmpty, !mayReopen else { return false }
    machine.needsReview = false
    return true
  }

  /// Forgets the placements of offers and leases that are over.
  private mutating func prunePlacements(in exchange: Exchange, now: Timestamp) {
    let present = exchange.genesis.slot(containing: now)
    let sales = machine.bookings.values.map(\.sold) + machine.unbooked.values
    let selling = Set(sales.filter { present < $0.slots.end }.map(\.offer))
    let offers = machine.placements.offers.keys.filter { !selling.contains($0) && !exchange.canStillSell($0, now: now) }
    let leases = machine.placements.movedLeases.keys.filter { trade in
      machine.bookings[trade].map { $0.sold.slots.end <= present } ?? true
    }
    machine.placements.forget(offers: offers, leases: leases)
  }

  /// Gives a lease that is about to start another machine if its own cannot run it, or if it takes over the container
  /// of a lease elsewhere.
  ///
  /// - Parameter former: the lease that it extends, with the machine on which that has run.
  private mutating func chooseMachine(
    for trade: TradeID, after former: MachineName?, in exchange: Exchange, now: Timestamp
  ) {
    let holder = machine.holder(of: trade)
    guard machine.cluster != nil, let booking = machine.bookings[holder], booking.tie != .started else { return }
    guard booking.sold.tier == .firm else {
      // Nothing moves for its sake. If its machine has no room, it is interrupted.
      if let former { machine.move(trade, to: former, tie: .extending) }
      return
    }
    var plan = MovePlan(OwnOffers(inventory: self, exchange: exchange), now: now)
    if let former, holder == trade, let moves = plan.moves(bringing: booking.sold, of: trade, to: former) {
      for move in moves { machine.move(move.trade, to: move.machine, tie: .none) }
      machine.move(trade, to: former, tie: .extending)
    } else if plan.isStranded(holder), let refuge = plan.refuge(for: holder) {
      machine.move(holder, to: refuge, tie: .none)
    }
  }

  /// Replaces what the machine knows of claims. Returns whether there are other resale offers now.
  private mutating func setResaleListings(_ listings: [ResaleListing]) -> Bool {
    var resales = ResaleBookings()
    for listing in listings {
      for offer in listing.offers {
        resales.notices[offer] = listing.noticeMilliseconds
        resales.leases[offer] = listing.lease
      }
      resales.committed[listing.lease, default: []] += listing.committed
    }
    guard resales != machine.resales else { return false }
    let hasOtherOffers = Set(resales.notices.keys) != Set(machine.resales.notices.keys)
    machine.resales = resales
    return hasOtherOffers
  }

  /// Replaces the suspended offers. Each one with hours that are not on sale gives its latest withdrawn order the state
  /// ``OwnOrderState/suspended``.
  private mutating func setSuspendedOffers(_ offers: [SuspendedOffer], in exchange: inout Exchange, now: Timestamp) {
    suspendedOffers = offers
    let waiting = OfferResumption(offers: OwnOffers(inventory: self, exchange: exchange)).waitingOffers(now: now)
    let shown = Set(waiting.compactMap(\.withdrawn.last))
    for id in shown.symmetricDifference(suspendedOrders).sorted() { exchange.log?.note(order: id) }
    suspendedOrders = shown
  }
}
