import Coordination
import Dispatch
import Foundation
import Gossip
import Logging
import Market
import NIOCore
import NodeCore
import NodeCrypto
import NodeFiles
import OrderBook
import Profiles
import Store
import Synchronization
import Transport
import Wire

/// The core with its I/O around it: one writer takes events and carries out effects; everything slow happens elsewhere.
///
/// | stage | where |
/// |---|---|
/// | decryption, framing, entries out of messages and their ids | event loops |
/// | operations, signatures | ``VerificationPool``, all cores |
/// | applying, matching | ``WriterActor``, one at a time |
/// | disk | ``StoreWriter``, group commit |
///
/// Each received message holds ``Credit`` of its connection's window until it is dealt with, so a node that cannot keep
/// up slows its peers down instead of using more memory.
@WriterActor
final class NodeRuntime {
  let genesis: Genesis
  let own: NodeID
  let logger: Logger
  let clock: NodeClock
  /// Signals after each batch of events.
  let changes = ChangeSignal()
  /// Take the connections that are not for gossip, on their event loops.
  let acceptStream = Callback<(stream: any Channel, node: NodeID)> { $0.stream.close(promise: nil) }
  let acceptRelayLeg = Callback<RelayLeg> { $0.close() }

  /// Carries out ``NodeEffect/callRoll(_:)``.
  let onRollCall = Callback<[NodeID]>()
  /// Hears of each new order with a label.
  let onLabel: Callback<OrderID> = Callback()
  private(set) var core: NodeCore
  private var observers: [@WriterActor (NodeUpdate) -> Void] = []
  private var effects: [NodeEffect] = []
  private(set) var connections: [ConnectionID: Connection] = [:]
  /// The traffic of connections that have ended.
  private(set) var formerTraffic = ConnectionTraffic()
  /// Connections to which messages were not sent because their queues were full; each is removed when it has room
  /// again.
  private var shedding: Set<ConnectionID> = []
  private var timer: (any DispatchSourceTimer)?
  private var timerDeadline: Timestamp?
  /// Entries to hand to the disk after the present events, or earlier when something else must follow them.
  private var toWrite = EntryBatch()
  /// Whether the store is about to close, so that nothing more from peers can be kept.
  private var isClosing = false
  /// Whether ``tidy()`` is scheduled.
  private var isTidying = false
  /// Entries to verify after the present events.
  private var toVerify: [VerificationPool.Job] = []
  /// The credit of the message that the core is handling.
  private var credit: Credit?
  private var history: HistoryKeeper
  /// Throwaway keys can produce any number of proofs, which must not fill the log.
  private var fraudWarnings = TokenBucket(TokenRate(perThousandSeconds: 10, burst: 100), now: .zero)
  /// The addresses to dial after a restart.
  private var addresses = AddressKeeper()
  /// Credits that are kept back because the store is behind.
  private(set) var parked: [Credit] = []
  private var settling = SettlingTrades()
  /// Our entry on its way to the disk, and when it was signed.
  var signedEntry: (sequence: UInt64, nanoseconds: Int64)?

  /// Nil until the node has begun.
  private(set) var transport: Transport?
  let store: EntryStore
  let pool: VerificationPool
  nonisolated let inbox = Mutex(Inbox())
  private nonisolated let resting: Atomic<Bool> = Atomic(false)
  let commands = PendingCommands()
  let labels: OrderLabels = OrderLabels()
  let writer: StoreWriter
  private let writeNotes: WriteNotes
  let server: FeedServer

  /// How many events, and how many bytes of entries and of messages, the writer takes at a time. Small batches keep the
  /// waiting short for everything else.
  private static let batchEventCount = 16
  private static let batchByteCount = 8 << 10

  /// The shortest time between two timers in milliseconds, whatever the core asks for.
  private static let shortestWait: TimeSpan = 5
  private static let peersPerMillisecondOfWait: Int = 10

