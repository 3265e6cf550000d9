import Market
import NodeCore
import NodeCrypto
import OrderBook

extension Situation {
  /// What the shares sell in one tier.
  private typealias Layer = (tier: Tier, shares: [(share: Share, runs: [Run])])

  /// The most offers that one share places or amends in an hour. Withdrawing is never held back.
  package static let mostChangesPerHour = 100

  /// The next changes towards what the standing offers want; none once the book has that.
  ///
  /// While anything has to be withdrawn, nothing else is returned: an offer can sell until it is gone, so its hours may
  /// be offered anew only after another look at what is sold.
  package func changes(to supply: Supply, at time: Timestamp) -> [OfferChange] {
    changes(to: supply, selling: layers(at: time), at: time)
  }

  /// The same for each machine.
  package func changes(
    to supplies: [MachineName: Supply], at time: Timestamp
  ) -> [(machine: MachineName, change: OfferChange)] {
    machineGroups.flatMap { situation, machines in
      let layers = situation.layers(at: time)
      return machines.flatMap { name in
        situation.changes(to: supplies[name] ?? Supply(), selling: layers, at: time).map { (name, $0) }
      }
    }
  }

  private func layers(at time: Timestamp) -> [Layer] { Tier.allCases.map { ($0, runs(at: time, tier: $0)) } }

  private func changes(to supply: Supply, selling layers: [Layer], at time: Timestamp)
    -> [OfferChange]
  {
    let changes = layers.flatMap { tier, shares -> [OfferChange] in
      guard !shares.isEmpty || supply.offers.contains(where: { $0.offer.tier == tier }) else { return [] }
      let firmOnly = shares.map(\.share).filter { $0.offer.interruptible == nil }.map(\.id)
      var planner = Planner(self, supply.layer(tier, firmOnlyShares: firmOnly), tier, time)
      return planner.plan(shares)
    }
    return changes.contains(where: \.withdraws) ? changes.filter(\.withdraws) : changes
  }

  /// Makes all changes in `supplies` alone, with ids that are made up.
  func settle(_ supplies: inout [MachineName: Supply], at time: Timestamp, using generator: inout SplitMix64) {
    for (situation, machines) in machineGroups {
      let layers = situation.layers(at: time)
      for name in machines {
        situation.settle(&supplies[name, default: Supply()], selling: layers, at: time, using: &generator) { _, _ in }
      }
    }
  }

  /// The same for a single machine.
  package func settle(
    _ supply: inout Supply, at time: Timestamp, using generator: inout SplitMix64,
    each: (OrderID, OfferChange) -> Void = { _, _ in }
  ) {
    settle(&supply, selling: layers(at: time), at: time, using: &generator, each: each)
  }

  private func settle(
    _ supply: inout Supply, selling layers: [Layer], at time: Timestamp,
    using generator: inout SplitMix64, each: (OrderID, OfferChange) -> Void
  ) {
    while case let next = changes(to: supply, selling: layers, at: time), !next.isEmpty {
      for change in next {
        let id = change.id ?? .random(using: &generator)
        supply.apply(change, to: id, at: time)
        each(id, change)
      }
    }
  }
}

/// Covers the free hours with offers. Each open offer, the oldest first, grows as far as there is room; what is left
/// gets new ones. What an offer has sold stays inside of it, so a sale changes nothing. Hours that a lease has
/// released are free like any others, but only for other offers than the one that sold them. A lease
/// cannot span offers, so an offer that has only a part of a stretch of free hours is replaced by one that has all.
private struct Planner {
  /// A calendar of promised GPUs: the machine's for a class, that of all its shares together, or one share's.
  private enum Pool: Hashable {
    case machine(GPUClassIndex)
    case shares(GPUClassIndex)
    case share(Share.ID)
  }

  /// Slots in which `free` GPUs are for sale. An offer may have at most `room` GPUs, of which it cannot sell `sold`.
  private typealias Piece = (slots: SlotRange, free: Int64, room: Int64, sold: Int64)
  /// Adjacent runs with the same price, which one offer can span.
  private typealias Span = (slots: SlotRange, price: Price)

  private let situation: Situation
  private let supply: Supply
  private let tier: Tier
  private let time: Timestamp
  /// What each offer cannot sell of its GPUs.
  private let taken: [OrderID?: [SoldGPUs]]
  private var promised: [Pool: StepCalendar] = [:]
  /// What the shares of a class have together. What a share has sold beyond its present GPUs is missing to the others.
  private var together: [GPUClassIndex: StepCalendar] = [:]
  /// What each share has by itself.
  private var allotted: [Share.ID: StepCalendar] = [:]

  init(_ situation: Situation, _ supply: Supply, _ tier: Tier, _ time: Timestamp) {
    self.tier = tier
    (self.situation, self.supply, self.time) = (situation, supply, time)
    taken = Dictionary(grouping: supply.taken, by: \.offer)
  }

  private var genesis: Genesis { situation.genesis }
  private var first: Slot { genesis.slot(startingFrom: time) }

