import Gossip
import Market
import NodeCore
import NodeCrypto
import Profiles
import Settlement
import Wire

/// A real node core with a virtual disk. It carries out the core's effects in the virtual network.
public final class VirtualNode: Participant {
  /// Its index among the participants.
  public let index: Int
  /// Its current key.
  public private(set) var identity: Identity
  /// Its current node id.
  public private(set) var nodeID: NodeID
  /// Its former node ids, oldest first.
  public private(set) var formerIDs: [NodeID] = []
  /// A new key that takes over at the next start, if the feed has been handed over to it by then.
  public var successor: Identity?
  unowned let network: VirtualNetwork

  private let bootstrap: [PeerAddress]
  /// Offset of this node's clock from the true time, in milliseconds; tests may change it.
  public var clockOffset: TimeSpan
  /// Drift of this node's clock, in millionths.
  let clockDriftPerMillion: Int64
  private(set) var process: Process?
  /// The core; nil while the node is down.
  public var core: NodeCore? { process?.core }
  /// The disk.
  public var store: VirtualStore
  /// What is known of the disk at the next start. A node that has found the end of its feed writes to the latest.
  public var storeOrigin = StoreOrigin.latest
  /// Whether its last process may have taken held entries with it.
  private var hasCrashed: Bool = false
  /// Incremented at each start and crash. Events scheduled in an earlier life are ignored.
  public private(set) var life = 0
  private var inbox: [NodeEvent] = []
  private var isDraining = false
  var effects: [NodeEffect] = []
  private var wakeAt: Timestamp?
  /// Numbers the scheduled timers; only the latest one is valid.
  private var wakeCount: Int32 = 0
  /// The id that the next command gets.
  public private(set) var nextCommand: CommandID = 1
  /// Commands since the last start that the core has not answered.
  private(set) var unanswered: Set<CommandID> = []

  /// Answers to commands.
  public internal(set) var replies: [CommandID: Result<OrderID, CommandRefusal>] = [:]
  /// The answers to handovers.
  public internal(set) var rotations: [CommandID: Result<UInt64, CommandRefusal>] = [:]
  /// Why this node ended connections.
  public internal(set) var disconnects: [DisconnectCause] = []
  /// Own entries, in the order in which the core wrote them to the disk.
  public internal(set) var written: [SignedEntry] = []
  /// Faults of entries that verification found invalid.
  public internal(set) var faults: [EntryFault] = []
  /// How often the core, just woken, asked to be woken at a time that had already passed.
  public private(set) var busyWakes = 0
  /// Number of entries that the core has had verified.
  public internal(set) var verifications = 0
  /// Messages sent while ``keepsSent``.
  public internal(set) var sent: [[UInt8]] = []
  /// Whether ``sent`` is filled.
  public var keepsSent = false
  /// Whether ``replies``, ``written`` and similar lists are filled. Switched off in long runs of many nodes.
  public var keepsHistory = true
  /// The optional parts of the protocol that it speaks from its next start on. The smallest client speaks none.
  public var features = NodeConfiguration.allFeatures
  /// Whether it prunes, archives and forgets nothing from its next start on.
  public var keepsAllFeeds = false
  /// Its allowance for new keys from its next start on; nil for that of the network's parameters.
  public var newKeyAllowanceBytes: Int?
  /// The questions to the disk that wait for a commit.
  var queries: [HistoryQuery] = []
  /// The same for peers' fetches.
  var waitingServices: [Service] = []
  /// Whether all writes to the disk fail.
  public var isStoreFailing = false
  var hasReportedFailure = false
  /// How a hostile node alters its core's effects; nil for an honest node.
  public internal(set) var misconduct: Misconduct?
  /// Whether the node follows the protocol.
  public var isHonest: Bool { misconduct == nil }
  /// Whether it has left the network permanently.
  var hasLeft = false
  /// The genesis that its core uses; hostile nodes may use another one than the network's.
  var coreGenesis: Genesis
  /// Called before each effect; may crash the node.
  public var onEffect: ((NodeEffect) -> Void)?
  /// Called after each batch of events.
  public var onBatch: (() -> Void)?

  init(network: VirtualNetwork, index: Int, identity: Identity, bootstrap: [PeerAddress]) {
    self.network = network
    self.index = index
    self.identity = identity
    self.bootstrap = bootstrap
    nodeID = identity.nodeID
    store = network.emptyStore
    coreGenesis = network.genesis
    let conditions = network.conditions
    clockOffset =
      conditions.clockOffset == 0...0 ? 0 : TimeSpan.random(in: conditions.clockOffset, using: &network.nodeChance)
    let drift = conditions.clockDriftPerMillion
    clockDriftPerMillion = drift == 0 ? 0 : Int64.random(in: -drift...drift, using: &network.nodeChance)
  }

