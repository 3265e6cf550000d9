import Gossip
import Market
import NodeCrypto
import OrderBook

/// Who is usable, by signs of life, answers to calls and proposals, and this node's own leases. Orders, quotes, plans and
/// the book all go by this.
///
/// A method that returns a flag says by it whether more orders of others may be taken now.
struct Roster: Sendable {
  private let own: NodeID
  private let genesis: Genesis
  /// A node that does not offer roll calls makes none.
  private let makesCalls: Bool
  private var rollCall: RollCall = RollCall()
  private var deliveries: DeliveryHistory = DeliveryHistory()
  private(set) var stale: StaleOwners = StaleOwners()
  private(set) var silent: SilentMakers = SilentMakers()

  init(own: NodeID, genesis: Genesis, features: PeerFeatures) {
    self.own = own
    self.genesis = genesis
    makesCalls = features.contains(.rollCall)
  }

  /// The next moment at which a call is due, or a maker is tried again.
  var nextDue: Timestamp? {
    guard let call = rollCall.nextDue else { return silent.nextDue }
    return min(call, silent.nextDue ?? call)
  }

  // MARK: Signs of life

  /// Looks through the feeds for stale owners, unless that was done lately.
  mutating func refreshStaleOwners(in feeds: Feeds, now: Timestamp) {
    guard now - stale.checkedAt >= StaleOwners.checkMilliseconds else { return }
    stale = StaleOwners(owners: staleOwners(in: feeds, now: now), checkedAt: now)
  }

  /// Has the next refresh look through the feeds, however soon it comes.
  mutating func expireStaleOwners() { stale.checkedAt = .zero }

  func staleOwners(in feeds: Feeds, now: Timestamp) -> Set<NodeID> {
    let oldest = now - genesis.liveness.silenceMilliseconds
    return feeds.authors { $0.lastSignOfLife < oldest || $0.hasSaidGoodbye || $0.isDoubted }
  }

  /// Takes an owner's orders again if it was silent.
  mutating func noteSignOfLife(of owner: NodeID, in feeds: Feeds) -> Bool {
    rollCall.noteSignOfLife(of: owner)
    guard stale.owners.contains(owner), !feeds.isDoubted(owner), !feeds.hasSaidGoodbye(owner) else { return false }
    stale.owners.remove(owner)
    return true
  }

  /// A new profile may name another way to reach its node.
  mutating func noteProfile(of node: NodeID) { rollCall.noteSignOfLife(of: node) }

  mutating func noteGoodbye(of owner: NodeID) { stale.owners.insert(owner) }

  /// Notes that a feed has left the memory.
  mutating func forget(_ owner: NodeID) { stale.owners.remove(owner) }

  /// Forgets what follows from the feeds, because they are read again.
  mutating func forgetFeeds() {
    stale = StaleOwners()
    silent = SilentMakers()
  }

  func isSilent(_ owner: NodeID, in feeds: Feeds, now: Timestamp) -> Bool {
    let oldest = now - genesis.liveness.silenceMilliseconds
    return owner != own && (feeds.hasSaidGoodbye(owner) || feeds.lastSignOfLife(of: owner) < oldest)
  }

  func staleness(of owner: NodeID, in feeds: Feeds, now: Timestamp) -> Staleness? {
    if feeds.isDoubted(owner) { return Staleness(reason: .falseCheckpoint, until: nil) }
    if isSilent(owner, in: feeds, now: now) { return Staleness(reason: .silent, until: nil) }
    if let until = silent.avoidedUntil(owner) { return Staleness(reason: .noAnswer, until: until) }
    return nodes(.absent).contains(owner) ? Staleness(reason: .noAnswer, until: nil) : nil
  }

  func ownersRuledOut(in feeds: Feeds, now: Timestamp) -> Set<NodeID> {
    var owners = staleOwners(in: feeds, now: now).union(silent.avoided)
    // This node may have written nothing while it was stopped.
    if !feeds.isDoubted(own) { owners.remove(own) }
    return owners
  }

  // MARK: Answers to proposals

  /// How long a maker's orders are not taken after its first silence.
  private var firstAvoidance: TimeSpan { max(genesis.limits.retryMilliseconds, genesis.limits.proposalMilliseconds) }

