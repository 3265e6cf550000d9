import Coordination
import Market
import NodeAPI
import NodeCore
import OrderBook

/// Works out what an order would mean from the node's own book. It is asked while somebody types, so unlike a quote it
/// calls no provider and fetches no profile.
struct OrderPreview: Sendable {
  let leases: LeaseRuntime
  let confirmAboveMicros: Int64

  private var node: NodeRuntime { leases.node }
  private var genesis: Genesis { node.genesis }

  func document(for request: OrderRequest) async throws -> PreviewDocument {
    let demands = DemandResolver(node: node)
    let resolver = await demands.resolver(for: request.requirements)
    let body = try resolver.resolve(request)
    try OrderRules.check(body, placedAt: resolver.now, genesis: genesis)
    var document = PreviewDocument(
      startMs: genesis.start(of: body.window.start), endMs: genesis.start(of: body.window.end),
      durationMs: body.slotCount * genesis.slotMilliseconds, totalMicros: body.totalMicros(in: genesis))
    document.needsTicket = document.totalMicros > confirmAboveMicros
    switch body {
    case .offer(let offer):
      let sales = await node.read { core, now in core.sales(ifPlacing: offer, now: now) }
      document.tradedGpus = min(request.gpus, sales.sum { Int64($0.gpus) })
      document.tradedMicros = sales.sum { genesis.total($0.price, gpus: $0.gpus, slots: $0.slots.count)?.micros ?? 0 }
    case .bid(let bid):
      let suitable = try await demands.applyingKnownProfiles(MachineDemand(request.requirements), to: bid)
      let plan = await plan(for: suitable, as: request)
      let latestStartMs = request.namesTime ? document.endMs - document.durationMs : document.startMs
      let startMs = plan.gpus == request.gpus ? plan.startMs ?? latestStartMs : latestStartMs
      let freeMs = await leases.ledger.read { $0.policy.rules.freeHoldMilliseconds }
      if startMs > resolver.now + freeMs { document.needsTicket = true }
      document.startMs = plan.startMs ?? document.startMs
      document.endMs = plan.endMs ?? document.endMs
      document.tradedGpus = plan.gpus
      document.tradedMicros = plan.totalMicros
      guard plan.gpus < request.gpus, bid.minimumGPUs > 1 else { break }
      var split = suitable
      split.minimumGPUs = 1
      let splitGpus = await self.plan(for: split, as: request).gpus
      document.splitGpus = splitGpus > plan.gpus ? splitGpus : nil
    }
    return document
  }

  private func plan(for bid: Bid, as request: OrderRequest) async -> QuoteDocument.Plan {
    let options = QuoteOptions(QuoteRequest(withChainsFor: request))
    return await node.document { $0.quote(bid, options).document.plan(for: request) }
  }
}

extension OrderBody {
  /// For how long it offers or wants its GPUs.
  var slotCount: Int64 {
    if case .bid(let bid) = self { bid.durationSlots } else { window.count }
  }

  /// All of its hours at its own price.
  func totalMicros(in genesis: Genesis) -> Int64 { genesis.total(price, gpus: gpus, slots: slotCount)?.micros ?? .max }
}