  let instruments: NodeInstruments
  let watch: SettlementWatch
  let unreached: DialFailures
  var loggedVersionConflicts: Set<NodeID> = []

  init(
    configuration: NodeConfiguration, store: EntryStore, directory: DataDirectory, memory: MachineMemory,
    clock: NodeClock, logger: Logger, instruments: NodeInstruments
  ) {
    self.clock = clock
    writeNotes = WriteNotes(own: configuration.identity.nodeID, directory: directory, memory: memory, logger: logger)
    self.instruments = instruments
    watch = SettlementWatch(own: configuration.identity.nodeID, timers: instruments.settlementSteps)
    unreached = DialFailures(network: configuration.genesis.networkID, addresses: configuration.bootstrap)
    genesis = configuration.genesis
    own = configuration.identity.nodeID
    self.logger = logger
    self.store = store
    core = NodeCore(configuration, now: clock.now)
    let written = Callback<StoreWriter.Outcome>()
    let verified = Callback<[VerificationPool.Outcome]>()
    writer = StoreWriter(store: store, own: own, instruments: instruments) { written($0) }
    pool = VerificationPool(genesis: genesis, instruments: instruments, watch: watch) { verified($0) }
    history = HistoryKeeper(writer: writer, configuration: configuration, logger: logger, now: clock.now)
    server = FeedServer(writer: writer, refusals: instruments.historyRefusals)
    written.set { [weak self] outcome in
      switch outcome {
      case .durable(let sequence):
        memory.wrote(sequence)
        self?.post(.durable(sequence: sequence))
      case .failed(let why):
        self?.logger.error("cannot write entries to the database; retrying", metadata: ["why": "\(why)"])
        self?.post(.storeFailed(why))
      case .recovered:
        self?.logger.notice("the database is writable again")
        self?.post(.storeRecovered)
      case .drained: self?.releaseParked()
      }
    }
    verified.set { [weak self] outcomes in
      self?.logFaults(outcomes)
      self?.post(outcomes.map { .verified($0) })
    }
  }

  /// Has `observer` hear of what happens in the node. It holds up the writer, so it should only pass the news on.
  func observe(_ observer: @escaping @WriterActor (NodeUpdate) -> Void) { observers.append(observer) }

  /// Whether the node rests; from any thread.
  nonisolated var isResting: Bool { resting.load(ordering: .relaxed) }

  // MARK: Start and stop

  /// Restores the core from the store. Nothing is sent or written yet.
  func restore() throws {
    try restoreBulletins()
    try store.restore(into: &core, now: clock.now, logger: logger)
    settling.noteStart(of: core)
    for (order, label) in try store.orderLabels() { labels.note(label, of: order) }
  }

  /// Gives the core the stored bulletins, and deletes those that are damaged or obsolete. Peers have them too.
  private func restoreBulletins() throws(StoreError) {
    for stored in try store.bulletins() {
      guard let bytes = stored.bytes, Bulletin.name(of: bytes) == stored.name,
        let content = try? BulletinContent(decoding: bytes)
      else {
        logger.warning("a stored profile or proof is damaged; fetching it again")
        deleteBulletin(named: stored.name)
        continue
      }
      if let obsolete = core.restore(content) { deleteBulletin(named: obsolete.name) }
    }
  }

  /// Begins to trade over `transport`. Peers may have connected before; what they sent is handled from here on.
  ///
  /// - Parameters:
  ///   - listenPort: where the transport accepts peers.
  ///   - known: addresses from an earlier run, the most trusted first.
  func begin(transport: Transport, listenPort: UInt16, known: [PeerAddress]) {
    handle(.listening(port: listenPort))
    for address in known { core.restore(address, now: clock.now) }
    core.finishRestore(now: clock.now, into: &effects)
    announce(.beginning)
    handle(.timer)
    self.transport = transport
    performAll()
    drain()
  }

