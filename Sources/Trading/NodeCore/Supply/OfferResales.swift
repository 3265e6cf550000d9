import Market
import NodeCrypto
import OrderBook
import Settlement

/// Offers the hours that renters resell, and those of foreclosed pledges.
public struct OfferResales {
  let offers: OwnOffers

  private var exchange: Exchange { offers.exchange }
  private var genesis: Genesis { offers.genesis }
  private var machine: MachineCapacity { offers.machine }
  private var offerPolicy: OfferPolicy { offers.inventory.offerPolicy }

  /// How long before a slot comes within the notice it is taken out of an offer, in milliseconds. Offers are reviewed
  /// every second, and an offer that is late does not trade.
  private static let noticeMarginMilliseconds: TimeSpan = 3000

  /// What to do next about a listing. Carry it out and ask again, until there is nothing to do.
  public func step(for listing: ResaleListing, now: Timestamp) -> ResaleStep {
    let live = listing.offers.compactMap { id -> (id: OrderID, offer: Offer)? in
      guard let own = exchange.ownOrders[id], case .offer(let offer) = own.order.body else { return nil }
      return own.isCancelled || offer.expiry <= now ? nil : (id, offer)
    }
    let open = live.filter { exchange.canStillSell($0.id, now: now) }
    let name = machine.machine(running: listing.lease)
    let availability = offers.stock(of: name).availability
    guard let price = listing.price.map(validPrice), let gpuClass = genesis.gpuClass(named: listing.terms.gpuClass),
      !availability.isDown
    else { return open.first.map { .cancel($0.id) } ?? delisting(of: listing, now: now) }
    let lead = listing.noticeMilliseconds + (listing.noticeMilliseconds > 0 ? Self.noticeMarginMilliseconds : 0)
    let first = genesis.slot(startingFrom: now + lead)
    var repriced: [OrderID: Offer] = [:]
    for (id, offer) in open {
      guard let window = offer.window.remainder(from: first) else { return .cancel(id) }
      var wanted = offer
      if lead > 0 { wanted.window = window }
      guard wanted == offer else { return .shorten(id, wanted) }
      wanted.price = price
      if wanted != offer { repriced[id] = wanted }
    }
    guard repriced.isEmpty else { return .reprice(repriced) }
    guard let slots = genesis.slots(of: listing.terms)?.remainder(from: first) else { return .wait }
    var calendars = [sellableGPUs(of: listing), StepCalendar(listing.unsold)]
    let undeliverable = undeliverableSlots(of: gpuClass, on: name, in: slots)
    if let conflicting = open.first(where: { offer in
      undeliverable.contains { $0.common(with: offer.offer.window) != nil }
    }) {
      return .cancel(conflicting.id)
    }
    for index in calendars.indices {
      for (id, offer) in live { takeUnsoldPart(of: offer, id: id, from: &calendars[index]) }
      for range in undeliverable { calendars[index].add(-Int64(listing.terms.gpus), range) }
    }
    let lot = Int64(genesis.limits.lotGPUs)
    let blocks = OfferBlock.covering(calendars, in: slots, minimumGPUs: lot, minimumSlots: 1, lotGPUs: lot)
    guard listing.mayPlace, availability.state == .selling, let block = blocks.first else { return .wait }
    return .place(
      Offer(
        gpuClass: gpuClass, gpus: Int32(clamping: block.gpus), window: block.slots, price: price,
        minimumGPUs: genesis.limits.lotGPUs, attributes: availability.addingDriver(to: attributes(for: listing)),
        expiry: genesis.start(of: block.slots.end)))
  }

  /// A bidder that stays silent must not hold up the claim. If its answer arrives after all, the ledger ends that lease.
  private func delisting(of listing: ResaleListing, now: Timestamp) -> ResaleStep {
    let trades = listing.offers.flatMap(exchange.committedSales).filter { trade in
      trade.state == .settled || !machine.isKnown || !trade.terms.hasReservationLapsed(at: now)
    }
    guard listing.isClosing, trades.allSatisfy({ $0.state == .settled }) else { return .wait }
    return .delisted(sales: trades.count)
  }

  /// The lowest price that the market allows and that is not below the ask.
  private func validPrice(_ ask: Price) -> Price {
    let tick = genesis.limits.priceTickMicros
    return Price(micros: min((ask.micros + tick - 1) / tick, genesis.limits.priceMicros / tick) * tick)
  }

  /// What the listing's offers may still sell, by the trades that the market knows.
  private func sellableGPUs(of listing: ResaleListing) -> StepCalendar {
    var calendar = StepCalendar(listing.sellable)
    for sold in listing.offers.flatMap(exchange.committedSales).compactMap({ genesis.sold(by: $0.terms) }) {
      calendar.add(-sold.gpus, sold.slots)
    }
    return calendar
  }

  private func takeUnsoldPart(of offer: Offer, id: OrderID, from calendar: inout StepCalendar) {
    calendar.add(-Int64(offer.gpus), offer.window)
    for sold in exchange.committedSales(of: id).compactMap({ genesis.sold(by: $0.terms) }) {
      if let inside = sold.slots.common(with: offer.window) { calendar.add(sold.gpus, inside) }
    }
  }

  /// The slots of a sold lease that its machine cannot deliver, as things stand. They may overlap.
  public func outages(of trade: TradeID, _ terms: Terms) -> [SlotRange] {
    guard let sold = genesis.sold(by: terms) else { return [] }
    let name = machine.machine(running: trade)
    guard !offers.stock(of: name).availability.isDown else { return [sold.slots] }
    return undeliverableSlots(of: sold.gpuClass, on: name, in: sold.slots)
  }

  /// The slots in which the machine is in maintenance, or has sold more GPUs than it has.
  private func undeliverableSlots(of gpuClass: GPUClassIndex, on name: MachineName, in slots: SlotRange) -> [SlotRange]
  {
    let stock = offers.stock(of: name)
    var ranges = stock.availability.maintenance
    if let installed = stock.gpus(of: gpuClass) {
      machine.promised(gpuClass, by: [:], on: name).forEachRun { gpus, range in
        if gpus > installed { ranges.append(range) }
      }
    }
    return ranges.compactMap(slots.common)
  }

  /// What the offer that sold the lease said about the machine.
  private func attributes(for listing: ResaleListing) -> Attributes {
    exchange.ownOffer(listing.terms.offer)?.attributes ?? offerPolicy.attributes
  }
}

/// What the machine has to know of claims.
struct ResaleBookings: Equatable, Sendable {
  /// The resale offers, each with the notice that it needs.
  var notices: [OrderID: TimeSpan] = [:]
  /// The lease whose hours each of them sells.
  var leases: [OrderID: TradeID] = [:]
  /// The hours of each lease that claims hold.
  var committed: [TradeID: [OfferBlock]] = [:]

  func contains(_ offer: OrderID) -> Bool { notices[offer] != nil }

  /// The hours of a lease that claims hold from a slot on.
  func committed(of lease: TradeID, from first: Slot) -> [OfferBlock] {
    (committed[lease] ?? []).compactMap { $0.remainder(from: first) }
  }
}

extension StepCalendar {
  init(_ blocks: [OfferBlock]) {
    self.init()
    for block in blocks { add(block.gpus, block.slots) }
  }
}
