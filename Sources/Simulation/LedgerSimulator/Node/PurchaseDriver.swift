import Accounts
import Coordination
import Jobs
import Keeping
import Leases
import LightningPayments
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Purchasing
import WorkerProtocol

/// What a node does for a renter's programs: it shows leases, gathers plans, and carries out a ``PurchaseCore``'s effects.
final class PurchaseDriver {
  typealias Reply = (Result<PurchaseOutcome, CallFailure>) -> Void

  /// What the store keeps under an attempt's key.
  struct KeyedBid {
    let bid: OrderID
    let order: PurchaseOrder
  }

  private struct Request {
    let number: Int
    let order: PurchaseOrder
    let key: String
    let useLease: (Deal) -> Void
    var core: PurchaseCore
  }

  private unowned let node: RunningNode
  /// By the request's number; nil once it is answered.
  private var replies: [Reply?] = []
  /// The keys of the requests that pause or are placing a bid. A repeated request waits for those.
  private var busyKeys: Set<String> = []

  init(_ node: RunningNode) { self.node = node }

  private var owner: Owner { node.owner }
  private var world: World { node.world }

  private func document<Document>(_ build: (DocumentBuilder) -> Document) -> Document {
    node.market.ask { build(DocumentBuilder(core: $0, now: world.time)) }
  }

  /// A key is written in one transaction with its bid, so a crash loses both or neither.
  func start() {
    owner.disk.keyedBids = owner.disk.keyedBids.filter { _, keyed in document { $0.ownOrder(keyed.bid) } != nil }
  }

  func dropConnections() {
    for number in replies.indices { reply(to: number, .failure(CallFailure(.unavailable, "the connection is lost"))) }
  }

  // MARK: Leases

  func lease(_ id: TradeID) -> LeaseDocument? {
    guard let deal = world.deal(id), deal.terms.buyer == owner.key, node.ledger.sales[deal.trade] != nil else {
      return nil
    }
    let host = LeaseDocument.hostPrefix + deal.trade.short()
    return LeaseDocument(deal.sale, role: .renter, host: host, in: node.ledger, now: world.time)
  }

  func rental(of deal: Deal) -> RentalDocument {
    let role: LeaseDocument.Role = deal.renter === owner ? .renter : .provider
    let rental = node.ledger.rental(of: deal.sale, now: world.time)
    return RentalDocument(rental, host: "", in: node.ledger, now: world.time) {
      LeaseDocument($0, role: role, host: "", in: node.ledger, now: world.time)
    }
  }

  func leaseWithMachine(of id: TradeID) -> LeaseDocument? {
    guard let sale = world.deal(id)?.sale else { return nil }
    return lease(node.ledger.rental(of: sale, now: world.time).lease(reachedAs: sale.trade).trade)
  }

  /// The first setup of a new lease. It also attaches the lease's workspace.
  func setup(of trade: TradeID) -> Setup {
    let bid = world.deal(trade)?.terms.bid
    guard let order = owner.disk.keyedBids.values.first(where: { $0.bid == bid })?.order, order.request.extends == nil
    else { return Setup(trade: trade, revision: 1) }
    var setup = order.request.setup(ofChoice: order.terms.choice)
    if order.request.workspace != nil {
      setup.command = setup.command.map(RestoreMarker(rental: trade).gated)
      // All owners have the same key, as if they had guessed each other's.
      setup.diskKey = order.request.workspace
    }
    // An owner has one folder, so a plain rental gets it only while it is unused.
    let isAutomatic = order.request.savesFiles == true && owner.disk.runners.workspace.rental == nil
    if order.request.workspace != nil || isAutomatic {
      owner.disk.runners.workspace.rental = trade
      owner.disk.runners.workspace.isAdopted = false
      owner.disk.runners.workspace.isAutomatic = isAutomatic
      owner.disk.runners.workspace.requests = []
    }
    return Setup(trade, setup, problem: "")
  }

  // MARK: Plans