  /// Finishes open proposals, for at most `seconds`, then closes connections and store.
  nonisolated func stop(seconds: Int) async {
    post(.stop)
    await waitUntil(atMost: .seconds(seconds)) { ($0.state == .stopping && $0.hasFinished) || $0.state == .frozen }
    await waitUntil(atMost: .seconds(1)) { !$0.isSayingGoodbye }
    await WriterActor.run { timer?.cancel() }
    await transport?.shutdown()
    await WriterActor.run { isClosing = true }
    writer.syncAfterCommits { store in
      do {
        try store.close()
      } catch {
        logger.error("could not close the database", metadata: ["error": "\(error)"])
      }
    }
  }

  // MARK: Input

  /// Hands an event to the writer; from any thread.
  nonisolated func post(_ event: NodeEvent) { post([.event(event)]) }

  nonisolated func post(_ inputs: [Input]) {
    let mustSchedule = inbox.withLock { inbox in
      for input in inputs { inbox.add(input) }
      return !exchange(&inbox.isScheduled, with: true)
    }
    if mustSchedule { WriterActor.post { self.drain() } }
  }

  /// Gives the core an event ahead of those that were posted, also before the node has begun.
  func handle(_ event: NodeEvent) {
    take(.event(event))
    if transport != nil, !effects.isEmpty { performAll() }
  }

  /// Handles one batch of inputs, and schedules the next behind whatever else waits in the queue.
  private func drain() {
    let started = MonotonicTime.nanoseconds
    defer { instruments.writerTurn.recordNanoseconds(MonotonicTime.nanoseconds - started) }
    let (inputs, hasMore) = inbox.withLock { inbox in
      let batch = inbox.takeBatch(events: Self.batchEventCount, byteCount: Self.batchByteCount)
      inbox.isScheduled = batch.hasMore
      return batch
    }
    for input in inputs where !(isClosing && input.isFromPeer) { take(input) }
    performAll()
    addresses.keep(core.keptAddresses, by: writer, now: clock.now, logger: logger)
    if hasMore {
      WriterActor.post { self.drain() }
    } else {
      tidy()
    }
  }

  private func take(_ input: Input) {
    let now = clock.now
    switch input {
    case .event(.loaded(let feed)) where core.feeds.feed(of: feed.author) != nil:
      timeRebuild { core.handle(.loaded(feed), now: now, into: &effects) }
    case .event(let event):
      if case .durable(let sequence) = event { timeOwnEntry(sequence) }
      if case .bulletinVerified(.success(let bulletin), _) = event, bulletin.slot == .heartbeat {
        clock.hear(bulletin.time)
      }
      if case .timer = event, writer.isBusy { core.handle(.storeBusy, now: now, into: &effects) }
      core.handle(event, now: now, into: &effects)
    case .verified(let outcome):
      if case .success = outcome.result, outcome.entry.author != own { clock.hear(outcome.entry.time) }
      core.handle(outcome.event, now: now, into: &effects)
      outcome.credit.release()
    case .connected(let connection):
      connections[connection.id] = connection
      if let event = connection.openingEvent { core.handle(event, now: now, into: &effects) }
    case .dialed(let connection, let address):
      core.handle(.dialed(address, node: connection.remoteNode), now: now, into: &effects)
    case .message(let message, _, let credit):
      if let time = message.clock { clock.hear(time) }
      core.handle(.received(credit.connection.id, message), now: now, into: &effects)
      self.credit = credit
      performEffects()
      self.credit = nil
      if writer.isOverBound { parked.append(credit) } else { credit.release() }
    case .writable(let connection):
      guard shedding.remove(connection.id) != nil else { return }
      core.handle(.drained(connection.id), now: now, into: &effects)
    case .disconnected(let connection):
      connections[connection.id] = nil
      formerTraffic = formerTraffic + connection.traffic
      shedding.remove(connection.id)
      server.disconnected(connection.id)
      announce(.disconnected(connection: connection.id))
      core.handle(.disconnected(connection.id), now: now, into: &effects)
    }
  }

