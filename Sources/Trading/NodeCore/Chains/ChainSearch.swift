import Market
import NodeCrypto
import OrderBook

/// Finds the chains of firm offers that could fill a bid. The bid's limit and conditions apply to each part.
struct ChainSearch {
  private struct Source: Hashable {
    let provider: NodeID
    let gpuClass: GPUClassIndex
  }

  /// How many of each class's cheapest offers are looked at.
  private static let maximumOffers: Int = 10_000
  /// How many providers are searched, beginning with that of the cheapest offer.
  private static let maximumProviders: Int = 64

  /// The bid as this node would place it now.
  let order: Order
  let context: MatchContext
  let exchange: Exchange

  /// Replaces a plan of single offers by a better chain, or adds chains for the GPUs that it lacks.
  func improve(_ plan: [Chain], by preference: ChainPreference) -> [Chain] {
    guard case .bid(var bid) = order.body else { return plan }
    var missing = bid.gpus - plan.reduce(0) { $0 + $1.gpus }
    var whole = bid
    whole.minimumGPUs = bid.gpus
    if let best = chains(for: whole, by: preference).first {
      let weight = plan.reduce(0) { $0 + $1.weight * Int128($1.gpus) } / Int128(bid.gpus)
      let start = plan.map(\.slots.start).min() ?? best.slots.start
      if missing > 0 || preference.key(of: best) < preference.key(weight: weight, start: start) { return [best] }
    }
    // Separate purchases could leave an all-or-none bid half filled.
    guard !bid.isWhole else { return plan }
    var pieces = plan
    while missing >= bid.minimumGPUs {
      bid.gpus = missing
      bid.window = pieces.first?.slots ?? bid.window
      let used = Set(pieces.flatMap(\.parts).map(\.offer))
      guard let next = chains(for: bid, without: used, by: preference).first else { break }
      pieces.append(next)
      missing -= next.gpus
    }
    return pieces
  }

  /// The best chain of each provider and class, the best first. Each has as many of the bid's GPUs as it can.
  func chains(for bid: Bid, without used: Set<OrderID> = [], by preference: ChainPreference) -> [Chain] {
    let window = SlotRange(start: max(bid.window.start, context.earliestStart), end: bid.window.end)
    guard bid.durationSlots <= window.count else { return [] }
    let found = offers(for: bid, within: window, without: used).compactMap { offers -> Chain? in
      let sizes = Set(offers.flatMap { $0.calendar?.runs ?? [] }.map { min($0.free, bid.gpus) })
      for gpus in sizes.sorted(by: >) where gpus >= bid.minimumGPUs {
        let stretches = Stretches(of: offers, gpus: gpus, within: window)
        guard let route = stretches.bestRoute(lasting: bid.durationSlots, by: preference) else { continue }
        let parts = route.parts.compactMap { match($0, gpus: gpus, like: offers[0], for: bid, without: used) }
        if parts.count == route.parts.count { return Chain(parts: parts) }
      }
      return nil
    }
    return found.sorted { preference.key(of: $0) < preference.key(of: $1) }
  }

  /// The offers that suit the bid, for each provider and class that has several.
  private func offers(for bid: Bid, within window: SlotRange, without used: Set<OrderID>) -> [[OrderState]] {
    var sources: [Source] = []
    var offers: [Source: [OrderState]] = [:]
    for gpuClass in bid.gpuClasses {
      let resting = exchange.book.restingOrders(
        gpuClass: gpuClass, side: .offer, expiringAfter: order.priority.time, limit: Self.maximumOffers,
        without: context.staleOwners.union([exchange.own]))
      for id in resting where !used.contains(id) {
        guard let state = exchange.book.state(of: id), state.price <= bid.price else { break }
        guard case .offer(let offer) = state.order.body, offer.window.common(with: window) != nil,
          offer.attributes.notice == nil, meetsRequirements(of: bid, offer, by: state.owner)
        else { continue }
        let source = Source(provider: state.owner, gpuClass: gpuClass)
        offers[source, default: []].append(state)
        if offers[source]?.count == 2 { sources.append(source) }
      }
    }
    return sources.prefix(Self.maximumProviders).compactMap { offers[$0] }
  }

  private func meetsRequirements(of bid: Bid, _ offer: Offer, by provider: NodeID) -> Bool {
    let unmet = bid.requirements.firstUnmet(
      by: offer.attributes, classVRAMMiB: UInt32(clamping: exchange.genesis.gpuClass(at: offer.gpuClass).vramMiB),
      provider: provider,
      predecessors: context.predecessors
    ) { context.records[provider] ?? PublicRecord() }
    return unmet == nil
  }

  /// What the book makes of the bid for one part, so that a quote promises no more than matching gives.
  private func match(
    _ part: Stretches.Stretch, gpus: Int32, like sample: OrderState, for bid: Bid, without used: Set<OrderID>
  ) -> Match? {
    guard case .offer(let offer) = sample.order.body else { return nil }
    var requirements = bid.requirements
    requirements.providers = [sample.owner]
    requirements.minimumNotice = nil
    let partBid = Bid(
      gpuClasses: [offer.gpuClass], gpus: gpus, durationSlots: part.slots.count, window: part.slots, price: part.price,
      minimumGPUs: gpus, requirements: requirements, expiry: bid.expiry)
    var narrowed = context
    narrowed.triedOrders.formUnion(used)
    return exchange.book.match(Order(id: order.id, priority: order.priority, body: .bid(partBid)), context: narrowed)
  }
}
