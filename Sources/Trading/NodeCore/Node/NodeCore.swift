import Gossip
import Market
import NodeCrypto
import Profiles

/// The whole node except its I/O, as a value.
///
/// Events go in with the time, effects come out, and the same events give the same effects. The core routes them to parts
/// that own their state. ``GossipCore`` replicates the feeds, ``Trader`` works out what they add up to and what
/// to write, and the core keeps our feed. Four rules make crashes harmless:
///
/// 1. A decision is taken while an entry is being built, and the entry is on disk before its first byte leaves.
/// 2. One own entry is under way at a time. Whatever comes up meanwhile goes into the next one together (group commit).
/// 3. A restarted node writes nothing before it knows where its own feed ends (``WriteObstacle``).
/// 4. What is still to be done follows from the feeds, so it is the same after a restart.
public struct NodeCore: Sendable {
  /// How long a restarted node waits for a first peer before it trusts its own store.
  public static let recoveryMilliseconds = WriteGuard.timeoutMilliseconds

  /// The market.
  public let genesis: Genesis
  /// What the node is doing.
  public internal(set) var state: NodeState = .recovering
  /// Why the store cannot write; nil while it can.
  public internal(set) var storeTrouble: String?

  let keepsHistory: Bool

  /// The feeds and the peers.
  var gossip: GossipCore
  /// The gossip's effects that are still to be carried out.
  var gossipEffects: [GossipEffect] = []
  /// The operations of entries that were checked and are not applied yet.
  var checkedOperations = CheckedOperations()

  /// The market, and this node's trading in it.
  var trader: Trader
  /// Statements that feeds still have to contain, and frauds that were found.
  var frauds = FraudWatch()

  // History.

  var checkpoints: CheckpointWork
  var retention: Retention
  var prices: PriceKeeper
  var receipts = ReceiptFetcher()
  /// Whether the book was whole after the last event. A node that has just started has not noticed yet that it is not.
  var hadWholeBook = true
  var reportedRestState: RestState = .awake

  // What this node writes and says.

  /// Whether the end of our feed is known. Before that nothing is written.
  var writeGuard: WriteGuard
  /// What waits for the next own entry, and the one on its way to the disk.
  var outbox = Outbox()
  /// The other parties of open leases.
  private(set) var leaseParties: [NodeID] = []
  /// The nodes that are dialled for their profiles.
  var linkedForProfiles: [NodeID] = []
  /// What our profile should say, and when it is signed.
  var profileSchedule = ProfileSchedule()
  var pulse = Pulse()
  /// The last summary that this node has sent.
  var lastSummary = Summary(bookDigest: SetHash().digest, bookTime: .zero, feeds: 0, entries: 0, orders: 0)

  /// A node without entries. Restore what is stored, then call ``finishRestore(now:into:)``.
  public init(_ configuration: NodeConfiguration, now: Timestamp) {
    genesis = configuration.genesis
    keepsHistory = configuration.keepsHistory
    checkpoints = CheckpointWork(genesis: genesis)
    retention = Retention(forgets: !keepsHistory)
    prices = PriceKeeper(keepsHistory: keepsHistory, newKeyAllowanceBytes: configuration.newKeyAllowanceBytes, now: now)
    var generator = SplitMix64(seed: configuration.seed)
    gossip = GossipCore(
      own: configuration.identity.nodeID, network: configuration.genesis.networkID,
      minimumProtocol: genesis.format.minimumProtocol, limits: configuration.genesis.limits, agent: configuration.agent,
      listenPort: configuration.listenPort, advertisedHost: configuration.advertisedHost,
      bootstrap: configuration.bootstrap, seed: generator.next(), now: now, parameters: configuration.gossip)
    trader = Trader(configuration, bookSeed: generator.next())
    writeGuard = WriteGuard(origin: configuration.store, limits: configuration.genesis.limits, now: now)
    gossip.features = configuration.features
    gossip.skipsHistory = !configuration.keepsHistory
    gossip.withholdsOwnFeed = configuration.store == .copied
    if configuration.hasCrashed || configuration.store == .copied { gossip.doubtStore() }
  }

