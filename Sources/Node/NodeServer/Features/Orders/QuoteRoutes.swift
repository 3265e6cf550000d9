import Accounts
import Coordination
import Hummingbird
import Market
import NodeAPI
import NodeCrypto

/// What could be bought now, and how much is offered at which price.
struct QuoteRoutes: Sendable {
  let payments: AutomaticPayments
  let gate: CatchUpGate
  let paths: PathFinder

  private var ledger: LedgerRuntime { payments.ledger }
  private var node: NodeRuntime { payments.node }
  private var demands: DemandResolver { DemandResolver(node: node) }

  func addRoutes(to routes: inout Routes) {
    routes.add(API.quote) { call in
      let request = try await call.body()
      try await gate.waitForWholeBook(unless: request.partialMarket)
      return try await quote(request)
    }
    routes.add(API.depth) { request in
      let rows = try depthRows(request)
      return await node.document { $0.depth(rows) }
    }
  }

  func quote(_ request: QuoteRequest) async throws -> QuoteDocument {
    let resolver = await demands.resolver(for: request.requirements)
    let demand = try MachineDemand(request.requirements)
    let bid = try await demands.applying(demand, to: resolver.resolve(request))
    try OrderRules.check(.bid(bid), placedAt: resolver.now, genesis: node.genesis)
    var answer = await quote(bid, QuoteOptions(request))
    answer.requirements = demand.added(to: answer.requirements)
    return answer
  }

  /// What a bid would buy now, and how its providers deliver.
  func quote(_ bid: Bid, _ options: QuoteOptions) async -> QuoteDocument {
    var quote = await quoteAmongPresent(bid, options)
    let providers = (quote.cheapest.pieces + quote.soonest.pieces).map(\.provider)
    await node.fetchProfiles(of: providers)
    await paths.prepare(for: Set(providers))
    let outlooks = await ledger.outlooks(of: Set(providers))
    let pathOutlooks = await pathOutlooks(of: outlooks.filter { $1 != .byHand }.map(\.key))
    await ledger.ask(Set(outlooks.filter { $1 == .worker }.keys), opens: false)
    let accounts = await ledger.read { core in Dictionary(providers.map { ($0, core.document(of: $0)) }) { $1 } }
    let rules = await ledger.read { $0.policy.rules }
    let soonest = node.clock.now + rules.immediateMilliseconds
    func complete(_ pieces: inout [QuoteDocument.Piece]) async {
      let deposits = await payments.deposits(for: pieces)
      for index in pieces.indices {
        let provider = pieces[index].provider
        pieces[index].delivery = outlooks[provider]
        pieces[index].path = pathOutlooks[provider]
        pieces[index].deposit = deposits[provider]
        defer { pieces[index].noteCommitment(freeMs: rules.freeHoldMilliseconds, nowMs: node.clock.now) }
        let isMetered = outlooks[provider] != .byHand
        guard isMetered || deposits[provider] != nil, let account = accounts[provider] else { continue }
        pieces[index].account = account
        guard let hold = account.credit?.coverWithinMs else { continue }
        let isBooking = pieces[index].startMs > max(soonest, node.clock.now + hold)
        pieces[index].coverWithinMs = isBooking ? hold : nil
      }
    }
    await complete(&quote.cheapest.pieces)
    await complete(&quote.soonest.pieces)
    return quote
  }

  /// Calls the providers first, as the bid itself would.
  private func quoteAmongPresent(_ bid: Bid, _ options: QuoteOptions) async -> QuoteDocument {
    let deadline = ContinuousClock.now + NodeRuntime.rollCallTimeout
    while true {
      let (document, unheard) = await node.document { $0.quote(bid, options) }
      guard !unheard.isEmpty, ContinuousClock.now < deadline else { return document }
      await node.callRoll(unheard, awaiting: 1)
    }
  }

  private func pathOutlooks(of providers: [NodeID]) async -> [NodeID: PathDocument] {
    let answers = providers.map { provider in Task { await paths.outlook(for: provider) } }
    var found: [NodeID: PathDocument] = [:]
    for (provider, answer) in zip(providers, answers) { found[provider] = await answer.value }
    return found
  }

  private func depthRows(_ request: RouteRequest<some Any>) throws -> DepthRows {
    let name = try request.requiredQuery("gpu_class")
    let genesis = node.genesis
    let horizon = Int(genesis.limits.horizonMilliseconds)
    let hour = Int(TimeSpan.hour)
    let hours = try request.number("hours", allowed: 1...max(1, horizon / hour))
    let span = try request.number("span_ms", allowed: 1...horizon)
    guard hours == nil || span == nil else {
      throw Problem.badRequest("set either hours or span_ms, not both")
    }
    let gpus = try request.number("gpus", allowed: 1...Int(Int32.max))
    return DepthRows(
      gpuClass: try node.genesis.requireClass(named: name),
      spanMs: TimeSpan(hours.map { $0 * hour } ?? span ?? DepthRows.defaultHours * hour),
      gpus: gpus.map(Int64.init) ?? DepthDocument.defaultGpus, genesis: genesis, now: node.clock.now)
  }
}
