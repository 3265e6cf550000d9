import Market
import NodeCrypto
import Wire

/// Replicates every feed among the peers: membership, eager broadcast and anti-entropy, joined in one place.
///
/// A value type without I/O. Its mutating methods take events and the time, and append what is to be done to the
/// caller's buffer as ``GossipEffect``s. The same inputs give the same effects.
///
/// There are three verdicts on what a peer sends: accept; reject, which ends the connection, for what no honest node
/// sends; ignore, for what an honest node may send too (known, early, frozen, divergent).
public struct GossipCore: Sendable {
  /// The protocol's version, exchanged in the hello.
  public static let protocolVersion: UInt32 = 5
  /// The version of lease and account messages, which the hello of a node with a ledger names.
  public static let ledgerVersion: UInt32 = 8

  /// The local constants.
  public let parameters: GossipParameters
  /// The lowest protocol version that a peer may have.
  let minimumProtocol: UInt32
  public internal(set) var feeds: Feeds
  public let own: NodeID
  /// The name and version of this node's software, as its peers are told.
  public let agent: String
  /// The port on which this node can be dialled; 0 when it cannot be.
  public var listenPort: UInt16
  /// The host under which others reach this node, when it is not the address that they see.
  public var advertisedHost: String?
  /// How this node delivers what it sells, as its hello says.
  public var delivery = Delivery.unknown
  /// The optional parts of the protocol that this node speaks, as its hello says.
  public var features: PeerFeatures = []

  /// Whether peers may send feeds from their last checkpoints on when this node is far behind.
  public var skipsHistory = false

  /// Whether this node follows the market.
  public internal(set) var restState: RestState = .awake

  var membership: Membership
  var broadcast: Broadcast
  var antiEntropy: AntiEntropy
  var intake = Intake()
  var bulletins: BulletinExchange
  var archive: ArchiveIndex
  var newKeys: NewKeyPool
  var catchUp = CatchUpTracker()
  var catchUpDue: Timestamp?
  /// When this node last had a link, or needed none.
  var lastLinked: Timestamp
  /// The connected peers.
  public internal(set) var peers: PeerTable = PeerTable()
  /// The nodes with which a connection has ended because one of the two is too old.
  public internal(set) var versionConflicts: VersionConflicts = VersionConflicts()
  var proofs: FraudProofs = FraudProofs()
  var forks: ForkSearch = ForkSearch()
  var comparisons: Comparisons
  var feedSearch: FeedSearch = FeedSearch()
  /// Answers that ended while entries of theirs were still being verified.
  var endedFetches: [UInt64: NodeID] = [:]
  /// The last own sequence that others may hear of. Entries that are not on disk yet may be lost in a crash.
  public var publishedOwnSequence: UInt64 { ownFeed.publishedSequence }
  /// Whether nobody gets entries of our feed from here: what peers hold of it then shows what this node has once
  /// told them, before its store was copied or put back.
  public var withholdsOwnFeed: Bool {
    get { ownFeed.isWithheld }
    set { ownFeed.isWithheld = newValue }
  }
  var ownFeed: OwnFeed
  var doubt: Doubt?
  var clocks: PeerClocks
  var nextAntiEntropy: Timestamp
  var nextSilence = Timestamp.zero
  var generator: SplitMix64

  /// A node without peers and feeds.
  ///
  /// - Parameters:
  ///   - seed: for the generator that draws backoff jitter and chooses peers.
  ///   - listenPort: 0 when the node cannot be dialled.
  public init(
    own: NodeID, network: NetworkID, minimumProtocol: UInt32, limits: GenesisLimits, agent: String, listenPort: UInt16,
    advertisedHost: String?, bootstrap: [PeerAddress], seed: UInt64, now: Timestamp,
    parameters given: GossipParameters = .standard
  ) {
    let parameters = given.paced(byTick: limits.tickMilliseconds)
    self.own = own
    self.minimumProtocol = minimumProtocol
    self.parameters = parameters
    self.agent = agent
    self.listenPort = listenPort
    self.advertisedHost = advertisedHost
    var generator = SplitMix64(seed: seed)
    feeds = Feeds(network: network, limits: limits)
    clocks = PeerClocks(limits: limits)
    antiEntropy = AntiEntropy(own: own)
    ownFeed = OwnFeed(own: own)
    bulletins = BulletinExchange(
      limits: limits, batchMilliseconds: parameters.heartbeatBatchMilliseconds, now: now)
    archive = ArchiveIndex(now: now)
    newKeys = NewKeyPool(allowanceBytes: parameters.newKeyAllowanceBytes)
    lastLinked = now
    comparisons = Comparisons(parameters: parameters, now: now)
    broadcast = Broadcast(parameters: parameters.broadcast)
    membership = Membership(own: own, parameters: parameters, seed: generator.next(), now: now)
    self.generator = generator
    nextAntiEntropy = now + parameters.antiEntropyMilliseconds
    for address in bootstrap { membership.learn(address, isBootstrap: true, now: now) }
  }