  /// This node's id.
  public var own: NodeID { identity.nodeID }

  var identity: Identity { trader.identity }
  var codec: OperationCodec { trader.codec }
  var exchange: Exchange { trader.exchange }

  var facts: NodeFacts {
    NodeFacts(
      state: state, storeTrouble: storeTrouble, feeds: gossip.feeds, peers: gossip.peers, hasWholeBook: hasWholeBook)
  }

  // MARK: Events

  /// Handles one event and appends the effects.
  public mutating func handle(_ event: NodeEvent, now: Timestamp, into effects: inout [NodeEffect]) {
    switch event {
    case .connected(let connection, _, _, _) where state == .copied,
      .relayed(let connection, _, _, _) where state == .copied:
      effects.append(.disconnect(connection: connection, cause: .copied))
    case .connected(let connection, let node, let address, let direction):
      gossip.connected(
        connection, node: node, address: address, direction: direction, now: now, into: &gossipEffects)
    case .relayed(let connection, let node, let relay, let direction):
      gossip.connected(
        connection, node: node, address: relay.address, direction: direction, relay: relay.node, now: now,
        into: &gossipEffects)
    case .keepRelays(let relays): gossip.keep(relays: relays, now: now, into: &gossipEffects)
    case .callRoll(let nodes): trader.call(nodes, among: gossip.peers, now: now)
    case .rollCalled(let answers): trader.note(answers, among: gossip.peers, now: now)
    case .ping(let node): gossip.ping(node, now: now)
    case .disconnected(let connection): gossip.disconnected(connection, now: now, into: &gossipEffects)
    case .drained(let connection): gossip.drained(connection, now: now, into: &gossipEffects)
    case .received(let connection, let message):
      gossip.received(message, on: connection, now: now, into: &gossipEffects)
    case .dialed(let address, let node): gossip.dialed(address, node: node, now: now)
    case .dialFailed(let address, let isOwn): gossip.dialFailed(address, isOwn: isOwn, now: now, into: &gossipEffects)
    case .join(let address): gossip.join(through: address, now: now, into: &gossipEffects)
    case .verified(let entry, let result): verified(entry, result, now: now, into: &effects)
    case .unchecked(let entry): gossip.unchecked(entry, now: now, into: &gossipEffects)
    case .proofVerified(let proof, let peer, let verdict):
      gossip.proofVerified(proof, from: peer, verdict: verdict, now: now, into: &gossipEffects)
    case .proofFound(let proof): gossip.proofFound(proof, now: now, into: &gossipEffects)
    case .durable(let sequence): durable(sequence, now: now, into: &effects)
    case .storeFailed(let why): storeFailed(why, into: &effects)
    case .storeRecovered: storeTrouble = nil
    case .storeBusy: retention.pause(until: now + Retention.busyPauseMilliseconds)
    case .command(let id, let command):
      wake(now: now)
      take(command, id: id, now: now, into: &effects)
    case .rotate(let id, let signed):
      wake(now: now)
      take(signed, id: id, into: &effects)
    case .rest: rest(now: now)
    case .wake: wake(now: now)
    case .fetchPrices: receipts.requestPrices()
    case .leasesOpen(let nodes):
      leaseParties = nodes
      keepDirectLinks(now: now)
    case .creditLimits(let limits):
      let beingWritten = Set(outbox.inFlight?.trades ?? []).compactMap { exchange.tradeTable[$0] }
      trader.apply(limits, unpublished: beingWritten.filter { $0.state == .settled && !isPublished($0) })
    case .sellOnly(let renters):
      trader.sellOnly(to: renters)
    case .paused(let isPaused): trader.setPaused(isPaused)
    case .withdraw(let orders): trader.withdraw(orders)
    case .tell(let node, let message): gossip.send(message, to: node, into: &gossipEffects)
    case .bulletinVerified(let result, let connection):
      gossip.bulletinVerified(result, connection: connection, now: now, into: &gossipEffects)
    case .changeProfile(let change):
      var profile = ownProfile
      change(&profile)
      profileSchedule.want(profile)
    case .fetchProfile(let node): gossip.seekProfile(of: node, now: now, into: &gossipEffects)
    case .leaseBroken(let proof): gossip.publish(proof.bulletin, now: now, into: &gossipEffects)
    case .lookedUp(let answers): gossip.lookedUp(answers, now: now, into: &gossipEffects)
    case .loaded(let feed): load(feed, now: now, into: &effects)
    case .recall(let node): if gossip.mayBeArchived(node) { gossip.load(node, into: &gossipEffects) }
    case .receiptsVerified(let trades, let connection):
      receiptsVerified(trades, connection: connection, now: now, into: &effects)
    case .timer:
      gossip.timer(now: now, into: &gossipEffects)
      drainGossip(now: now, into: &effects)
      takeRetentionStep(now: now, into: &effects)
    case .stop: stop(into: &effects)
    case .trustStore(let sequence):
      if refusal(ofTrustingStoreEndingAt: sequence) == nil { writeGuard.trust(now: now) }
    case .listening(let port):
      gossip.listenPort = port
      return
    case .delivering(let delivery):
      gossip.delivery = delivery
      return
    case .delivered(let outcome):
      trader.note(outcome, now: now)
      return
    case .noteChanges(let isOn):
      trader.setNotesChanges(isOn)
      return
    case .supply(let event):
      trader.apply(event, knowsOwnOrders: state == .running, now: now)
      return
    }
    proceed(now: now, into: &effects)
  }

