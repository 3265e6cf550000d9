import Market
import NodeCrypto
import OrderBook

/// Puts suspended offers back on sale.
///
/// That includes the hours that leases release of offers that were placed by hand. An offer can never sell them again,
/// and a second offer could not sell them together with the hours around them. So the offer is suspended, and its
/// replacement has both.
public struct OfferResumption {
  let offers: OwnOffers

  private var exchange: Exchange { offers.exchange }
  private var genesis: Genesis { offers.genesis }
  private var machine: MachineCapacity { offers.machine }
  private var offerPolicy: OfferPolicy { offers.inventory.offerPolicy }
  private var suspendedOffers: [SuspendedOffer] { offers.inventory.suspendedOffers }

  /// The suspended offers with hours that are not on sale.
  func waitingOffers(now: Timestamp) -> [SuspendedOffer] {
    suspendedOffers.filter { unsold(of: $0, now: now)?.areOnSale == false }
  }

  /// The offers that have released hours and can be replaced now, by id.
  ///
  /// - Parameter standing: the orders that standing offers have placed.
  public func offersToRelist(standing: Set<OrderID>, now: Timestamp) -> [OrderID] {
    let first = genesis.slot(startingFrom: now)
    let ended = Set(machine.bookings.values.filter { $0.releasedFrom != nil }.map(\.sold.offer))
    return ended.subtracting(standing).subtracting(suspendedOffers.flatMap(\.withdrawn)).sorted().filter { id in
      guard let own = exchange.ownOrders[id], case let body = own.order.body, !own.isCancelled, now < body.expiry,
        body.tier == .firm, !body.timeInForce.isImmediate,
        releasedHours(of: id).contains(where: { first < $0.slots.end })
      else { return false }
      guard exchange.canStillSell(id, now: now) else { return true }
      // What is on sale stays so while a replacement would be refused.
      return offers.stock(of: machine.machine(selling: id)).availability.state == .selling
        && offerPolicy.violation(
          of: body, replacing: nil, openGPUs: exchange.offeredGPUs(of: .firm) - Int64(body.gpus), genesis: genesis)
          == nil
    }
  }

  /// What the leases of one of our offers have released of its present window.
  private func releasedHours(of id: OrderID) -> [OfferBlock] {
    guard let offer = exchange.ownOffer(id) else { return [] }
    let trades = exchange.tradeTable.trades(of: id).filter { !machine.relisted.contains($0) }
    return trades.flatMap(machine.released).filter { $0.gpuClass == offer.gpuClass }.compactMap { part in
      part.slots.common(with: offer.window).map { OfferBlock(gpus: part.gpus, slots: $0) }
    }
  }

  /// The index of the suspended offer to which an order belongs: it was withdrawn, or is a replacement on its terms.
  public func suspendedOfferIndex(of id: OrderID) -> Int? {
    suspendedOffers.firstIndex { offer in
      offer.withdrawn.contains(id) || offer.replacements.contains { $0.id == id && isOnTerms($0, of: offer) }
    }
  }

  /// What to do next about a suspended offer. Carry it out and ask again, until there is nothing to do.
  ///
  /// - Parameter standing: the orders that standing offers have placed.
  public func step(for offer: SuspendedOffer, standing: Set<OrderID>, now: Timestamp) -> ResumptionStep {
    guard let unsold = unsold(of: offer, now: now) else {
      // The owner may have extended a replacement, and still knows it by the original's id.
      return openReplacements(of: offer.original, now: now).isEmpty ? .expired : .wait
    }
    let step = placingStep(for: offer, unsold: unsold, standing: standing, now: now)
    guard let old = unsold.leaving.first else { return step }
    guard unsold.leaving.count == 1, case .place(let replacement, var placement) = step else { return .withdraw(old) }
    placement.predecessor = exchange.predecessor(old)
    return .place(replacement, placement)
  }

  /// The offers that now sell the hours of one that the node has withdrawn, the oldest first.
  public func openReplacements(of id: OrderID, now: Timestamp) -> [OrderID] {
    guard let offer = suspendedOffers.first(where: { $0.withdrawn.contains(id) }) else { return [] }
    return offer.currentReplacements.map(\.id).flatMap {
      exchange.canStillSell($0, now: now) ? [$0] : openReplacements(of: $0, now: now)
    }
  }

