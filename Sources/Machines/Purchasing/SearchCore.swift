import Market
import NodeAPI
import NodeCrypto

/// Goes through the offers for a request, the best first, until it has enough plans or there are no more.
///
/// It reads the best offers, and tries them in batches: a call to their providers, and then quotes from those that may be
/// there. Without a usable plan it reads more offers, and in the end also quotes providers that seemed to be away.
package struct SearchCore: Sendable {
  package enum Event: Sendable {
    case requested
    case offers([OrderDocument])
    /// The profiles have arrived, or the wait for them is over.
    case profilesFetched
    /// The same for the answers to a call.
    case rollCalled
    /// The candidates that got a plan, in their order.
    case quoted([Candidate])
  }

  package enum Effect: Sendable {
    /// Reads the best offers of the request's classes, and the chains that they allow.
    case readOffers(limitPerClass: Int, without: Set<NodeID>)
    case fetchProfiles([NodeID])
    /// Calls the providers, and waits for the first so many to answer.
    case callRoll([NodeID], awaiting: Int)
    /// Quotes the candidates side by side.
    case quote([Candidate])
    /// Has all plans that were made, also those with an obstacle.
    case done(PurchasePlans)
  }

  private enum Stage {
    /// This buyer's share of the best offers, so that rivals do not all race for the same one.
    case share
    /// The other offers that were read.
    case rest
    /// The best offers, including those of absent providers. If one has not returned, its plan says what is wrong.
    case absentProviders
  }

  /// After so many quotes one plan is enough. No more than that are under way at once.
  private static let usualQuotes: Int = 15
  private static let mostFetchedProfiles: Int = 8
  private static let firstOffersPerClass: Int = 1000
  private static let wideningFactor: Int = 4

  /// The request as offers are chosen and ranked.
  private let request: PurchaseRequest
  private let bounds: SearchBounds
  private var stage: Stage = .share
  private var offersPerClass: Int = firstOffersPerClass
  private var offers: [OrderDocument] = []
  /// Whose offers the last reading has left out.
  private var skipped: Set<NodeID> = []
  private var hasFetchedProfiles: Bool = false
  /// The candidates among the offers, and those of them that the stage has yet to try.
  private var ranked: [Candidate] = []
  private var untried: [Candidate] = []
  private var quoted: [Candidate] = []
  private var quotedOffers: Set<OrderID> = []
  /// The providers that this search has found to be unusable.
  private var passedOver: Set<NodeID> = []
  private var plans: [PurchasePlan] = []

  package init(for request: PurchaseRequest, within bounds: SearchBounds) {
    self.request = request.forRanking
    self.bounds = bounds
  }

  /// How many providers have been checked so far.
  package var checkedCount: Int { passedOver.count + quotedOffers.count }

  package mutating func handle(_ event: Event, _ facts: SearchFacts) -> Effect {
    switch event {
    case .requested:
      return readOffers(without: facts.unusableProviders)
    case .offers(let read):
      offers = read
      return rank(facts)
    case .profilesFetched:
      return .readOffers(limitPerClass: offersPerClass, without: skipped)
    case .rollCalled:
      let unusable = facts.unusableProviders.intersection(untried.map(\.offer.owner))
      guard !unusable.isEmpty else { return quote(batchSize) }
      passedOver.formUnion(unusable)
      untried.removeAll { unusable.contains($0.offer.owner) }
      return advance(facts)
    case .quoted(let candidates):
      quoted += candidates
      // A quote can start a slot later than its offer.
      plans = request.plans(of: quoted).filter { $0.terms.startMs - facts.nowMs - bounds.slotMs <= bounds.withinMs }
      return stage == .absentProviders ? finish(facts) : advance(facts)
    }
  }

  // MARK: Where the search stands

  private var usablePlanCount: Int { plans.count { $0.obstacle == nil } }
  private var batchSize: Int { min(max(PurchasePlans.finalists, quotedOffers.count), Self.usualQuotes) }

  private var isOver: Bool {
    guard quotedOffers.count >= Self.usualQuotes else { return usablePlanCount >= PurchasePlans.finalists }
    let cheapestMicros = plans.map(\.terms.totalMicros).min() ?? 0
    return usablePlanCount > 0 || cheapestMicros > bounds.spendableMicros
  }

  // MARK: Steps

  private mutating func readOffers(without providers: Set<NodeID>) -> Effect {
    skipped = providers
    hasFetchedProfiles = false
    return .readOffers(limitPerClass: offersPerClass, without: providers)
  }

  private mutating func rank(_ facts: SearchFacts) -> Effect {
    if !exchange(&hasFetchedProfiles, with: true), !providersWithoutProfile.isEmpty {
      return .fetchProfiles(providersWithoutProfile)
    }
    let candidates = request.candidates(
      among: offers, leases: bounds.ownLeases, withinMs: bounds.withinMs, slotMs: bounds.slotMs, now: facts.nowMs)
    ranked = candidates.filter { !quotedOffers.contains($0.offer.id) }
    guard stage != .absentProviders else {
      untried = ranked
      return quote(PurchasePlans.finalists)
    }
    stage = .share
    untried = ranked.share(behind: request.provider == nil ? facts.rivalCount : 0)
    return advance(facts)
  }

  /// The owners of the cheapest offers whose machines are unknown, if the request depends on that.
  private var providersWithoutProfile: [NodeID] {
    let demanding = (request.machines ?? []).filter { !$0.demand.isEmpty }
    let unknown = offers.filter { offer in offer.machine == nil && demanding.contains { $0.hasGPUs(offer) } }
    let cheapest = unknown.sorted { $0.priceMicros < $1.priceMicros }.prefix(Self.mostFetchedProfiles)
    return cheapest.map(\.owner)
  }

  /// Calls the providers of the next batch, or begins the next stage.
  private mutating func advance(_ facts: SearchFacts) -> Effect {
    if !untried.isEmpty, !isOver {
      let callCount = passedOver.count < PurchasePlans.finalists ? bounds.firstCallWidth : bounds.fullCallWidth
      return .callRoll(untried.prefix(max(callCount, batchSize)).map(\.offer.owner), awaiting: batchSize)
    }
    guard usablePlanCount == 0 else { return finish(facts) }
    if stage == .share {
      stage = .rest
      untried = ranked.filter { !quotedOffers.contains($0.offer.id) }
      return advance(facts)
    }
    if !isOver, offers.count >= offersPerClass {
      offersPerClass *= Self.wideningFactor
      return readOffers(without: facts.unusableProviders)
    }
    guard !facts.unusableProviders.isEmpty else { return finish(facts) }
    stage = .absentProviders
    return readOffers(without: [])
  }

  private mutating func quote(_ count: Int) -> Effect {
    let batch = Array(untried.prefix(count))
    untried.removeFirst(batch.count)
    quotedOffers.formUnion(batch.map(\.offer.id))
    return .quote(batch)
  }

  private func finish(_ facts: SearchFacts) -> Effect {
    var answer = PurchasePlans()
    answer.plans = plans
    answer.unusableProviders = passedOver.isEmpty ? nil : passedOver.count
    guard usablePlanCount == 0 else { return .done(answer) }
    // By a wrong clock, every offer is in the future or its owner is silent.
    answer.reason =
      facts.clockProblem
      ?? request.shortage(among: offers, slotMs: bounds.slotMs, currency: bounds.currency, now: facts.nowMs)
    if quotedOffers.isEmpty, facts.clockProblem == nil {
      answer.hourlyMicrosAboveLimit = request.lowestHourlyMicros(
        among: offers, withinMs: bounds.withinMs, slotMs: bounds.slotMs, now: facts.nowMs)
    }
    return .done(answer)
  }
}