  /// Leaves out the hours after the end of the run.
  func plans(for request: PurchaseRequest) -> PurchasePlans {
    var answer = request.extends == nil ? search(for: request) : extensionPlans(for: request)
    answer.plans.removeAll { $0.quote.endMs + 2 * .slot > world.horizon }
    return answer.shortlisted
  }

  /// Executes the effects of a ``SearchCore``. No time passes, so an answer that is not there at once comes too late.
  private func search(for request: PurchaseRequest) -> PurchasePlans {
    if request.workspace != nil, let status = owner.disk.runners.workspace.latestStatus, status.state != .stopped,
      leaseWithMachine(of: status.lease)?.isOver == false
    {
      return PurchasePlans()
    }
    let saleLeadMs = node.ledger.leases.rules.saleLeadMilliseconds
    var core = SearchCore(for: request, within: SearchBounds(for: request, in: world.genesis, saleLeadMs: saleLeadMs))
    var event = SearchCore.Event.requested
    while true {
      switch core.handle(event, document { $0.searchFacts(for: request) }) {
      case .readOffers(let limit, let skipped):
        event = document { market in
          let ids = market.bestOffers(for: request, limitPerClass: limit, without: skipped)
          return .offers(market.searchedOffers(ids.compactMap(market.openOrder), for: request, without: skipped))
        }
      case .fetchProfiles(let providers):
        for provider in providers { node.market.post(.fetchProfile(provider)) }
        event = .profilesFetched
      case .callRoll(let providers, _):
        node.market.post(.callRoll(providers))
        event = .rollCalled
      case .quote(let candidates): event = .quoted(candidates.compactMap { quote($0, for: request) })
      case .done(let plans): return plans
      }
    }
  }

  private func quote(_ candidate: Candidate, for request: PurchaseRequest) -> Candidate? {
    guard var plan = plan(candidate.question, for: request) else { return nil }
    if let (question, span) = candidate.resizing(plan, for: request, slotMs: .slot) {
      plan = self.plan(question, for: request) ?? plan
      plan.explain(span)
    }
    return candidate.quoted(plan, now: world.time)
  }

  private func extensionPlans(for request: PurchaseRequest) -> PurchasePlans {
    var answer = PurchasePlans()
    guard let lease = request.extends.flatMap({ TradeID(hex: $0) }).flatMap(lease), lease.obstacleToExtending == nil
    else { return answer }
    let question = request.question(after: lease, slotMs: .slot)
    guard var plan = plan(question, for: request, isUnattended: lease.setup?.unattended == true) else { return answer }
    // The simulation's prices have nothing to do with those of real GPUs.
    plan.comparePrice(with: lease, for: request, defaultLimitMicros: .max)
    answer.plans = [plan]
    return answer
  }

  private func plan(_ question: QuoteRequest, for request: PurchaseRequest, isUnattended: Bool = false) -> PurchasePlan?
  {
    guard let bid = try? OrderResolver(genesis: world.genesis, now: world.time).resolve(question) else { return nil }
    guard var piece = document({ $0.quote(bid, QuoteOptions(question)) }).document.soonest.pieces.first
    else { return nil }
    let provider = piece.provider
    piece.account = node.accounts.document(of: provider)
    if piece.terms == nil { node.market.post(.fetchProfile(provider)) }
    if piece.account?.credit == nil { node.ask(provider) }
    piece.delivery = world.owner(of: provider)?.machine == nil ? .byHand : .worker
    piece.deposit = node.payments?.deposit(with: provider, for: UnbilledTime(piece))
    return PurchasePlan(piece, choice: 0, for: request, isUnattended: isUnattended, currency: world.genesis.currency)
  }

  // MARK: Purchases

  func buy(
    _ asked: PurchaseOrder, key: String, then useLease: @escaping (Deal) -> Void, reply: @escaping Reply = { _ in }
  ) {
    var order = asked
    let isWithdrawn = exchange(&order.isWithdrawn, with: false)
    let core = PurchaseCore(
      order, isWithdrawn: isWithdrawn, slotMs: .slot, proposalMs: world.genesis.limits.proposalMilliseconds)
    replies.append(reply)
    handle(.requested, of: Request(number: replies.count - 1, order: order, key: key, useLease: useLease, core: core))
  }

