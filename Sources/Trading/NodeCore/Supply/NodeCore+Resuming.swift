import Market
import NodeCrypto
import OrderBook

/// Putting suspended offers back on sale.
extension NodeCore {
  /// The hours of a suspended offer that the node can still arrange.
  private struct Unsold {
    /// The original's terms.
    let terms: Offer
    /// The part of its window that can still be sold.
    let slots: SlotRange
    /// The GPUs in each slot that are neither sold nor part of a replacement that has to stay.
    var gpus = StepCalendar()
    /// The open replacements that have neither traded nor been amended. Their hours are part of ``gpus``, so that
    /// pieces can be joined again when the gap between them closes.
    var movable: [(id: OrderID, block: OfferBlock)] = []

    /// Whether `blocks` put more on sale than the movable replacements do.
    func isImproved(by blocks: [OfferBlock]) -> Bool {
      blocks.totalSize > movable.map(\.block).totalSize
    }
  }

  /// Replaces the suspended offers. Each one with hours that are not on sale gives its latest withdrawn order the state
  /// ``OwnOrderState/suspended``.
  mutating func setSuspendedOffers(_ offers: [SuspendedOffer], now: Timestamp) {
    let waiting = offers.filter { offer in
      guard let unsold = unsold(of: offer, now: now) else { return false }
      return unsold.isImproved(by: blocks(of: unsold, limitedBy: nil))
    }
    let shown = Set(waiting.compactMap(\.withdrawn.last))
    for id in shown.symmetricDifference(suspendedOrders).sorted() { exchange.log?.note(order: id) }
    suspendedOrders = shown
    suspendedOffers = offers
  }

  /// The index of the suspended offer to which an order belongs: it was withdrawn, or is an unamended replacement.
  public func suspendedOfferIndex(of id: OrderID) -> Int? {
    suspendedOffers.firstIndex { offer in
      offer.withdrawn.contains(id) || offer.replacements.contains { $0.id == id && isUnamended($0, of: offer) }
    }
  }

  /// Whether the node has cancelled an order to suspend it, and the owner has cancelled none of its replacements.
  func isWithdrawnByNode(_ id: OrderID) -> Bool {
    guard let offer = suspendedOffers.first(where: { $0.withdrawn.contains(id) }) else { return false }
    return !offer.currentReplacements.contains { exchange.ownOrders[$0.id]?.isCancelled == true }
  }

  /// What to do next about a suspended offer. Carry it out and ask again, until there is nothing to do.
  ///
  /// - Parameter standing: the orders that standing offers have placed.
  public func resumptionStep(for offer: SuspendedOffer, standing: Set<OrderID>, now: Timestamp) -> ResumptionStep {
    guard let unsold = unsold(of: offer, now: now) else { return .expired }
    // The node may have crashed between recording a withdrawal and cancelling the order.
    if let id = offer.withdrawn.first(where: { canStillSell($0, now: now) }) { return .withdraw(id) }
    guard machine.whole.availability.state == .selling,
      let (name, planned) = bestPlan(for: unsold, standing: standing, now: now)
    else { return .wait }

    let gpuClass = unsold.terms.gpuClass
    let onSale = unsold.movable.map(\.block)
    guard unsold.isImproved(by: planned), let next = planned.first(where: { !onSale.contains($0) }) else {
      return .wait
    }

    let replacement = self.replacement(for: next, terms: unsold.terms)
    let body = OrderBody.offer(replacement)
    if let violation = offerPolicy.violation(of: body, replacing: nil, openGPUs: 0, genesis: genesis) {
      return .refused(violation)
    }
    if let outdated = unsold.movable.first(where: { !planned.contains($0.block) }) { return .withdraw(outdated.id) }
    let competitor = openOwnOffers(on: name, now: now).last { id, other in
      standing.contains(id) && other.gpuClass == gpuClass && other.window.common(with: next.slots) != nil
    }
    if let competitor, shortage(for: replacement, replacing: nil, on: name, at: now) != nil {
      return .displace(competitor.id)
    }
    return .place(replacement, on: name)
  }

  /// The machine that can sell the most of a suspended offer's hours, with the blocks for that; nil if none sells.
  private func bestPlan(
    for unsold: Unsold, standing: Set<OrderID>, now: Timestamp
  ) -> (machine: MachineName, blocks: [OfferBlock])? {
    let gpuClass = unsold.terms.gpuClass
    let movable = Set(unsold.movable.map(\.id))
    let everything = blocks(of: unsold, limitedBy: nil)
    // An offer that is on sale in full needs no look at each machine of a cluster.
    guard unsold.isImproved(by: everything) else { return nil }

    var best: (machine: MachineName, blocks: [OfferBlock])?
    for name in sellingMachines(of: gpuClass) {
      let fixed = openOwnOffers(on: name, now: now).filter { !standing.contains($0.id) && !movable.contains($0.id) }
      let planned = blocks(of: unsold, limitedBy: freeGPUs(of: gpuClass, on: name, in: unsold.slots, besides: fixed))
      if planned == everything { return (name, planned) }
      if planned.totalSize > best?.blocks.totalSize ?? -1 { best = (name, planned) }
    }
    return best
  }

