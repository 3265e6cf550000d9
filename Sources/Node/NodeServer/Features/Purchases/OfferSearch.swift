import Coordination
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Purchasing

/// Goes through the offers for a request, the best first, until it has enough plans or there are no more.
struct OfferSearch {
  /// Gets the number of providers that have been checked.
  typealias Progress = @Sendable (Int) -> Void

  /// The node dials each provider that it quotes, so it settles for a few plans.
  static let finalists: Int = 3
  /// After so many quotes one plan is enough. No more than that are under way at once.
  private static let usualQuotes: Int = 15
  private static let mostFetchedProfiles: Int = 8
  private static let firstOffersPerClass: Int = 1000

  private let asked: PurchaseRequest
  /// The same, as offers are chosen and ranked.
  private let request: PurchaseRequest
  private let planner: PurchasePlanner
  private let progress: Progress
  private var ownLeases: [LeaseDocument] = []
  /// How soon a machine has to be free.
  private var withinMs: Int64 = .max
  private var quoted: [Candidate] = []
  private var quotedOffers: Set<String> = []
  /// The providers that this search has found to be unusable.
  private var passedOver: Set<NodeID> = []
  private var plans: [PurchasePlan] = []
  private var isOverSpendingLimit: Bool = false

  init(for request: PurchaseRequest, planner: PurchasePlanner, progress: @escaping Progress) {
    asked = request
    self.request = request.forRanking
    self.planner = planner
    self.progress = progress
  }

  private var node: NodeRuntime { planner.leases.node }
  private var slotMs: Int64 { node.genesis.slotMilliseconds }
  private var nowMs: Int64 { node.clock.now.milliseconds }
  private var classNames: Set<String> { Set((request.machines ?? []).flatMap(\.gpuClasses)) }
  private var usablePlanCount: Int { plans.count { $0.obstacle == nil } }

  private var isOver: Bool {
    isOverSpendingLimit || usablePlanCount >= (quotedOffers.count < Self.usualQuotes ? Self.finalists : 1)
  }

  /// - Returns: all plans that were made, also those with an obstacle.
  mutating func run() async -> PurchasePlans {
    let needsHistory = request.machines?.contains { $0.image != nil || $0.interruptible == true } == true
    if needsHistory { ownLeases = await planner.leases.leases(matching: "") }
    if request.startsNow == true { withinMs = await planner.nextStartWithinMs }
    var limit = Self.firstOffersPerClass
    var offers: [OrderDocument]
    while true {
      offers = await self.offers(limit: limit, without: unusableProviders())
      let ranked = candidates(among: offers)
      let share = await ranked.share(behind: rivalCount())
      await search(share)
      if usablePlanCount == 0 { await search(ranked.filter { !quotedOffers.contains($0.offer.id) }) }
      guard usablePlanCount == 0, !isOver, offers.count >= limit else { break }
      limit *= 4
    }
    if usablePlanCount == 0, await !unusableProviders().isEmpty {
      // One of them may be back. If not, their plans say what is wrong.
      offers = await self.offers(limit: limit, without: [])
      await quote(Array(candidates(among: offers).prefix(Self.finalists)))
    }
    return await answer(among: offers)
  }

  private func answer(among offers: [OrderDocument]) async -> PurchasePlans {
    var answer = PurchasePlans()
    answer.plans = plans
    answer.unusableProviders = passedOver.isEmpty ? nil : passedOver.count
    guard usablePlanCount == 0 else { return answer }
    // By a wrong clock, every offer is in the future or its owner is silent.
    if let obstacle = await node.read({ core, now in core.obstacle(now: now) }), case .clock = obstacle {
      answer.reason = obstacle.description
      return answer
    }
    if quotedOffers.isEmpty {
      answer.hourlyMicrosAboveLimit = request.lowestHourlyMicros(
        among: offers, withinMs: withinMs, slotMs: slotMs, now: nowMs)
    }
    answer.reason = request.shortage(among: offers, slotMs: slotMs, currency: node.genesis.currency, now: nowMs)
    return answer
  }

  // MARK: Asking