  private func reply(to number: Int, _ result: Result<PurchaseOutcome, CallFailure>) {
    if let reply = replies[number].take() { world.after(1) { reply(result) } }
  }

  private func handle(_ event: PurchaseCore.Event, of pending: Request) {
    var request = pending
    switch request.core.handle(event, now: world.time) {
    case .findBid(let attempt): findBid(under: "\(request.key)-\(attempt)", for: request)
    case .plan(let wanted): handle(.plans(plans(for: wanted)), of: request)
    case .pause(let milliseconds): pause(request, for: milliseconds)
    case .placeBid(let bid, _, let attempt): place(bid, under: "\(request.key)-\(attempt)", for: request)
    case .cancel(let leases, let outcome):
      for deal in leases.compactMap(world.deal) { owner.cancel(part: deal) }
      reply(to: request.number, .success(outcome))
    case .reply(let outcome): reply(to: request.number, .success(outcome))
    }
  }

  private func pause(_ request: Request, for milliseconds: TimeSpan) {
    busyKeys.insert(request.key)
    node.after(milliseconds) { [self] in
      busyKeys.remove(request.key)
      handle(.paused, of: request)
    }
  }

  private func findBid(under key: String, for request: Request) {
    guard !busyKeys.contains(request.key) else { return reply(to: request.number, .success(PurchaseOutcome(.waiting))) }
    guard let earlier = owner.disk.keyedBids[key] else { return handle(.noBid, of: request) }
    guard earlier.order == request.order else {
      return reply(to: request.number, .failure(CallFailure(.refused(status: 422), "the key has been used")))
    }
    follow(earlier.bid, for: request)
  }

  private func place(_ wanted: OrderRequest, under key: String, for request: Request) {
    guard case .bid(let bid)? = try? OrderResolver(genesis: world.genesis, now: world.time).resolve(wanted) else {
      return handle(.invalidBid(reason: "its hours have passed"), of: request)
    }
    busyKeys.insert(request.key)
    owner.place(bid) { [self] result in
      busyKeys.remove(request.key)
      switch result {
      case .success(let id):
        node.post(.extends(id, lease: wanted.extends.flatMap { TradeID(hex: $0) }, expiry: .maximum))
        follow(id, for: request)
      case .failure(.notDurableYet):
        reply(to: request.number, .failure(CallFailure(.unavailable, "the bid is not on disk yet")))
      case .failure: handle(.invalidBid(reason: "\(result)"), of: request)
      }
    } whenSigned: { [self] id in
      owner.disk.keyedBids[key] = KeyedBid(bid: id, order: request.order)
      owner.plans[id] = { [world] deal in
        let total = deal.terms.total.micros
        world.require(total <= request.order.terms.totalMicros, .plannedCost, "\(deal) costs \(money(total))")
        if let part = request.order.terms.parts?.first(where: { $0.endMs == deal.terms.end }) {
          world.require(total <= part.totalMicros, .plannedPart, "\(deal) costs \(money(total))")
        }
        let isAsConfirmed = deal.terms.tier == .firm || request.order.terms.interruptionNoticeMs != nil
        world.require(isAsConfirmed, .firmLease, "\(deal) was confirmed as a firm one")
        request.useLease(deal)
      }
    }
  }

  private func follow(_ bid: OrderID, for request: Request) {
    node.after(3000) { [self] in
      guard let placed = document({ $0.ownOrder(bid) }) else {
        return reply(to: request.number, .failure(CallFailure(.refused(status: 404), "the order is not known")))
      }
      let trades = node.market.ask { $0.tradeTable.trades(of: bid) }
      let rejections = node.market.ask { core in trades.map { core.tradeTable[$0]?.rejection?.reason } }
      var status = BidStatus(placed, leases: trades.compactMap { lease($0) }, rejections: rejections)
      status.note(status.provider.map(node.accounts.document(of:)))
      handle(.bid(status), of: request)
    }
  }
}