  /// The time by this node's clock.
  public var time: Timestamp { local(network.clock) }

  private func local(_ clock: Int64) -> Timestamp {
    VirtualNetwork.epoch + TimeSpan((clock + clock / 1_000_000 * clockDriftPerMillion) / 1000) + clockOffset
  }

  /// All its node ids, oldest first.
  public var names: [NodeID] { formerIDs + [nodeID] }

  /// Whether the node runs.
  public var isListening: Bool { process != nil }

  /// Whether the node runs, and rests.
  public var isResting: Bool { process?.ask { $0.restState } == .resting }

  // MARK: Life

  /// Known addresses of peers, which the real node keeps on its disk across restarts.
  private var addresses: [PeerAddress] = []

  /// Starts the process and restores its state from the disk.
  public func start() {
    life += 1
    inbox = []
    queries = []
    waitingServices = []
    unanswered = []
    isDraining = false
    wakeAt = nil
    hasReportedFailure = false
    takeOver()
    var configuration = NodeConfiguration(
      genesis: coreGenesis, identity: identity, agent: "virtual", listenPort: 47100, advertisedHost: nil,
      bootstrap: bootstrap, seed: UInt64(index) << 32 | UInt64(life), gossip: network.gossip,
      store: storeOrigin)
    configuration.features = features
    configuration.hasCrashed = hasCrashed
    configuration.keepsHistory = keepsAllFeeds
    if let newKeyAllowanceBytes { configuration.newKeyAllowanceBytes = newKeyAllowanceBytes }
    process = Process(core: NodeCore(configuration, now: time))
    network.note(.start, index, UInt64(life))
    network.tell("\(index) starts, as \(nodeID.short(6))")
    for address in addresses { process?.core.restore(address, now: time) }
    restoreBulletins()
    restore()
    process?.core.finishRestore(now: time, into: &effects)
    isDraining = true
    performEffects()
    drain()
  }

  /// Switches to the new key when the last entry on the disk hands the feed over to it.
  private func takeOver() {
    guard let successor, let last = store.lastEntry(of: nodeID),
      case .success(let operations) = network.pool.result(of: last), case .rotate(let signed)? = operations.first,
      signed.signer == successor.nodeID
    else { return }
    formerIDs.append(nodeID)
    identity = successor
    nodeID = successor.nodeID
    self.successor = nil
  }

  /// Kills the process at this instant.
  ///
  /// - Parameters:
  ///   - commitSurvives: whether the commit in progress reaches the disk.
  ///   - isSilent: whether the whole machine dies, so that peers notice only its silence.
  public func crash(commitSurvives: Bool, isSilent: Bool = false) {
    crash(survivingWrites: commitSurvives ? store.committingCount : 0, isSilent: isSilent)
  }

  /// Kills the process at this instant. The first `survivingWrites` writes of the commit in progress reach the disk.
  public func crash(survivingWrites: Int, isSilent: Bool = false) {
    guard let lost = process?.core else { return }
    addresses = lost.keptAddresses.map(\.address)
    if lost.isFeedEndKnown { storeOrigin = .latest }
    hasCrashed = network.conditions.holdsWrites
    network.note(.crash, index, UInt64(survivingWrites))
    network.tell("\(index) crashes; \(survivingWrites) of \(store.committingCount) writes of its commit survive")
    process = nil
    life += 1
    effects = []
    network.observer?.died(self)
    store.crash(surviving: survivingWrites, own: nodeID)
    network.dropLinks(of: index, isSilent: isSilent)
  }

  private func restoreBulletins() {
    for name in store.bulletins.keys.sorted() {
      guard let bytes = store.bulletins[name], let content = try? BulletinContent(decoding: bytes) else { continue }
      if let obsolete = process?.core.restore(content) { store.bulletins[obsolete.name] = nil }
    }
  }

  private func restore() {
    for proof in store.sortedProofs { process?.core.restore(proof) }
    process?.core.restore(apart: store.apart)
    let tapeStart = time - Retention.tapeMilliseconds
    let prices = store.history.prices.values.sorted { $0.id < $1.id }
    process?.core.restore(prices, since: tapeStart, missingSince: store.history.pricesMissingSince)
    var skipped: NodeID?
    for entry in store.sortedEntries where entry.author != skipped {
      let operations = try? network.pool.result(of: entry, isLater: isLater).get()
      guard process?.core.restore(entry, operations: operations) != nil else { continue }
      skipped = entry.author
      store.truncate(entry.author, from: entry.sequence)
    }
    restoreHistory()
  }

  private func restoreHistory() {
    let history = store.history
    if history.archivedCount > 0 { process?.core.restoreArchive() }
    process?.core.restore(unknownPeriods: history.unknownPeriods)
    for (author, since) in history.newKeys.sorted(by: { ($0.value, $0.key) < ($1.value, $1.key) }) {
      process?.core.restore(newKey: author, since: since)
    }
    for (_, receipt) in history.receipts.filter(\.value.isRecovered).sorted(by: { $0.key < $1.key }) {
      guard let trade = Trade(verifying: receipt.bytes, network: coreGenesis.networkID) else { continue }
      process?.core.restore(recovered: trade)
    }
  }

