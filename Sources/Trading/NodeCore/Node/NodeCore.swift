import Gossip
import Market
import NodeCrypto
import Profiles

/// The whole node except its I/O, as a value.
///
/// Events go in with the time, effects come out, and the same events give the same effects. Two things are kept apart:
/// what the feeds add up to (``Exchange``), and what this node decides and has to do (``Duties``, ``Outbox``). Four
/// rules make crashes harmless:
///
/// 1. A decision is taken while an entry is being built, and the entry is on disk before its first byte leaves.
/// 2. One own entry is under way at a time. Whatever comes up meanwhile goes into the next one together (group commit).
/// 3. A restarted node writes nothing before it knows where its own feed ends (``WriteObstacle``).
/// 4. What is still to be done follows from the feeds, so it is the same after a restart.
public struct NodeCore: Sendable {
  /// How long a restarted node waits for a first peer before it trusts its own store.
  public static let recoveryMilliseconds = WriteGuard.patienceMilliseconds

  /// The market.
  public let genesis: Genesis
  /// What the node is doing.
  public internal(set) var state: NodeState = .recovering
  /// Why the store cannot write; nil while it can.
  public internal(set) var storeTrouble: String?

  /// What the owner demands of new offers of this node.
  public internal(set) var offerPolicy = OfferPolicy()
  /// The GPUs of this node's machine, and the sales that hold them.
  public internal(set) var machine = MachineCapacity()
  /// The offers that the node has withdrawn for the machine's sake. The server stores them, since no feed does.
  var suspendedOffers: [SuspendedOffer] = []
  /// The cancelled orders that stand for suspended hours.
  var suspendedOrders: Set<OrderID> = []

  let identity: Identity
  let codec: OperationCodec
  let keepsHistory: Bool

  /// The feeds and the peers.
  var gossip: GossipCore
  /// The gossip's effects that are still to be carried out.
  var gossipEffects: [GossipEffect] = []
  /// The operations of entries that were checked and are not applied yet.
  var checkedOperations = CheckedOperations()

  // What follows from the feeds.

  /// What the feeds add up to.
  var exchange: Exchange
  /// Statements that feeds still have to contain, and frauds that were found.
  var frauds = FraudWatch()
  /// Own checkpoints to write, and others' feeds to prune.
  var checkpoints: CheckpointWork
  /// What this node has to do about trades and orders of its own.
  var duties = Duties()

  /// When feeds are looked at, to archive those that have ended.
  var retention = Retention()
  /// The receipts that are missing here.
  var receipts = ReceiptFetcher()
  /// The trades between new keys that may still become market data.
  var newKeyTrades: TokenBucket
  /// Whether the book was whole after the last event. A node that has just started has not noticed yet that it is not.
  var hadWholeBook = true
  /// Own bids whose pieces may lie apart. The owner has said so, and no feed does.
  var apartBids: Set<OrderID> = []

  // What this node writes and says.

  /// Whether the end of the own feed is known. Before that nothing is written.
  var writeGuard: WriteGuard
  /// The other parties of open leases.
  private(set) var leaseParties: [NodeID] = []
  /// The nodes that are dialled for their profiles.
  var linkedForProfiles: [NodeID] = []
  /// What the own profile should say, and when it is signed.
  var profileSchedule = ProfileSchedule()
  /// The own heartbeats of this process.
  var pulse = Pulse()
  /// Which other nodes have answered a call.
  var rollCall = RollCall()
  /// Which providers have failed this node.
  var deliveries = DeliveryHistory()
  /// What the ledger last allowed, less the sales since then.
  public internal(set) var creditLimits = CreditLimits()
  /// The only nodes that it sells to; nil while it has room for more renters.
  var admittedRenters: Set<NodeID>?
  /// What waits for the next own entry, and the one on its way to the disk.
  var outbox = Outbox()
  /// Nonces are public and would reveal the generator's state, so they come from a separate generator.
  var nonces: SplitMix64
  /// The last summary that this node has sent.
  var lastSummary = Summary(bookDigest: SetHash().digest, bookTime: .zero, feeds: 0, entries: 0, orders: 0)