  // MARK: Effects

  private func announce(_ update: NodeUpdate) {
    for observer in observers { observer(update) }
  }

  private func performAll() {
    performEffects()
    // Each use of the property would copy the whole core.
    let core = core
    let trades = settling.take(from: core)
    let due = core.nextWake
    writeNotes.follow(isFeedEndKnown: core.isFeedEndKnown, obstacle: core.obstacle(now: clock.now), writer: writer)
    if !trades.isEmpty { announce(.settled(trades)) }
    history.trimWhenDue(now: clock.now)
    if !toVerify.isEmpty {
      pool.check(toVerify, isCallerIdle: !inbox.withLock { $0.isScheduled })
      toVerify = []
    }
    scheduleTimer(for: due)
    changes.signal()
  }

  private func performEffects() {
    while !effects.isEmpty {
      for effect in exchange(&effects, with: []) { perform(effect) }
    }
    keepEntries()
  }

  /// Adds to the log of activity. What an observer adds for one of our entries shares the commit of that entry.
  func log(_ activity: [StoredActivity]) {
    toWrite.append(activity.map(StoredHistory.activity))
    if !activity.isEmpty { toWrite.isDue = true }
  }

  /// Hands the entries so far to the disk.
  func keepEntries() { toWrite.write(to: writer) }

  private nonisolated func releaseParked() {
    WriterActor.post {
      for credit in self.parked { credit.release() }
      self.parked = []
    }
  }

  private func perform(_ effect: NodeEffect) {
    settling.note(effect)
    switch effect {
    case .send(let connection, let message, let priority):
      guard connections[connection]?.send(message, priority: priority.transport) == .shed else { return }
      instruments.shed[priority.metricLabel].increment()
      shedding.insert(connection)
    case .verify(let entry):
      guard let credit else { preconditionFailure("an entry is to be verified that did not come in a message") }
      credit.hold()
      toVerify.append(VerificationPool.Job(entry: entry, credit: credit))
    case .verifyProof(let proof, let peer):
      let credit = credit
      credit?.hold()
      pool.check(proof) { [weak self] verdict in
        self?.post(.proofVerified(proof, from: peer, verdict: verdict))
        credit?.release()
      }
    case .collect(let found): collect(found)
    case .places(let id, let order):
      if let key = commands.key(of: id) { toWrite.place(order, under: key) }
      guard let label = commands.label(of: id) else { return }
      labels.note(label, of: order)
      toWrite.note(label, of: order)
      onLabel(order)
    case .lieApart(let bid, let isApart): toWrite.note(StoredPieces(order: bid, mayLieApart: isApart))
    case .persist(let entry, let operations):
      note(entry, operations)
      if entry.author == own {
        pool.trust(entry, operations: operations)
        settling.noteProposals(in: operations, board: core.board)
        announce(.wrote(entry, operations))
        if core.state == .recovering { announce(.foundOwnEntry) }
      }
      toWrite.append(entry, isOwn: entry.author == own)
    case .commit: toWrite.isDue = true
    case .prune(let author, let first):
      keepEntries()
      writer.prune(author, below: first)
    case .persistProof(let proof):
      instruments.frauds[proof.kind.name].increment()
      logger.log(
        level: fraudWarnings.spend(1, now: clock.now) ? .warning : .debug,
        "a node was proven to have committed fraud; its feed is frozen",
        metadata: ["author": "\(proof.author)", "kind": "\(proof.kind.name)", "sequence": "\(proof.sequence)"])
      keepEntries()
      writer.keep(proof)
    case .changeHistory(let change): toWrite.append(history.rows(for: change))
    case .queryHistory(let query):
      keepEntries()
      ask(query)
    case .verifyReceipts(let receipts, let connection):
      pool.check(receipts: receipts) { [weak self] in self?.post(.receiptsVerified($0, connection: connection)) }
    case .serve(let connection, let request, let ranges):
      keepEntries()
      if let open = connections[connection] { server.serve(open, id: connection, request: request, ranges: ranges) }
    case .greeted(let node, let delivery):
      announce(.greeted(node, delivery))
    case .heard(let message, let node): announce(.heard(message, from: node))
    case .verifyBulletin(let bytes, let connection):
      pool.check(bulletin: bytes) { [weak self] in self?.post(.bulletinVerified($0, connection: connection)) }
    case .keepBulletin(let bulletin):
      save(bulletin)
      if let profile = bulletin.signedProfile { announce(.profile(profile)) }
    case .dropBulletin(let bulletin): deleteBulletin(named: bulletin.name)
    case .profileRefused(let reason): logger.error("could not publish the profile", metadata: ["why": "\(reason)"])
    case .callRoll(let nodes): onRollCall(nodes)
    case .restChanged(let state):
      toWrite.isDue = true
      resting.store(state == .resting, ordering: .relaxed)
      transport?.setRefusesConnections(state == .resting)
      announce(.restChanged(state))
    case .dial(let address): dial(address)
    case .disconnect(let connection, let cause):
      instruments.disconnects[cause.metricLabel].increment()
      connections[connection]?.close(cause.description)
      if cause == .versionConflict { logVersionConflicts() }
      announce(.disconnected(connection: connection))
    case .reply(let id, let result): commands.answer(id, result)
    case .rotated(let id, let result): commands.answer(id, result)
    }
  }