  private mutating func search(_ candidates: [Candidate]) async {
    var remaining = candidates.compactMap { candidate in
      NodeID(hex: candidate.offer.owner).map { (provider: $0, candidate: candidate) }
    }
    while !remaining.isEmpty, !isOver {
      let callCount = passedOver.count < Self.finalists ? RollCall.firstWidth : RollCall.fullWidth
      let quoteCount = min(max(Self.finalists, quotedOffers.count), Self.usualQuotes)
      await node.callRoll(remaining.prefix(max(callCount, quoteCount)).map(\.provider), awaiting: quoteCount)
      let unusable = await unusableProviders().intersection(remaining.map(\.provider))
      if unusable.isEmpty {
        await quote(remaining.prefix(quoteCount).map(\.candidate))
        remaining = Array(remaining.dropFirst(quoteCount))
      } else {
        passedOver.formUnion(unusable)
        remaining.removeAll { unusable.contains($0.provider) }
      }
      progress(passedOver.count + quotedOffers.count)
    }
  }

  private mutating func quote(_ candidates: [Candidate]) async {
    quotedOffers.formUnion(candidates.map(\.offer.id))
    quoted += await planner.quote(candidates, for: asked)
    // A quote can start a slot later than its offer.
    plans = request.plans(of: quoted).filter { $0.terms.startMs - nowMs - slotMs <= withinMs }
    guard quotedOffers.count >= Self.usualQuotes, let cheapest = plans.map(\.terms.totalMicros).min() else { return }
    isOverSpendingLimit = await planner.spending.obstacle(toSpending: cheapest) != nil
  }

  private func rivalCount() async -> Int {
    guard request.provider == nil else { return 0 }
    return await node.read { [classNames] core, now in
      RaceQueue(for: classNames, in: core, now: now).rivals(aheadOf: core.own)
    }
  }

  private func unusableProviders() async -> Set<NodeID> {
    let acceptsManual = request.byHand == true
    return await node.read { core, _ in
      core.nodes(.absent).union(core.nodes(.unreachable)).union(acceptsManual ? [] : core.nodes(.manual))
    }
  }

  // MARK: Offers

  private func candidates(among offers: [OrderDocument]) -> [Candidate] {
    let all = request.candidates(among: offers, leases: ownLeases, withinMs: withinMs, slotMs: slotMs, now: nowMs)
    return all.filter { !quotedOffers.contains($0.offer.id) }
  }

  private func offers(limit: Int, without skipped: Set<NodeID>) async -> [OrderDocument] {
    let classes = classNames.sorted().compactMap(node.genesis.gpuClass(named:))
    let ids = await node.read { core, now in
      let owners = core.ownersRuledOut(now: now).union(skipped)
      return classes.flatMap {
        core.book.restingOrders(gpuClass: $0, side: .offer, expiringAfter: now, limit: limit, without: owners)
      }
    }
    let book = BookRoutes(node: node)
    var offers = await book.openOrders(ids)
    if await fetchProfiles(of: offers) { offers = await book.openOrders(ids) }
    let chained = await node.document { [request] in $0.chainOffers(for: request) }
    offers += chained.filter { NodeID(hex: $0.owner).map(skipped.contains) == false }
    // Those of absent providers, if they were asked for.
    for index in offers.indices { offers[index].stale = false }
    return offers
  }

  /// Fetches the missing profiles of the cheapest offers, if the request depends on them.
  ///
  /// - Returns: whether any were missing.
  private func fetchProfiles(of offers: [OrderDocument]) async -> Bool {
    let demanding = (request.machines ?? []).filter { !$0.demand.isEmpty }
    let unknown = offers.filter { offer in offer.machine == nil && demanding.contains { $0.hasGPUs(offer) } }
    let cheapest = unknown.sorted { $0.priceMicros < $1.priceMicros }.prefix(Self.mostFetchedProfiles)
    let providers = cheapest.compactMap { NodeID(hex: $0.owner) }
    await node.fetchProfiles(of: providers)
    await node.waitForProfiles(of: providers)
    return !providers.isEmpty
  }
}