  /// The next moment at which ``NodeEvent/timer`` is due.
  public var nextWake: Timestamp {
    if restState == .resting { return gossip.nextWake }
    var next = min(gossip.nextWake, trader.nextDue)
    if state == .recovering, let end = feedEndKnownAt { next = min(next, end) }
    if let write = nextWrite { next = min(next, write) }
    if let due = nextProfile { next = min(next, due) }
    if let due = nextHeartbeat { next = min(next, due) }
    if let due = nextRetentionStep { next = min(next, due) }
    if let due = receipts.nextDue { next = min(next, due) }
    return next
  }

  /// Whether a stopping node has written everything.
  public var hasFinished: Bool {
    guard writeGuard.isEndKnown, writeGuard.clockDifference == nil, understandsOwnFeed else { return true }
    guard outbox.inFlight == nil, !isClosing else { return false }
    return isOwnFeedClosed
      || (trader.maker.hasNothingToWrite && trader.matching.spent.isEmpty
        && exchange.authors[own]?.state.purchase == nil)
  }

  /// Does everything that can be done now: carries out the gossip's effects, and writes the next own entry.
  mutating func proceed(now: Timestamp, into effects: inout [NodeEffect]) {
    drainGossip(now: now, into: &effects)
    proceedWithFrauds(now: now, into: &effects)
    gossip.proceed(now: now, into: &gossipEffects)
    followCatchUp(now: now, into: &effects)
    followRest(into: &effects)
    writeGuard.clockDifference = gossip.clockDifference(now: now)
    if state == .recovering, let end = feedEndKnownAt, end <= now { recovered() }
    if isOwnFeedClosed { closed(into: &effects) }
    if let obstacle = obstacle(now: now) { outbox.refuseWaiting(.waiting(obstacle), into: &effects) }
    trader.expire(feeds: gossip.feeds, now: now)
    // A taker waits for the entry that passes its deadline, so its link stays until that has been sent.
    if outbox.inFlight == nil { trader.closeProposals(passedAt: gossip.feeds.head(of: own).time) }
    for liar in trader.takeDishonestMakers(feeds: gossip.feeds, now: now) {
      gossip.noteContradiction(by: liar)
    }
    writeEntry(now: now, into: &effects)
    publishProfile(now: now, into: &effects)
    publishHeartbeat(now: now)
    if restState != .resting { trader.makeCalls(now: now, into: &effects) }
    if trader.takeChangeOfParties() || linkedForProfiles != gossip.soughtProfiles { keepDirectLinks(now: now) }
    drainGossip(now: now, into: &effects)
    if !receipts.isIdle { receipts.proceed(in: exchange, gossip: gossip, now: now, into: &effects) }
    trader.storePrices(with: &prices, gossip: gossip, now: now, into: &effects)
    pruneFeeds(into: &effects)
  }
}