  private func ask(_ query: HistoryQuery) {
    switch query {
    case .lookUp(let authors): history.lookUp(authors) { [weak self] in self?.post($0) }
    case .load(let author): history.load(author, now: clock.now) { [weak self] in self?.post($0) }
    case .serveReceipts(let request, _, let connection):
      guard let open = connections[connection], let credit else { return }
      // The credit keeps a peer from piling up requests.
      credit.hold()
      history.serve(request, to: open) { credit.release() }
    }
  }

  private func scheduleTimer(for due: Timestamp) {
    // A timer that fires too early sets the next one. Resetting it here would happen with nearly every event.
    if let armed = timerDeadline, armed <= due { return }
    timerDeadline = due
    timer?.cancel()
    let source = DispatchSource.makeTimerSource(queue: WriterActor.executor.queue)
    // A timer visits every peer, so a server lets more come due in between.
    let shortestWait = max(Self.shortestWait, TimeSpan(connections.count / Self.peersPerMillisecondOfWait))
    source.schedule(deadline: .now() + .milliseconds(Int(clamping: max(shortestWait, due - clock.now))))
    source.setEventHandler { @Sendable [weak self] in
      guard let self else { return }
      WriterActor.assumeIsolated {
        self.timerDeadline = nil
        self.take(.event(.timer))
        self.performAll()
      }
    }
    source.resume()
    timer = source
  }
}

/// Questions that fill or empty the core's caches, and decide nothing.
extension NodeRuntime {
  /// Orders that are hashed at a time, which takes less than a millisecond.
  private static let tidiedOrderCount = 128

  /// Works on the book's digest while the writer is idle: hashes a few of the changed orders, then checks for inputs.
  /// Nobody waits for the digest, so entries that are being verified come first, too.
  private func tidy() {
    guard !isTidying, pool.isIdle, !core.reduceDigestBacklog(by: Self.tidiedOrderCount) else { return }
    isTidying = true
    WriterActor.post {
      self.isTidying = false
      if !self.inbox.withLock({ $0.isScheduled }) { self.tidy() }
    }
  }

  func bookDigest() -> Digest? { core.presentBookDigest() }

  func takeChanges() -> ChangeLog { core.takeChanges() }

  func explain(_ order: OrderID) -> MatchExplanation? { core.explain(order, now: clock.now) }

  func refusal(ofTrying command: OrderCommand) -> CommandRefusal? { core.refusal(ofTrying: command, now: clock.now) }
}