  /// A node without entries. Restore what is stored, then call ``finishRestore(now:into:)``.
  public init(_ configuration: NodeConfiguration, now: Timestamp) {
    genesis = configuration.genesis
    identity = configuration.identity
    codec = OperationCodec(genesis: configuration.genesis)
    keepsHistory = configuration.keepsHistory
    checkpoints = CheckpointWork(clock: CheckpointClock(genesis: configuration.genesis))
    var generator = SplitMix64(seed: configuration.seed)
    nonces = SplitMix64(seed: Self.nonceSeed(from: configuration.seed))
    gossip = GossipCore(
      own: configuration.identity.nodeID, network: configuration.genesis.networkID,
      format: configuration.genesis.format, limits: configuration.genesis.limits, agent: configuration.agent,
      listenPort: configuration.listenPort, advertisedHost: configuration.advertisedHost,
      bootstrap: configuration.bootstrap, seed: generator.next(), now: now, parameters: configuration.gossip)
    exchange = Exchange(
      genesis: configuration.genesis, own: configuration.identity.nodeID, seed: generator.next())
    writeGuard = WriteGuard(origin: configuration.store, limits: configuration.genesis.limits, now: now)
    newKeyTrades = TokenBucket(Self.newKeyTradeRate(allowanceBytes: configuration.newKeyAllowanceBytes), now: now)
    gossip.features = configuration.features
    gossip.skipsHistory = configuration.features.contains(.history) && !configuration.keepsHistory
    gossip.withholdsOwnFeed = configuration.store == .copied
  }

  /// A seed for the nonces. The node's other random numbers cannot be computed from it.
  private static func nonceSeed(from seed: UInt64) -> UInt64 {
    var bytes = Array("p2pnode/nonces/v1".utf8)
    bytes.append(0)
    for shift in stride(from: 56, through: 0, by: -8) { bytes.append(UInt8(truncatingIfNeeded: seed >> shift)) }
    let digest: Digest = Blake2b.hash(bytes)
    return digest.word0
  }

  /// This node's id.
  public var own: NodeID { identity.nodeID }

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
    case .callRoll(let nodes): call(nodes, now: now)
    case .rollCalled(let answers): note(answers, now: now)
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
    case .storeBusy: retention.nextStep = now + Retention.busyPauseMilliseconds
    case .command(let id, let command): take(command, id: id, now: now, into: &effects)
    case .rotate(let id, let signed): take(signed, id: id, into: &effects)
    case .leasesOpen(let nodes):
      leaseParties = nodes
      keepDirectLinks(now: now)
    case .creditLimits(let limits): apply(limits)
    case .sellOnly(let renters): sellOnly(to: renters)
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
    case .delivering(let delivery, let ledgerVersion):
      gossip.delivery = delivery
      gossip.ledgerVersion = ledgerVersion
      return
    case .delivered(let outcome):
      deliveries.note(outcome, now: now)
      return
    case .noteChanges(let isOn):
      exchange.log = isOn ? exchange.log ?? ChangeLog() : nil
      return
    case .supply(let event):
      apply(event, now: now)
      return
    }
    proceed(now: now, into: &effects)
  }

  /// The next moment at which ``NodeEvent/timer`` is due.
  public var nextWake: Timestamp {
    var next = gossip.nextWake
    if state == .recovering, let end = feedEndKnownAt { next = min(next, end) }
    if let write = nextWrite { next = min(next, write) }
    if let due = nextProfile { next = min(next, due) }
    if let due = nextHeartbeat { next = min(next, due) }
    if let due = rollCall.nextDue { next = min(next, due) }
    if let due = duties.nextDue { next = min(next, due) }
    if let due = nextRetentionStep { next = min(next, due) }
    if let due = receipts.transfer?.deadline { next = min(next, due) }
    return next
  }

  /// Whether a stopping node has written everything.
  public var hasFinished: Bool {
    guard writeGuard.isEndKnown, writeGuard.clockDifference == nil, understandsOwnFeed else { return true }
    guard outbox.inFlight == nil, !isClosing else { return false }
    return isOwnFeedClosed
      || (duties.received.toDecide.isEmpty && duties.matching.spent.isEmpty && duties.conclude.isEmpty
        && exchange.authors[own]?.state.purchase == nil)
  }

  /// Does everything that can be done now: carries out the gossip's effects, and writes the next own entry.
  mutating func proceed(now: Timestamp, into effects: inout [NodeEffect]) {
    drainGossip(now: now, into: &effects)
    proceedWithFrauds(now: now, into: &effects)
    gossip.proceed(now: now, into: &gossipEffects)
    followCatchUp(now: now, into: &effects)
    writeGuard.clockDifference = gossip.clockDifference(now: now)
    if state == .recovering, let end = feedEndKnownAt, end <= now { recovered() }
    if isOwnFeedClosed { closed(into: &effects) }
    if let obstacle = obstacle(now: now) { outbox.refuseWaiting(.waiting(obstacle), into: &effects) }
    expireDuties(now: now)
    checkFrees(now: now)
    writeEntry(now: now, into: &effects)
    publishProfile(now: now, into: &effects)
    publishHeartbeat(now: now)
    makeCalls(now: now, into: &effects)
    if duties.takeCounterpartyChange() || linkedForProfiles != gossip.soughtProfiles { keepDirectLinks(now: now) }
    drainGossip(now: now, into: &effects)
    fetchReceipts(now: now, into: &effects)
    storePrices(now: now, into: &effects)
    pruneFeeds(into: &effects)
  }
}