  // MARK: What others ask

  /// The connected peers, ascending by node.
  public var connectedPeers: [Peer] { peers.sorted }

  /// Whether there is a link, and every connected peer has told what it knows of this node's own feed. A direct link
  /// counts too: after a crash with open trades, the counterparties may be the only peers.
  public var hasEveryAnswer: Bool {
    let peers = connectedPeers
    return peers.contains { $0.link != nil } && peers.allSatisfy(\.hasGreeted)
  }

  /// Since when a sure peer is connected that holds entries of our feed, and none has arrived; nil without one.
  public var ownFeedQuietSince: Timestamp? {
    let holders = peers.unordered.filter { antiEntropy.holds($0.node, author: own, sequence: 1) }
    return holders.compactMap(\.sureSince).min().map { max($0, ownFeed.grewAt ?? .zero) }
  }

  /// Until when this node waits for entries of its own feed that peers advertise to hold; nil when it lacks none.
  ///
  /// After that, advertised heads that no entries have backed are disregarded. The wait begins with the first peer's hello, and
  /// anew whenever a peer brings an entry of the feed.
  public var ownFeedAwaitedUntil: Timestamp? {
    guard antiEntropy.isBehind(own, head: feeds.head(of: own).sequence) else { return nil }
    return (ownFeed.grewAt ?? .zero) + parameters.ownFeedTimeoutMilliseconds
  }

  /// How far the peers' clocks are ahead of this node's, in milliseconds, negative when they are behind; nil while that
  /// is no more than the market bears, or not known.
  public func clockDifference(now: Timestamp) -> TimeSpan? { clocks.difference(now: now) }

  /// Until when this node waits for an entry that shows whether its clock is ahead; zero when it need not.
  public var clockDoubtedUntil: Timestamp { clocks.doubtedUntil ?? .zero }

  /// Whether there is no peer and no address but this node's own.
  public var hasNobodyToAsk: Bool { peers.isEmpty && membership.knowsNobody }

  /// The proof against an author whose feed is in memory.
  public func proof(against author: NodeID) -> FraudProof? { proofs[author] }

  /// The proofs of fraud known here, the one with the earliest sequence of each author, ascending by author.
  public var fraudProofs: [FraudProof] { proofs.sorted }

  // MARK: Connections

  /// A connection has been opened and the peer has proved its id.
  public mutating func connected(
    _ connection: ConnectionID, node: NodeID, address: PeerAddress, direction: Direction, relay: NodeID? = nil,
    now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let isDialled = direction == .outbound && relay == nil
    if membership.score.isBanned(node, now: now) {
      if isDialled { dialFailed(address, isOwn: false, now: now, into: &effects) }
      effects.append(.disconnect(connection: connection, cause: .banned))
      return
    }
    if isResting, direction == .inbound || !membership.direct.isWanted(node) {
      effects.append(.disconnect(connection: connection, cause: .resting))
      return
    }
    if let standing = peers[node] {
      guard peers.replaces(standing, with: direction, isRelayed: relay != nil, own: own) else {
        effects.append(.disconnect(connection: connection, cause: .duplicate))
        return
      }
      effects.append(.disconnect(connection: standing.connection, cause: .duplicate))
      forget(standing.connection)
    } else if peers.isFull(for: direction, parameters: parameters) {
      turnAway(connection, now: now, into: &effects)
      return
    }
    peers.add(connection, node: node, address: address, direction: direction, relay: relay, now: now)
    proofs.connected(connection)
    comparisons.connected(connection)
    antiEntropy.connected(node)
    greet(connection, into: &effects)
    // The hello could not say where an archived feed ends.
    if !isResting, mayBeArchived(node) { offerFeed(of: node, to: connection, now: now, into: &effects) }
    update(now: now, into: &effects) { membership, actions in
      membership.connected(
        node, direction: direction, address: address, isRelayed: relay != nil, now: now, into: &actions)
    }
  }

  mutating func greet(_ connection: ConnectionID, into effects: inout [GossipEffect]) {
    effects.send(.hello(ownHello(on: connection)), to: connection, priority: .urgent)
    if !isResting { proofs.announceAll(to: connection, into: &effects) }
  }