  private func horizon(of share: Share) -> Slot {
    max(first, genesis.slot(containing: time + share.offer.aheadMilliseconds))
  }

  mutating func plan(_ shares: [(share: Share, runs: [Run])]) -> [OfferChange] {
    for sale in supply.sales {
      promise(sale.gpus, sale.slots, sale.gpuClass, supply.share(of: sale.offer, sale.gpuClass))
    }
    let open = supply.offers.filter { $0.offer.window.end > first }
    for (share, runs) in shares {
      for run in runs {
        together[share.id.gpuClass, default: StepCalendar()].add(run.gpus, run.slots)
        allotted[share.id, default: StepCalendar()].add(run.gpus, run.slots)
      }
    }
    var changes: [OfferChange] = []
    for (id, offer) in open {
      if let share = supply.share(of: id, offer.gpuClass) {
        if !shares.contains(where: { $0.share.id == share }) { changes.append(.cancel(id)) }
      } else if offer.tier == .interruptible {
        // Only standing offers place these, so it was not placed by hand.
        changes.append(.cancel(id))
      } else {
        promise(offer, id, nil)
      }
    }
    for (share, runs) in shares {
      let own = open.filter { supply.share(of: $0.id, $0.offer.gpuClass) == share.id }
      changes += plan(share, spans(of: runs, in: SlotRange(start: first, end: horizon(of: share))), own)
    }
    return changes
  }

  private func spans(of runs: [Run], in ahead: SlotRange) -> [Span] {
    var spans: [Span] = []
    for run in runs {
      guard let slots = run.slots.common(with: ahead) else { continue }
      if let last = spans.last, last.slots.end == slots.start, last.price == run.price {
        spans[spans.count - 1].slots = SlotRange(start: last.slots.start, end: slots.end)
      } else {
        spans.append((slots, run.price))
      }
    }
    return spans
  }

  private mutating func plan(_ share: Share, _ spans: [Span], _ open: [(id: OrderID, offer: Offer)]) -> [OfferChange] {
    var changes: [OfferChange] = []
    var allowed = Situation.mostChangesPerHour - supply.changeCount(of: share.id, at: time)
    // What is on sale at its minimum price stays, but the index may turn out to be higher for anything new.
    if situation.awaitsIndex(share) { allowed = 0 }
    for (id, old) in open {
      let mayReplace = allowed > 0 && supply.acceptsOffers
      guard let new = grown(old, id, share, spans, mayReplace: mayReplace) else {
        changes.append(.cancel(id))
        continue
      }
      promise(new, id, share.id)
      guard let change = change(id, from: old, to: new, share) else { continue }
      // The amend would cost the offer its priority anyway.
      if case .amend = change, mayReplace, supply.worn.contains(id) {
        changes.append(.cancel(id))
        continue
      }
      if !change.withdraws { allowed -= 1 }
      if change.withdraws || allowed >= 0 {
        changes.append(change)
      } else if old.price < new.price {
        changes.append(.cancel(id))
      }
    }
    for span in spans {
      while allowed > 0, let shape = fresh(share, span) {
        let new = offer(shape.outline.gpus, shape.outline.slots, share, span)
        promise(new, nil, share.id)
        for cutout in shape.cutouts { promise(-cutout.gpus, cutout.slots, new.gpuClass, share.id) }
        changes.append(.place(new, share: share.id.number, cutouts: shape.cutouts))
        allowed -= 1
      }
    }
    return changes
  }

  private func change(_ id: OrderID, from old: Offer, to new: Offer, _ share: Share) -> OfferChange? {
    var kept = old
    kept.window = SlotRange(start: max(old.window.start, first), end: old.window.end)
    if new.gpus < old.gpus || !new.window.contains(kept.window) {
      guard let window = kept.window.common(with: new.window), window.count >= old.minimumSlots,
        new.gpus >= old.minimumGPUs
      else { return .cancel(id) }
      (kept.gpus, kept.window, kept.expiry) = (
        min(old.gpus, new.gpus), window, min(old.expiry, genesis.start(of: window.end))
      )
      return .reduce(id, kept)
    }
    // The end moves with the clock. It is caught up with once a seventh of the time ahead is missing.
    if new.window.end == horizon(of: share), new.expiry - old.expiry < share.offer.aheadMilliseconds / 7 {
      (kept.window, kept.expiry) = (SlotRange(start: kept.window.start, end: new.window.end), new.expiry)
    }
    if kept == new { return nil }
    return new.window.count < new.minimumSlots ? .cancel(id) : .amend(id, new)
  }

  /// What an open offer becomes in the span that has most of its hours; nil when it has to go.
  private func grown(_ old: Offer, _ id: OrderID, _ share: Share, _ spans: [Span], mayReplace: Bool) -> Offer? {
    let overlaps = spans.compactMap { span in span.slots.common(with: old.window).map { (span, $0) } }
    guard let (span, core) = overlaps.max(by: { $0.1.count < $1.1.count }) else { return nil }
    let pieces = pieces(of: span, share, for: id)
    let gpus = pieces.filter { $0.slots.common(with: core) != nil }.map(\.room).min() ?? 0
    let window = pieces.split { $0.room < gpus || $0.sold > gpus }.map(Self.slots).first { $0.contains(core) }
    guard gpus >= share.offer.smallestGPUs, let window else { return nil }
    let new = offer(gpus, window, share, span)
    let splitsFreeHours = stretches(of: pieces, share).contains { splits($0, by: new) }
    return splitsFreeHours && mayReplace ? nil : new
  }

