import Gossip
import Market
import NodeCrypto
import OrderBook

/// Who is usable, beyond what heartbeats say. Orders, quotes, plans and the book all go by this.
extension NodeCore {
  /// Whether a node is online; nil until it has been called.
  public func presence(of node: NodeID) -> Presence? {
    // Without heartbeats, a node that is off is stale after three ticks.
    guard genesis.format.hasHeartbeats, gossip.features.contains(.rollCall) else { return .present }
    return gossip.peer(node)?.hasGreeted == true ? .present : rollCall[node]
  }

  /// The nodes whose last call had this result. For look-up only.
  public func nodes(_ presence: Presence) -> Set<NodeID> { rollCall.nodes(presence) }

  /// How a provider has failed this node lately; nil if it has not.
  public func recentFailure(of provider: NodeID, now: Timestamp) -> DeliveryOutcome.Failure? {
    deliveries.failure(of: provider, now: now)
  }

  /// The nodes to call before an order takes these matches, with those that it would turn to next; empty if it need not
  /// wait.
  public func nodesToCall(before matches: some Sequence<Match>, of order: OrderBody, now: Timestamp) -> [NodeID] {
    guard genesis.format.hasHeartbeats, !order.namesItsProvider else { return [] }
    let unheard = matches.compactMap { book.order($0.maker)?.owner }.filter { presence(of: $0) == nil }
    guard !unheard.isEmpty else { return [] }
    let unusable = nodes(.absent).union(nodes(.unreachable))
    let width = unusable.count < RollCall.firstWidth / 2 ? RollCall.firstWidth : RollCall.fullWidth
    let skipped = ownersRuledOut(now: now).union(unusable).union([own])
    let side: Side = order.side == .bid ? .offer : .bid
    let next = order.gpuClasses.flatMap {
      book.restingOrders(gpuClass: $0, side: side, expiringAfter: now, limit: width, share: 0, of: skipped)
    }
    return unheard + next.compactMap { book.order($0)?.owner }
  }

  /// The owners that an order passes over as long as others can serve it.
  func lastResorts(for order: OrderBody, now: Timestamp) -> Set<NodeID> {
    order.side == .bid ? nodes(.unreachable).union(deliveries.failedProviders(now: now)) : []
  }

  /// Another failure would cost nothing, so a provider that has failed is better than waiting for someone else.
  func deservesAnotherTry(_ match: Match?, before alternative: Match?) -> Bool {
    guard let match, let alternative, let provider = book.order(match.maker)?.owner else { return false }
    return presence(of: provider) != .unreachable && match.slots.start + 1 < alternative.slots.start
  }

  /// The owners that an order passes over because they have not answered.
  func absentOwners(for order: OrderBody) -> Set<NodeID> { order.namesItsProvider ? [] : nodes(.absent) }

  /// Postpones an own order until the makers of its matches have answered; false if they have.
  mutating func awaitMakers(of matches: some Sequence<Match>, for id: OrderID, now: Timestamp) -> Bool {
    guard let order = exchange.ownOrders[id]?.order.body else { return false }
    let nodes = nodesToCall(before: matches, of: order, now: now)
    guard !nodes.isEmpty else { return false }
    call(nodes, now: now)
    duties.matching.postpone(id)
    return true
  }

  mutating func call(_ nodes: [NodeID], now: Timestamp) {
    for node in nodes where presence(of: node) == nil { rollCall.call(node, now: now) }
  }

  mutating func note(_ answers: [NodeID: Presence], now: Timestamp) {
    var hasNews = false
    // Each node is looked at by itself, so the order of this loop has no effect.
    for (node, answer) in answers {
      let before = rollCall[node]
      rollCall.note(gossip.peer(node)?.presence ?? answer, of: node, now: now)
      if rollCall[node] != before { hasNews = true }
    }
    if hasNews { matchAgain() }
  }

  mutating func makeCalls(now: Timestamp, into effects: inout [NodeEffect]) {
    guard let due = rollCall.nextDue, due <= now else { return }
    let absentCount = nodes(.absent).count
    let calls = rollCall.takeCalls(now: now)
    if !calls.isEmpty { effects.append(.callRoll(calls)) }
    if nodes(.absent).count < absentCount { matchAgain() }
  }
}

extension Peer {
  fileprivate var presence: Presence? {
    guard hasGreeted else { return nil }
    return delivery == .byHand ? .manual : .present
  }
}

extension OrderBody {
  /// Such a bid has nobody else to turn to.
  fileprivate var namesItsProvider: Bool {
    guard case .bid(let bid) = self else { return false }
    return bid.requirements.demands.providers.count == 1
  }
}
