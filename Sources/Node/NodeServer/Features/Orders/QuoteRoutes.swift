import Accounts
import Hummingbird
import Market
import NodeAPI
import NodeCore
import NodeCrypto

/// What could be bought now, and how much is offered at which price.
extension APIServer {
  func addQuoteRoutes(_ api: RouterGroup<BasicRequestContext>) {
    api.post("quote") { request, _ in
      let bid: QuoteRequest = try await document(of: request)
      return try await json(quote(bid))
    }
    api.get("depth") { request, _ in
      let rows = try depthRows(request)
      return try await json(runtime.read { core, now in DocumentBuilder(core: core, now: now).depth(rows) })
    }
  }

  private func quote(_ request: QuoteRequest) async throws -> QuoteDocument {
    let resolver = await resolver(for: request.requirements)
    let demand: MachineDemand
    let bid: Bid
    do {
      demand = try MachineDemand(request.requirements)
      bid = try await applying(demand, to: resolver.resolve(request))
      try OrderRules.check(.bid(bid), placedAt: resolver.now, genesis: runtime.genesis)
    } catch {
      throw Problem.badOrder(error.description)
    }
    var answer = await quote(bid, isApart: request.apart ?? false, hasLimit: request.priceMicros != nil)
    answer.requirements = demand.added(to: answer.requirements)
    return answer
  }

  /// What a bid would buy now, and how its providers deliver.
  func quote(_ bid: Bid, isApart: Bool, hasLimit: Bool) async -> QuoteDocument {
    var quote = await runtime.read { core, now in
      let quote = core.quote(bid, isApart: isApart, now: now)
      return DocumentBuilder(core: core, now: now).quote(bid, quote, hasLimit: hasLimit)
    }
    let providers = (quote.cheapest.pieces + quote.soonest.pieces).compactMap { NodeID(hex: $0.provider) }
    await runtime.fetchProfiles(of: providers)
    let outlooks = await leases?.outlooks(of: Set(providers)) ?? [:]
    await ledger?.ask(Set(outlooks.filter { $1 == .worker }.keys), opens: false)
    let accounts = await ledger?.read { core in Dictionary(providers.map { ($0, core.document(of: $0)) }) { $1 } }
    let soonest = await ledger?.read { NodeRuntime.now + $0.policy.rules.immediateMilliseconds }
    func complete(_ pieces: inout [QuoteDocument.Piece]) async {
      let deposits = await wallet?.deposits(for: pieces) ?? [:]
      for index in pieces.indices {
        guard let provider = NodeID(hex: pieces[index].provider) else { continue }
        pieces[index].delivery = outlooks[provider]
        pieces[index].deposit = deposits[provider]
        let isMetered = outlooks[provider] != .byHand
        guard isMetered || deposits[provider] != nil, let account = accounts?[provider] else { continue }
        pieces[index].account = account
        guard let soonest, let hold = account.credit?.coverWithinMs else { continue }
        let isBooking = pieces[index].startMs > max(soonest.milliseconds, NodeRuntime.now.milliseconds + hold)
        pieces[index].coverWithinMs = isBooking ? hold : nil
      }
    }
    await complete(&quote.cheapest.pieces)
    await complete(&quote.soonest.pieces)
    return quote
  }

  private func depthRows(_ request: Request) throws -> DepthRows {
    guard let name = request.uri.queryParameters["gpu_class"].map(String.init) else {
      throw Problem.badRequest("gpu_class is required")
    }
    let genesis = runtime.genesis
    let horizon = Int(genesis.limits.horizonMilliseconds)
    let hour = Int(DepthRows.hourMilliseconds)
    let hours = try number(request, "hours", allowed: 1...max(1, horizon / hour))
    let span = try number(request, "span_ms", allowed: 1...horizon)
    guard hours == nil || span == nil else {
      throw Problem.badRequest("set either hours or span_ms, not both")
    }
    let gpus = try number(request, "gpus", allowed: 1...Int(Int32.max))
    return DepthRows(
      gpuClass: try gpuClass(named: name),
      spanMs: Int64(hours.map { $0 * hour } ?? span ?? DepthRows.defaultHours * hour),
      gpus: gpus.map(Int64.init) ?? DepthDocument.defaultGpus, genesis: genesis, now: NodeRuntime.now)
  }
}