  private func placingStep(
    for offer: SuspendedOffer, unsold: UnsoldHours, standing: Set<OrderID>, now: Timestamp
  ) -> ResumptionStep {
    let home = machine.machine(selling: offer.replacements.last?.id ?? offer.original)
    guard machine.whole.availability.state == .selling,
      let (name, planned) = bestPlan(for: unsold, from: home, standing: standing, now: now)
    else { return .wait }

    let gpuClass = unsold.terms.gpuClass
    guard let (next, obstacle) = unsold.firstMissing(of: planned), planned.totalSize >= unsold.sizeOnSale else {
      return .wait
    }

    let replacement = self.replacement(for: next.outline, terms: unsold.terms)
    let body = OrderBody.offer(replacement)
    if let violation = offerPolicy.violation(of: body, replacing: nil, openGPUs: 0, genesis: genesis) {
      return .refused(violation)
    }
    if let obstacle { return .withdraw(obstacle) }
    let competitor = offers.openOwnOffers(on: name, now: now).last { id, other in
      standing.contains(id) && other.tier == .firm && other.gpuClass == gpuClass
        && other.window.common(with: replacement.window) != nil
    }
    if let competitor, offers.shortage(for: replacement, less: next.cutouts, replacing: nil, on: name, at: now) != nil {
      return .displace(competitor.id)
    }
    return .place(replacement, OrderPlacement(machine: name, cutouts: next.cutouts))
  }

  /// The machine that can sell the most of a suspended offer's hours, with the shapes for that; nil if none sells.
  private func bestPlan(
    for unsold: UnsoldHours, from home: MachineName, standing: Set<OrderID>, now: Timestamp
  ) -> (machine: MachineName, shapes: [OfferShape])? {
    let gpuClass = unsold.terms.gpuClass
    let movable = Set(unsold.movable.map(\.id) + unsold.leaving)
    let everything = unsold.shapes()
    // An offer that is on sale in full needs no look at each machine of a cluster.
    guard !unsold.areOnSale else { return nil }

    var best: (machine: MachineName, shapes: [OfferShape])?
    // Its last machine comes first, so that a tie does not move it.
    let selling = offers.sellingMachines(of: gpuClass)
    for name in selling.filter({ $0 == home }) + selling.filter({ $0 != home }) {
      let fixed = offers.openOwnOffers(on: name, now: now).filter {
        !standing.contains($0.id) && !movable.contains($0.id)
      }
      let planned = unsold.shapes(limitedBy: freeGPUs(of: gpuClass, on: name, in: unsold.slots, besides: fixed))
      if planned == everything { return (name, planned) }
      if planned.totalSize > best?.shapes.totalSize ?? -1 { best = (name, planned) }
    }
    return best
  }

  /// The offers that the node has placed by itself and that have to be suspended for a new offer of the owner's to fit the
  /// machine; none if it fits as it is, or would not fit without them either.
  public func offersGivingWay(to offer: Offer, now: Timestamp) -> [OrderID] {
    let name = offers.bestMachine(for: offer, at: now)
    let stock = offers.stock(of: name)
    guard let installed = stock.gpus(of: offer.gpuClass), stock.availability.obstacle == nil,
      offers.promisedGPUs(with: offer, replacing: nil, on: name, at: now) > installed
    else { return [] }
    var yielding: [OrderID] = []
    var staying: [OrderID: Offer] = [:]
    for (id, other) in offers.openOwnOffers(on: name, now: now) {
      let competes = other.gpuClass == offer.gpuClass && other.window.common(with: offer.window) != nil
      if competes, suspendedOfferIndex(of: id) != nil {
        yielding.append(id)
      } else {
        staying[id] = other
      }
    }
    let promised = machine.promised(
      with: offer, id: nil, besides: staying, cutouts: exchange.ownCutouts, on: name,
      from: genesis.slot(startingFrom: now))
    return promised <= installed ? yielding : []
  }