  // MARK: Events

  /// Queues an event for the core. It is handled with the node's next batch, or at once when there is no batching.
  public func post(_ event: NodeEvent) {
    guard process != nil else { return }
    inbox.append(event)
    guard !isDraining else { return }
    isDraining = true
    if network.conditions.batching == 0...0 { return drain() }
    schedule(.drain, afterMicroseconds: network.span(network.conditions.batching))
  }

  /// Schedules an event for this life of the node.
  func schedule(_ kind: EventKind, afterMicroseconds delay: Int64, payload: Int32 = 0) {
    network.events.insert(kind, at: network.clock + delay, subject: Int32(index), life: Int32(life), payload: payload)
  }

  /// Handles the queued events, including those posted meanwhile.
  func drain() {
    var next = 0
    let startedLife = life
    guard process != nil else { return }
    while life == startedLife, next < inbox.count {
      process?.core.handle(inbox[next], now: time, into: &effects)
      next += 1
      if next == inbox.count {
        inbox.removeAll(keepingCapacity: true)
        next = 0
        performEffects()
      }
    }
    guard life == startedLife else { return }
    isDraining = false
    scheduleWake()
    onBatch?()
  }

  /// Queries the core of a running node without copying it.
  public func ask<Answer>(_ question: (inout NodeCore) -> Answer) -> Answer {
    guard let process else { preconditionFailure("the node is down") }
    return process.ask(question)
  }

  /// Fires the timer with this number, unless a later one has replaced it.
  func wake(_ number: Int32) {
    guard number == wakeCount else { return }
    wakeAt = nil
    // The next timer is scheduled when the pending batch has been handled.
    guard !isDraining else { return }
    process?.core.handle(.timer, now: time, into: &effects)
    if let next = process?.ask({ $0.nextWake }), next <= time { busyWakes += 1 }
    isDraining = true
    performEffects()
    drain()
  }

  private func scheduleWake() {
    guard let next = process?.ask({ $0.nextWake }), next < .maximum else { return }
    let due = max(next, time + network.conditions.shortestSleep)
    guard due != wakeAt else { return }
    wakeAt = due
    wakeCount &+= 1
    schedule(.wake, afterMicroseconds: (due - time).milliseconds * 1000, payload: wakeCount)
  }

  // MARK: Effects

  /// Carries out the effects, and the effects that result from them.
  private func performEffects() {
    let startedLife = life
    while !effects.isEmpty {
      let batch = effects
      effects.removeAll(keepingCapacity: true)
      for effect in batch {
        onEffect?(effect)
        guard life == startedLife else { return }
        guard let misconduct else {
          perform(effect)
          continue
        }
        var bent = effect
        if misconduct.allows(&bent, at: self) { perform(bent) }
      }
    }
  }

  // MARK: Connections

  /// A connection has been opened.
  public func opened(_ link: ConnectionID, peer: NodeID, address: PeerAddress, direction: Direction) {
    misconduct?.opened(link)
    post(.connected(link, node: peer, address: address, direction: direction))
  }

  /// A message has come in.
  public func received(_ link: ConnectionID, _ message: [UInt8]) {
    misconduct?.received(message)
    post(.received(link, PeerMessage(message)))
  }

  /// A connection has ended.
  public func closed(_ link: ConnectionID) {
    misconduct?.closed(link)
    post(.disconnected(link))
  }

  // MARK: Commands

  /// Gives a command; the answer comes in ``replies``.
  @discardableResult
  public func command(_ command: OrderCommand) -> CommandID { issue { .command($0, command) } }

  /// Hands the node's feed over to a new key; the answer comes in ``rotations``.
  public func rotate(_ signed: Signed<Handover>) -> CommandID { issue { .rotate($0, signed) } }

  private func issue(_ event: (CommandID) -> NodeEvent) -> CommandID {
    defer { nextCommand += 1 }
    network.note(.command, index, nextCommand)
    unanswered.insert(nextCommand)
    post(event(nextCommand))
    return nextCommand
  }

  /// The core has answered a command.
  func answered(_ command: CommandID) {
    network.note(.reply, index, command)
    unanswered.remove(command)
  }
}

/// The memory of a running node. The core is held in a class of its own because it is large: within an optional
/// property it would be copied on every access.
final class Process {
  var core: NodeCore

  init(core: NodeCore) { self.core = core }

  /// Queries the core in place, since reading a class's property may copy it.
  func ask<Answer>(_ question: (inout NodeCore) -> Answer) -> Answer { question(&core) }
}
