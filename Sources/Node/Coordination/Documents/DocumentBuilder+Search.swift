import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Purchasing

/// What a ``SearchCore`` reads of the market.
extension DocumentBuilder {
  package func searchFacts(for request: PurchaseRequest) -> SearchFacts {
    var facts = SearchFacts(nowMs: now)
    let manual = request.byHand ? [] : core.nodes(.manual)
    facts.unusableProviders = core.nodes(.absent).union(core.nodes(.unreachable)).union(manual)
    facts.rivalCount = RaceQueue(for: request.classNames, in: core, now: now).rivals(aheadOf: core.own)
    if let obstacle = core.obstacle(now: now), case .clock = obstacle { facts.clockProblem = obstacle.description }
    return facts
  }

  package func bestOffers(for request: PurchaseRequest, limitPerClass: Int, without skipped: Set<NodeID>) -> [OrderID] {
    let owners = core.ownersRuledOut(now: now).union(skipped)
    let classes = request.classNames.sorted().compactMap(core.genesis.gpuClass(named:))
    return classes.flatMap { openOrders($0, .offer, limit: limitPerClass, stale: owners) }
  }

  /// Adds the request's chains to its offers. None of them is stale: those of absent providers are there on purpose.
  package func searchedOffers(_ offers: [OrderDocument], for request: PurchaseRequest, without skipped: Set<NodeID>)
    -> [OrderDocument]
  {
    let chains = chainOffers(for: request.forRanking).filter { !skipped.contains($0.owner) }
    var all = offers + chains
    for index in all.indices { all[index].stale = false }
    return all
  }
}

extension SearchBounds {
  /// - Parameter saleLeadMs: how long before its start a lease has to be sold.
  package init(for request: PurchaseRequest, in genesis: Genesis, saleLeadMs: TimeSpan) {
    self.init(
      currency: genesis.currency, slotMs: genesis.slotMilliseconds, firstCallWidth: RollCall.firstWidth,
      fullCallWidth: RollCall.fullWidth)
    // A machine that is free now starts in the first slot that leaves both nodes time for the sale.
    if request.forRanking.startsNow { withinMs = genesis.slotMilliseconds + 2 * saleLeadMs }
  }
}

extension PurchaseRequest {
  fileprivate var classNames: Set<String> { Set((machines ?? []).flatMap(\.gpuClasses)) }
}
