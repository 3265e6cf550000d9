import Coordination
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook

/// Applies what a request requires of a machine, with the offers and profiles that are known now.
struct DemandResolver: Sendable {
  let node: NodeRuntime

  /// The most missing profiles that one request fetches. Each may make the node dial a provider.
  private static let maximumFetchedProfiles = 8

  /// A resolver for an order. It gets the ids of all known nodes if the requirements name any.
  func resolver(for requirements: RequirementsDocument?) async -> OrderResolver {
    let namesNodes = requirements?.providers != nil || requirements?.excludedProviders != nil
    let nodes = namesNodes ? await node.read { core, _ in core.feeds.sorted.map(\.author) } : []
    return OrderResolver(genesis: node.genesis, now: node.clock.now, nodes: nodes)
  }

  /// The order, limited to suitable providers if it is a bid.
  func applying(_ demand: MachineDemand, to body: OrderBody) async throws(OrderError) -> OrderBody {
    guard case .bid(let bid) = body else { return body }
    return .bid(try await applying(demand, to: bid))
  }

  /// The bid, limited to suitable providers.
  func applying(_ demand: MachineDemand, to bid: Bid) async throws(OrderError) -> Bid {
    // Most bids require nothing, and must not cost a pass over the book.
    if demand.isEmpty, await !wouldExceedMachine(bid) { return bid }
    let listings = await listings(for: bid)
    let unknown = MachineDemand.providersWithoutFigures(among: listings, for: bid).prefix(Self.maximumFetchedProfiles)
    await node.fetchProfiles(of: Array(unknown))
    do throws(OrderError) {
      return try demand.applied(to: bid, among: listings)
    } catch {
      guard !unknown.isEmpty else { throw error }
      await node.waitForProfiles(of: Array(unknown))
      return try demand.applied(to: bid, among: await self.listings(for: bid))
    }
  }

  /// The same without asking any node for its profile.
  func applyingKnownProfiles(_ demand: MachineDemand, to bid: Bid) async throws(OrderError) -> Bid {
    demand.isEmpty ? bid : try demand.applied(to: bid, among: await listings(for: bid))
  }

  private func listings(for bid: Bid) async -> [OfferListing] {
    await node.document { $0.listings(for: bid) }
  }

  /// Whether the bid would now buy more GPUs in one lease than the provider's largest machine has.
  private func wouldExceedMachine(_ bid: Bid) async -> Bool {
    guard bid.gpus > 1 else { return false }
    return await node.read { core, now in
      // A list of providers that is drawn from part of the market could leave out the best one.
      guard core.hasWholeBook else { return false }
      // An invalid bid is refused later, with its reason.
      guard (try? OrderRules.check(.bid(bid), placedAt: now, genesis: core.genesis)) != nil else { return false }
      let builder = DocumentBuilder(core: core, now: now)
      var quotes = [core.quote(bid, now: now)]
      if bid.minimumGPUs < bid.gpus { quotes.append(core.quote(bid, isApart: true, now: now)) }
      return quotes.flatMap { $0.cheapest + $0.soonest }.contains { match in
        guard let provider = core.book.order(match.offer)?.owner else { return false }
        return builder.machine(of: provider, gpuClass: match.gpuClass, gpus: match.gpus)?.fitsOneMachine == false
      }
    }
  }
}

extension DocumentBuilder {
  /// The open offers of other nodes in the classes of a bid.
  fileprivate func listings(for bid: Bid) -> [OfferListing] {
    let skipped = core.ownersNotTaken(now: now).union([core.own])
    let ids = bid.gpuClasses.flatMap { core.book.restingOrders(gpuClass: $0, side: .offer, expiringAfter: now) }
    return ids.compactMap { id in
      guard let order = core.book.order(id), case .offer(let offer) = order.body, !skipped.contains(order.owner) else {
        return nil
      }
      let unmet = bid.requirements.firstUnmet(
        by: offer.attributes, classVRAMMiB: UInt32(clamping: genesis.gpuClass(at: offer.gpuClass).vramMiB),
        provider: order.owner, predecessors: keyChain(of: order.owner), record: { core.record(of: order.owner) })
      return OfferListing(
        provider: order.owner, offer: offer, perGPU: machine(of: order.owner, gpuClass: offer.gpuClass, gpus: 1),
        meetsOtherDemands: unmet == nil)
    }
  }

  private func keyChain(of node: NodeID) -> Predecessors {
    let former = core.predecessors(of: node)
    var chain = Predecessors()
    for (key, before) in zip([node] + former, former) { chain[key] = before }
    return chain
  }
}