  /// A connection has ended.
  public mutating func disconnected(_ connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]) {
    guard let peer = peers[connection] else { return }
    forget(connection)
    plan(now: now, into: &effects)
    update(now: now, into: &effects) { membership, actions in
      membership.disconnected(peer.node, now: now, into: &actions)
    }
  }

  mutating func forget(_ connection: ConnectionID) {
    guard let peer = peers.remove(connection) else { return }
    forks.disconnected(connection)
    proofs.disconnected(connection)
    bulletins.disconnected(connection)
    broadcast.disconnected(connection)
    comparisons.disconnected(connection)
    feedSearch.disconnected(connection)
    catchUp.remove(connection)
    antiEntropy.disconnected(peer.node)
    endedFetches = endedFetches.filter { $0.value != peer.node }
  }

  /// Ends the connection of a peer that sent what no honest node sends.
  mutating func punish(_ connection: ConnectionID, _ what: String, now: Timestamp, into effects: inout [GossipEffect]) {
    guard let peer = peers[connection] else { return }
    membership.ban(peer.node, now: now)
    effects.append(.disconnect(connection: connection, cause: .misbehaved(what)))
    disconnected(connection, now: now, into: &effects)
  }

  // MARK: Time

  /// Does what is due at `now`.
  public mutating func timer(now: Timestamp, into effects: inout [GossipEffect]) {
    for connection in peers.connections {
      guard let peer = peers[connection] else { continue }
      if now - peer.lastHeard >= parameters.keepalive.silenceMilliseconds {
        effects.append(
          .disconnect(connection: connection, cause: .silent(milliseconds: now - peer.lastHeard)))
        disconnected(connection, now: now, into: &effects)
      } else if peer.pingDue(parameters.keepalive) <= now {
        peers.ping(connection, keepalive: parameters.keepalive, now: now, into: &effects)
      }
    }
    if !isResting { replicate(now: now, into: &effects) }
    if membership.nextPlan <= now {
      update(now: now, into: &effects) { membership, actions in membership.plan(now: now, into: &actions) }
    }
  }

  /// Does what is due for the feeds and the bulletins.
  private mutating func replicate(now: Timestamp, into effects: inout [GossipEffect]) {
    checkIsolation(now: now)
    newKeys.advance(to: now)
    offerFoundFeeds(now: now, into: &effects)
    seekDoubtedEnds(now: now, into: &effects)
    if nextAntiEntropy <= now {
      nextAntiEntropy = now + parameters.antiEntropyMilliseconds
      if let connection = neighbours.randomElement(using: &generator)?.connection {
        compare(with: connection, now: now, into: &effects)
      }
    }
    beginOwedComparisons(now: now, into: &effects)
    beginComparison(now: now, into: &effects)
    broadcastTimer(now: now, into: &effects)
    for expired in bulletins.timer(now: now, into: &effects) { newKeys.release(expired.subject, bytes: expired.cost) }
    admitWaiting(now: now, into: &effects)
    let silent = withAntiEntropy { $0.expire(now: now, horizon: $1.horizon) }
    if catchUp.isBehind { handleSlowPeers(now: now) }
    for connection in silent.compactMap({ peers.connection(to: $0) }) {
      let span = GossipParameters.Fetching.answerMilliseconds * Int64(GossipParameters.Fetching.maximumStrikes)
      if let peer = peers[connection] { membership.score.pause(peer.node, now: now) }
      effects.append(.disconnect(connection: connection, cause: .silent(milliseconds: span)))
      disconnected(connection, now: now, into: &effects)
    }
    plan(now: now, into: &effects)
  }

  /// The next moment at which ``timer(now:into:)`` has something to do.
  public var nextWake: Timestamp {
    var next = min(membership.nextPlan, peers.nextDue(parameters.keepalive))
    if isResting { return next }
    next = min(next, nextAntiEntropy, bulletins.nextDue, comparisons.nextDue)
    if let end = wakingEnd { next = min(next, end) }
    if let deadline = antiEntropy.nextDeadline { next = min(next, deadline) }
    if let due = intake.nextDue(feeds: feeds) { next = min(next, due) }
    if let due = broadcast.nextDue { next = min(next, due) }
    if let deadline = doubt?.deadline { next = min(next, deadline) }
    if let due = catchUpDue { next = min(next, due) }
    return next
  }

  var liveness: Liveness { Liveness(limits: feeds.limits) }

  var holdings: Holdings { Holdings(own: own, feeds: feeds, intake: intake, archive: archive) }

  /// Lets `change` change the anti-entropy while it reads how far this node is with the feeds.
  mutating func withAntiEntropy<Value>(_ change: (inout AntiEntropy, Holdings) -> Value) -> Value {
    let holdings = holdings
    return change(&antiEntropy, holdings)
  }

  mutating func plan(now: Timestamp, into effects: inout [GossipEffect]) {
    let requests = withAntiEntropy { $0.plan(now: now, horizon: $1.horizon, limit: $1.limit) }
    for request in requests {
      guard let connection = peers.connection(to: request.peer) else { continue }
      sendFetch(request, to: connection, into: &effects)
    }
    // The checkpoint with which the feed continues may have arrived already.
    for range in requests.flatMap(\.ranges) where antiEntropy.jump(of: range.author) == range.from {
      admitWaiting(of: range.author, now: now, into: &effects)
    }
  }

  mutating func sendFetch(
    _ request: AntiEntropy.Request, to connection: ConnectionID, into effects: inout [GossipEffect]
  ) {
    let fetch = request.wire(antiEntropy: antiEntropy, feeds: &feeds, isCatchingUp: catchUp.isBehind)
    effects.send(.fetch(fetch), to: connection, priority: .answer)
  }
}