  private func unsold(of offer: SuspendedOffer, now: Timestamp) -> UnsoldHours? {
    // After a restore, a resale offer is suspended until its claim has come back.
    guard !offers.isResale(offer.original), let terms = terms(of: offer), now < terms.expiry,
      let slots = terms.window.remainder(from: genesis.slot(startingFrom: now))
    else { return nil }
    var unsold = UnsoldHours(terms: terms, slots: slots, limits: genesis.limits)
    unsold.leaving = offer.withdrawn.filter { exchange.canStillSell($0, now: now) }
    for id in offer.withdrawn { unsold.gpus.add(unsoldGPUs(of: id)) }
    for replacement in offer.replacements {
      let outline = OfferBlock(gpus: Int64(replacement.gpus), slots: replacement.window)
      unsold.gpus.add(StepCalendar(outline, less: exchange.ownCutouts[replacement.id]), times: -1)
    }

    let current = offer.currentReplacements
    for replacement in current
    where exchange.canStillSell(replacement.id, now: now) && isOnTerms(replacement, of: offer) {
      let gpus = unsoldGPUs(of: replacement.id)
      unsold.gpus.add(gpus)
      unsold.movable.append((replacement.id, gpus))
    }

    // Released hours stay off the market if the owner has cancelled the replacement that they would join.
    let cancelled = current.filter { isCancelledByOwner($0.id) }.map(\.window)
    for block in offer.withdrawn.flatMap(releasedHours) {
      guard !cancelled.contains(where: { $0.start <= block.slots.end && block.slots.start <= $0.end }) else { continue }
      unsold.gpus.add(block.gpus, block.slots)
      unsold.released.append(block.slots)
    }
    return unsold
  }

  /// What one of our offers has left, or had left when it was cancelled.
  private func unsoldGPUs(of id: OrderID) -> StepCalendar {
    guard let offer = exchange.ownOffer(id) else { return StepCalendar() }
    let sales = exchange.committedSales(of: id).compactMap { genesis.sold(by: $0.terms)?.block }
    return StepCalendar(offer.outline, less: sales + exchange.ownCutouts[id])
  }

  private func isCancelledByOwner(_ replacement: OrderID) -> Bool {
    exchange.ownOrders[replacement]?.isCancelled == true && !suspendedOffers.contains { $0.original == replacement }
  }

  /// The terms of the next replacement. The owner can only amend an open offer, so the latest has the present price.
  private func terms(of offer: SuspendedOffer) -> Offer? {
    guard var terms = exchange.ownOffer(offer.original) else { return nil }
    if let latest = offer.replacements.last.flatMap({ exchange.ownOffer($0.id) }), latest.gpuClass == terms.gpuClass {
      terms.price = latest.price
      terms.attributes = latest.attributes
    }
    return terms
  }

  /// Whether replacing a replacement would keep all that the owner has made of it.
  private func isOnTerms(_ placed: SuspendedOffer.Replacement, of offer: SuspendedOffer) -> Bool {
    guard let own = exchange.ownOrders[placed.id], case .offer(let present) = own.order.body,
      let terms = terms(of: offer)
    else { return false }
    var expected = replacement(for: present.outline, terms: terms)
    // Without an amend, only the machine's driver or the owner's defaults can have changed the attributes.
    if own.order.priority == own.placed { expected.attributes = present.attributes }
    return present == expected && terms.window.contains(present.window)
  }

  /// The GPUs that the machine can sell in each slot, besides its sales and some offers.
  private func freeGPUs(
    of gpuClass: GPUClassIndex, on name: MachineName, in slots: SlotRange, besides others: [(id: OrderID, offer: Offer)]
  ) -> StepCalendar {
    var free = StepCalendar()
    guard let sellable = slots.remainder(from: offerPolicy.shedUntil ?? slots.start) else { return free }
    let stock = offers.stock(of: name)
    let installed = stock.gpus(of: gpuClass) ?? Int64(Int32.max)
    for part in stock.availability.partsOutsideMaintenance(of: sellable) { free.add(installed, part) }
    let byID = Dictionary(uniqueKeysWithValues: others.map { ($0.id, $0.offer) })
    free.add(machine.promised(gpuClass, by: byID, cutouts: exchange.ownCutouts, on: name), times: -1)
    return free
  }

  private func replacement(for block: OfferBlock, terms: Offer) -> Offer {
    var offer = terms
    offer.gpus = Int32(clamping: block.gpus)
    offer.window = block.slots
    // It is later than the bids that have waited for these hours. Post-only, any of them would keep it off the market.
    offer.isPostOnly = false
    offer.minimumSlots = min(terms.minimumSlots, block.slots.count)
    offer.expiry = min(terms.expiry, genesis.start(of: block.slots.end))
    return offer
  }
}