  mutating func noteAccept(by maker: NodeID) -> Bool { silent.accepted(maker) }

  mutating func noteReject(by maker: NodeID, at time: Timestamp) {
    silent.rejected(maker, at: time, span: firstAvoidance)
  }

  /// Notes that a maker let one of our proposals pass.
  mutating func noteSilence(of maker: NodeID, at time: Timestamp) {
    silent.wasSilent(maker, at: time, span: firstAvoidance)
  }

  /// Stops avoiding the makers whose time is up.
  mutating func expire(now: Timestamp) -> Bool { silent.expire(now: now) }

  // MARK: Leases

  mutating func note(_ outcome: DeliveryOutcome, now: Timestamp) { deliveries.note(outcome, now: now) }

  func recentFailure(of provider: NodeID, now: Timestamp) -> DeliveryOutcome.Failure? {
    deliveries.failure(of: provider, now: now)
  }

  /// The owners that an order passes over as long as others can serve it.
  func lastResorts(for order: OrderBody, now: Timestamp) -> Set<NodeID> {
    order.side == .bid ? nodes(.unreachable).union(deliveries.failedProviders(now: now)) : []
  }

  /// The owners that an order passes over because they have not answered.
  func absentOwners(for order: OrderBody) -> Set<NodeID> { order.namesItsProvider ? [] : nodes(.absent) }

  // MARK: Calls

  /// Whether any node has been called lately.
  var isCalling: Bool { rollCall.nextDue != nil }

  /// For look-up only.
  func nodes(_ presence: Presence) -> Set<NodeID> { rollCall.nodes(presence) }

  func presence(of node: NodeID, among peers: PeerTable) -> Presence? {
    guard makesCalls else { return .present }
    return peers[node]?.hasGreeted == true ? .present : rollCall[node]
  }

  /// The nodes to call before an order takes these matches, with those that it would turn to next; empty if it need not
  /// wait.
  func nodesToCall(
    before matches: some Sequence<Match>, of order: OrderBody, in book: OrderBook, feeds: Feeds, peers: PeerTable,
    now: Timestamp
  ) -> [NodeID] {
    guard !order.namesItsProvider else { return [] }
    let unheard = matches.compactMap { book.order($0.maker)?.owner }.filter { presence(of: $0, among: peers) == nil }
    guard !unheard.isEmpty else { return [] }
    let unusable = nodes(.absent).union(nodes(.unreachable))
    let width = unusable.count < RollCall.firstWidth / 2 ? RollCall.firstWidth : RollCall.fullWidth
    let skipped = ownersRuledOut(in: feeds, now: now).union(unusable).union([own])
    let side: Side = order.side == .bid ? .offer : .bid
    let next = order.gpuClasses.flatMap {
      book.restingOrders(gpuClass: $0, side: side, expiringAfter: now, limit: width, without: skipped)
    }
    return unheard + next.compactMap { book.order($0)?.owner }
  }

  mutating func call(_ nodes: [NodeID], among peers: PeerTable, now: Timestamp) {
    for node in nodes where presence(of: node, among: peers) == nil { rollCall.call(node, now: now) }
  }

  /// What answers to calls have shown. A first one concerns only the orders that wait for it.
  enum CallNews: Comparable { case nothingNew, firstAnswer, changedAnswer }

  mutating func note(_ answers: [NodeID: Presence], among peers: PeerTable, now: Timestamp) -> CallNews {
    var news = CallNews.nothingNew
    // Each node is looked at by itself, so the order of this loop has no effect.
    for (node, answer) in answers {
      let before = rollCall[node]
      rollCall.note(peers[node]?.presence ?? answer, of: node, now: now)
      if rollCall[node] != before { news = max(news, before == nil ? .firstAnswer : .changedAnswer) }
    }
    return news
  }

  mutating func makeCalls(now: Timestamp, into effects: inout [NodeEffect]) -> Bool {
    guard let due = rollCall.nextDue, due <= now else { return false }
    let absentCount = nodes(.absent).count
    let calls = rollCall.takeCalls(now: now)
    if !calls.isEmpty { effects.append(.callRoll(calls)) }
    return nodes(.absent).count < absentCount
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