  /// Whether an offer has only a part of a stretch that a new offer could have in full.
  private func splits(_ stretch: ArraySlice<Piece>, by offer: Offer) -> Bool {
    let onSale = stretch.map { offer.window.contains($0.slots) ? Int64(offer.gpus) - $0.sold : 0 }
    guard onSale.contains(where: { $0 > 0 }), onSale != stretch.map(\.free) else { return false }
    return OfferShape(exactly: Self.steps(stretch), limits: genesis.limits) != nil
  }

  /// The shape of an offer for the first free hours of a span.
  private func fresh(_ share: Share, _ span: Span) -> OfferShape? {
    let stretch = stretches(of: pieces(of: span, share, for: nil), share).first
    return stretch.map { OfferShape(under: Self.steps($0), limits: genesis.limits) }
  }

  /// The unbroken stretches of free hours that are long and wide enough for a lease.
  private func stretches(of pieces: [Piece], _ share: Share) -> [ArraySlice<Piece>] {
    pieces.split { $0.free < share.offer.smallestGPUs }.filter { Self.slots($0).count >= share.offer.shortestSlots }
  }

  private static func steps(_ pieces: ArraySlice<Piece>) -> [OfferBlock] {
    pieces.map { OfferBlock(gpus: $0.free, slots: $0.slots) }
  }

  private func pieces(of span: Span, _ share: Share, for id: OrderID?) -> [Piece] {
    let allotted = allotted[share.id, default: StepCalendar()]
    let ofMachine = promised[.machine(share.id.gpuClass), default: StepCalendar()]
    let ofShare = promised[.share(share.id), default: StepCalendar()]
    let ofShares = promised[.shares(share.id.gpuClass), default: StepCalendar()]
    let together = together[share.id.gpuClass, default: StepCalendar()]
    var own = StepCalendar()
    for sale in taken[id] ?? [] { own.add(sale.gpus, sale.slots) }
    var edges = supply.maintenance
    for calendar in [ofMachine, ofShare, ofShares, together, allotted, own] { calendar.forEachRun { edges.append($1) } }
    let (limits, there) = (genesis.limits, situation.machine?[share.id.gpuClass] ?? .max)
    let lot = Int64(limits.lotGPUs)
    let mostAllotted = allotted.mostUsed(in: span.slots)
    return span.slots.cut(by: edges).map { slots in
      let sold = own.mostUsed(in: slots)
      if supply.maintenance.contains(where: { $0.contains(slots) }) { return (slots, 0, 0, sold) }
      let free = min(
        allotted.mostUsed(in: slots) - ofShare.mostUsed(in: slots),
        together.mostUsed(in: slots) - ofShares.mostUsed(in: slots),
        there - ofMachine.mostUsed(in: slots))
      let room = min(free + sold, mostAllotted, there, Int64(limits.gpusPerOrder))
      return (slots, free - free % lot, room - room % lot, sold)
    }
  }

  private static func slots(_ pieces: ArraySlice<Piece>) -> SlotRange {
    SlotRange(start: pieces[pieces.startIndex].slots.start, end: pieces[pieces.endIndex - 1].slots.end)
  }

  private func offer(_ gpus: Int64, _ window: SlotRange, _ share: Share, _ span: Span) -> Offer {
    var attributes = situation.attributes
    attributes.region = share.offer.region ?? attributes.region
    if tier == .interruptible { attributes.notice = share.offer.interruptible?.notice }
    return Offer(
      gpuClass: share.id.gpuClass, gpus: Int32(gpus), window: window, price: span.price,
      minimumGPUs: Int32(share.offer.smallestGPUs),
      minimumSlots: share.offer.shortestSlots, attributes: attributes, expiry: genesis.start(of: window.end))
  }

  /// Counts what an offer has not sold; its sales are counted already.
  private mutating func promise(_ offer: Offer, _ id: OrderID?, _ share: Share.ID?) {
    promise(Int64(offer.gpus), offer.window, offer.gpuClass, share)
    for sale in taken[id] ?? [] where sale.gpuClass == offer.gpuClass {
      if let inside = sale.slots.common(with: offer.window) { promise(-sale.gpus, inside, offer.gpuClass, share) }
    }
  }

  private mutating func promise(_ gpus: Int64, _ slots: SlotRange, _ gpuClass: GPUClassIndex, _ share: Share.ID?) {
    for pool in [Pool.machine(gpuClass)] + (share.map { [.shares(gpuClass), .share($0)] } ?? []) {
      promised[pool, default: StepCalendar()].add(gpus, slots)
    }
  }
}