  /// The offers that the node has placed by itself and that have to be suspended for a new offer of the owner's to fit the
  /// machine; none if it fits as it is, or would not fit without them either.
  ///
  /// - Parameter relisted: the offers for the hours of leases that ended early.
  public func offersGivingWay(to offer: Offer, relisted: Set<OrderID>, now: Timestamp) -> [OrderID] {
    let name = bestMachine(for: offer, at: now)
    let stock = stock(of: name)
    guard let installed = stock.gpus(of: offer.gpuClass), stock.availability.obstacle == nil,
      promisedGPUs(with: offer, replacing: nil, on: name, at: now) > installed
    else { return [] }
    var yielding: [OrderID] = []
    var staying: [OrderID: Offer] = [:]
    for (id, other) in openOwnOffers(on: name, now: now) {
      let competes = other.gpuClass == offer.gpuClass && other.window.common(with: offer.window) != nil
      if competes, relisted.contains(id) || suspendedOfferIndex(of: id) != nil {
        yielding.append(id)
      } else {
        staying[id] = other
      }
    }
    let promised = machine.promised(
      with: offer, id: nil, besides: staying, on: name, from: genesis.slot(startingFrom: now))
    return promised <= installed ? yielding : []
  }

  /// Whether an own order is in the book, with something left or reserved.
  public func canStillSell(_ id: OrderID, now: Timestamp) -> Bool {
    let state = ownOrderState(id, now: now)?.state
    return state == .open || state == .reserved
  }

  private func unsold(of offer: SuspendedOffer, now: Timestamp) -> Unsold? {
    let first = genesis.slot(startingFrom: now)
    // After a restore, a resale offer is suspended until its claim has come back.
    guard !isResale(offer.original), let terms = ownOffer(offer.original), now < terms.expiry,
      let slots = terms.window.remainder(from: first)
    else { return nil }
    var unsold = Unsold(terms: terms, slots: slots)
    for id in offer.withdrawn {
      guard let withdrawn = ownOffer(id) else { continue }
      unsold.gpus.add(Int64(withdrawn.gpus), withdrawn.window)
      for sale in committedSales(of: id).compactMap({ genesis.sold(by: $0.terms) }) {
        if let inside = sale.slots.common(with: withdrawn.window) { unsold.gpus.add(-sale.gpus, inside) }
      }
    }
    let withdrawn = Set(offer.withdrawn)
    for replacement in offer.replacements {
      let id = replacement.id
      let isMovable =
        !withdrawn.contains(id) && canStillSell(id, now: now) && isUnamended(replacement, of: offer)
        && committedSales(of: id).isEmpty
      if isMovable, let remaining = replacement.window.remainder(from: first) {
        unsold.movable.append((id, OfferBlock(gpus: Int64(replacement.gpus), slots: remaining)))
      } else {
        unsold.gpus.add(-Int64(replacement.gpus), replacement.window)
      }
    }
    return unsold
  }

  private func isUnamended(_ replacement: SuspendedOffer.Replacement, of offer: SuspendedOffer) -> Bool {
    guard let own = exchange.ownOrders[replacement.id], let terms = ownOffer(offer.original) else { return false }
    // An amend either costs the priority or reduces one of these.
    let body = own.order.body
    return own.order.priority == own.placed && body.gpus == replacement.gpus && body.window == replacement.window
      && body.expiry == min(terms.expiry, genesis.start(of: replacement.window.end))
  }

  private func blocks(of unsold: Unsold, limitedBy free: StepCalendar?) -> [OfferBlock] {
    OfferBlock.covering(
      [unsold.gpus] + (free.map { [$0] } ?? []), in: unsold.slots, minimumGPUs: Int64(unsold.terms.minimumGPUs),
      minimumSlots: unsold.terms.minimumSlots, lotGPUs: Int64(genesis.limits.lotGPUs))
  }

  /// The GPUs that the machine can sell in each slot, besides its sales and some offers.
  private func freeGPUs(
    of gpuClass: GPUClassIndex, on name: MachineName, in slots: SlotRange, besides offers: [(id: OrderID, offer: Offer)]
  ) -> StepCalendar {
    var free = StepCalendar()
    guard let sellable = slots.remainder(from: offerPolicy.shedUntil ?? slots.start) else { return free }
    let stock = stock(of: name)
    let installed = stock.gpus(of: gpuClass) ?? Int64(Int32.max)
    for part in stock.availability.partsOutsideMaintenance(of: sellable) { free.add(installed, part) }
    let byID = Dictionary(uniqueKeysWithValues: offers.map { ($0.id, $0.offer) })
    machine.promised(gpuClass, by: byID, on: name).forEachRun { gpus, slots in free.add(-gpus, slots) }
    return free
  }

  private func replacement(for block: OfferBlock, terms: Offer) -> Offer {
    var offer = terms
    offer.gpus = Int32(clamping: block.gpus)
    offer.window = block.slots
    offer.expiry = min(terms.expiry, genesis.start(of: block.slots.end))
    return offer
  }

  private func ownOffer(_ id: OrderID) -> Offer? {
    guard case .offer(let offer) = exchange.ownOrders[id]?.order.body else { return nil }
    return offer
  }
}
