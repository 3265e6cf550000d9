import Dispatch
import Foundation
import Gossip
import Logging
import Market
import NIOCore
import NodeCore
import NodeCrypto
import NodeFiles
import Records
import Settlement
import Store
import Synchronization
import Transport

/// The core with its I/O around it: one writer takes events and carries out effects; everything slow happens elsewhere.
///
/// | stage | where |
/// |---|---|
/// | decryption, framing, entries out of messages and their ids | event loops |
/// | operations, signatures | ``VerificationPool``, all cores |
/// | applying, matching | `queue`, one at a time |
/// | disk | ``StoreWriter``, group commit |
///
/// Each received message holds ``Credit`` of its connection's window until it is dealt with, so a node that cannot keep
/// up slows its peers down instead of using more memory.
final class NodeRuntime: @unchecked Sendable {
  let genesis: Genesis
  let own: NodeID
  let logger: Logger

  /// The writer's queue. The properties below are used on this queue only.
  let queue = DispatchQueue(label: "p2pnode.writer")
  var core: NodeCore
  private var effects: [NodeEffect] = []
  private(set) var connections: [UInt64: Connection] = [:]
  /// The traffic of connections that have ended.
  private(set) var formerTraffic = ConnectionTraffic()
  /// Connections to which messages were not sent because their queues were full; each is removed when it has room
  /// again.
  private var shedding: Set<UInt64> = []
  private var timer: (any DispatchSourceTimer)?
  private var timerDeadline: Timestamp?
  private var stopWaiters: [CheckedContinuation<Void, Never>] = []
  /// Entries to hand to the disk after the present events, or earlier when something else must follow them.
  private var toWrite = EntryBatch()
  /// Whether ``tidy()`` is scheduled.
  var isTidying = false
  /// Entries to verify after the present events.
  private var toVerify: [VerificationPool.Job] = []
  /// The credit of the message that the core is handling.
  private var credit: Credit?
  /// When the core is restored because of a proof of fraud.
  private var rebuild = RebuildSchedule()
  /// The addresses to dial after a restart.
  private var addresses = AddressKeeper()
  /// Credits that are kept back because the store is behind.
  private(set) var parked: [Credit] = []
  /// Trades of which it is not known yet whether they are settled.
  private var settling = SettlingTrades()
  /// The node's leases. Set once, before the first event.
  weak var leases: LeaseRuntime?
  /// The node's relaying and reachability. Set once, before the first event.
  weak var relays: RelayRuntime?
  /// The own entry on its way to the disk, and when it was signed.
  var signedEntry: (sequence: UInt64, nanoseconds: Int64)?

  /// Set once, before the first event.
  private(set) var transport: Transport?
  let store: EntryStore
  private(set) var pool: VerificationPool!
  let inbox = Mutex(Inbox())
  let commands = PendingCommands()
  private(set) var writer: StoreWriter!
  private let writeNotes: WriteNotes
  private(set) var server: FeedServer!

  /// How many events, and how many bytes of entries and of messages, the writer takes at a time. Small batches keep the
  /// waiting short for everything else.
  private static let batchEventCount = 16
  private static let batchByteCount = 8 << 10

  /// The shortest time between two timers in milliseconds, whatever the core asks for.
  private static let shortestWait: Int64 = 5

  let instruments: NodeInstruments
  let watch: SettlementWatch
  let unreached: DialFailures

  init(
    configuration: NodeConfiguration, store: EntryStore, directory: DataDirectory, memory: MachineMemory,
    logger: Logger, instruments: NodeInstruments
  ) {
    writeNotes = WriteNotes(own: configuration.identity.nodeID, directory: directory, memory: memory, logger: logger)
    self.instruments = instruments
    watch = SettlementWatch(own: configuration.identity.nodeID, timers: instruments.settlementSteps)
    unreached = DialFailures(network: configuration.genesis.networkID, addresses: configuration.bootstrap)
    genesis = configuration.genesis
    own = configuration.identity.nodeID
    self.logger = logger
    self.store = store
    core = NodeCore(configuration, now: Self.now)
    writer = StoreWriter(store: store, own: own, instruments: instruments) { [weak self] outcome in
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
    pool = VerificationPool(genesis: configuration.genesis, instruments: instruments, watch: watch) {
      [weak self] outcomes in
      self?.logFaults(outcomes)
      self?.post(outcomes.map { .verified($0) })
    }
    server = FeedServer(writer: writer, refusals: instruments.historyRefusals)
  }

  /// The node's clock.
  static var now: Timestamp { NodeClock.now }

  // MARK: Start and stop

  /// Restores the core from the store. Nothing is sent or written yet.
  func restore() async throws {
    try await onQueue {
      try self.restoreBulletins()
      try self.store.restore(into: &self.core, logger: self.logger)
    }
  }

  /// Begins to trade over `transport`. Peers may have connected before; what they sent is handled from here on.
  ///
  /// - Parameters:
  ///   - listenPort: where the transport accepts peers.
  ///   - known: addresses from an earlier run, the most trusted first.
  func begin(transport: Transport, listenPort: UInt16, known: [PeerAddress]) async {
    await onQueue {
      self.transport = transport
      self.core.listens(on: listenPort)
      for address in known { self.core.learn(address, now: Self.now) }
      self.core.finishRestore(now: Self.now, into: &self.effects)
      if let limits = self.leases?.ledger.start(self.core) {
        self.core.handle(.creditLimits(limits), now: Self.now, into: &self.effects)
      }
      self.core.handle(.timer, now: Self.now, into: &self.effects)
      self.performAll()
      self.drain()
    }
  }

  /// Finishes open proposals, for at most `seconds`, then closes connections and store.
  func stop(seconds: Int) async {
    post(.stop)
    await withCheckedContinuation { continuation in
      queue.async {
        self.stopWaiters.append(continuation)
        self.resumeStopped(force: false)
        self.queue.asyncAfter(deadline: .now() + .seconds(seconds)) { self.resumeStopped(force: true) }
      }
    }
    await onQueue {
      self.timer?.cancel()
      self.timer = nil
    }
    await transport?.shutdown()
    writer.syncAfterCommits { store in
      do {
        try store.close()
      } catch {
        logger.error("could not close the database", metadata: ["error": "\(error)"])
      }
    }
  }

  private func resumeStopped(force: Bool) {
    guard force || (core.state == .stopping && core.hasFinished) || core.state == .frozen else { return }
    for waiter in stopWaiters { waiter.resume() }
    stopWaiters = []
  }

  // MARK: Input

  /// Hands an event to the writer; from any thread.
  func post(_ event: NodeEvent) { post([.event(event)]) }

  func post(_ inputs: [Input]) {
    let mustSchedule = inbox.withLock { inbox in
      for input in inputs { inbox.add(input) }
      defer { inbox.isScheduled = true }
      return !inbox.isScheduled
    }
    if mustSchedule { queue.async { self.drain() } }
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
    for input in inputs { take(input) }
    performAll()
    resumeStopped(force: false)
    addresses.keep(core.keptAddresses, by: writer, now: Self.now, logger: logger)
    if hasMore {
      queue.async { self.drain() }
    } else {
      tidy()
    }
  }

  private func take(_ input: Input) {
    let now = Self.now
    switch input {
    case .event(let event):
      if case .durable(let sequence) = event { timeOwnEntry(sequence) }
      core.handle(event, now: now, into: &effects)
    case .verified(let outcome):
      if case .success = outcome.result, outcome.entry.author != own { NodeClock.hear(outcome.entry.time) }
      core.handle(outcome.event, now: now, into: &effects)
      outcome.credit.release()
    case .connected(let connection):
      connections[connection.id.rawValue] = connection
      if let event = connection.openingEvent { core.handle(event, now: now, into: &effects) }
    case .dialed(let connection, let address):
      core.handle(.dialed(address, node: connection.remoteNode), now: now, into: &effects)
    case .message(let message, _, let credit):
      core.handle(.received(credit.connection.id.rawValue, message), now: now, into: &effects)
      self.credit = credit
      performEffects()
      self.credit = nil
      if writer.isOverBound { parked.append(credit) } else { credit.release() }
    case .writable(let connection):
      guard shedding.remove(connection.id.rawValue) != nil else { return }
      core.handle(.drained(connection.id.rawValue), now: now, into: &effects)
    case .disconnected(let connection):
      connections[connection.id.rawValue] = nil
      formerTraffic = formerTraffic + connection.traffic
      shedding.remove(connection.id.rawValue)
      server.disconnected(connection.id.rawValue)
      relays?.post(.disconnected(connection: connection.id.rawValue))
      core.handle(.disconnected(connection.id.rawValue), now: now, into: &effects)
    }
  }

  // MARK: Effects

  private func performAll() {
    performEffects()
    let trades = settling.take(from: core)
    if !trades.isEmpty { leases?.ledger.settled(trades) }
    rebuildWhenDue()
    writeNotes.follow(isFeedEndKnown: core.isFeedEndKnown, obstacle: core.obstacle(now: Self.now), writer: writer)
    if !toVerify.isEmpty {
      pool.check(toVerify)
      toVerify = []
    }
    scheduleTimer()
  }

  private func performEffects() {
    while !effects.isEmpty {
      let batch = effects
      effects = []
      for effect in batch { perform(effect) }
    }
    keepEntries()
  }

  /// Hands the entries so far to the disk.
  func keepEntries() { toWrite.write(to: writer) }

  private func releaseParked() {
    queue.async {
      for credit in self.parked { credit.release() }
      self.parked = []
    }
  }

  private func perform(_ effect: NodeEffect) {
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
      pool.check(proof) { [weak self] isValid in
        self?.post(.proofVerified(proof, from: peer, isValid: isValid))
        credit?.release()
      }
    case .collect(let found): collect(found)
    case .places(let id, let order):
      if let key = commands.key(of: id) { toWrite.place(order, under: key) }
    case .lieApart(let bid, let isApart): toWrite.note(StoredPieces(order: bid, mayLieApart: isApart))
    case .persist(let entry, let operations):
      note(entry, operations)
      settling.note(operations)
      if entry.author == own {
        settling.noteProposals(in: operations, board: core.board)
        if operations.contains(where: \.placesOffer) { leases?.noteOffer() }
      }
      if entry.author == own, core.state == .recovering { leases?.ledger.foundOwnEntry() }
      toWrite.append(entry, isOwn: entry.author == own)
    case .prune(let author, let first):
      keepEntries()
      writer.prune(author, below: first)
    case .persistProof(let proof):
      instruments.frauds[proof.kind.name].increment()
      logger.warning(
        "a node was proven to have committed fraud; its feed is frozen",
        metadata: ["author": "\(proof.author)", "kind": "\(proof.kind.name)", "sequence": "\(proof.sequence)"])
      keepEntries()
      writer.keep(proof)
    case .rebuild: rebuild.isWanted = true
    case .serve(let connection, let request, let ranges):
      keepEntries()
      if let open = connections[connection] { server.serve(open, id: connection, request: request, ranges: ranges) }
    case .greeted(let node, let delivery, let version):
      leases?.ledger.post(.greeted(node, delivery, LedgerVersion(announced: version)))
      if let peer = core.peer(node), peer.hasGreeted { relays?.greeted(peer) }
    case .heard(.relay(let bytes), let node): relays?.received(bytes, from: node)
    case .heard(let message, let node): leases?.heard(message, from: node)
    case .verifyBulletin(let bytes, let connection):
      pool.check(bulletin: bytes) { [weak self] in self?.post(.bulletinVerified($0, connection: connection)) }
    case .keepBulletin(let bulletin):
      save(bulletin)
      if let profile = bulletin.signedProfile { leases?.ledger.post(.profile(profile)) }
    case .dropBulletin(let bulletin): deleteBulletin(named: bulletin.name)
    case .profileRefused(let reason): logger.error("could not publish the profile", metadata: ["why": "\(reason)"])
    case .dial(let address): dial(address)
    case .disconnect(let connection, let cause):
      instruments.disconnects[cause.metricLabel].increment()
      connections[connection]?.close(cause.description)
      relays?.post(.disconnected(connection: connection))
    case .reply(let id, let result): commands.answer(id, result)
    case .rotated(let id, let result): commands.answer(id, result)
    }
  }

  /// Restores the core from the store, without what proofs of fraud have voided, when that is due. Everything that was
  /// handed to the disk before is written first.
  private func rebuildWhenDue() {
    guard rebuild.isDue(now: Self.now), core.storeTrouble == nil else { return }
    let started = Self.now
    let startedNanoseconds = MonotonicTime.nanoseconds
    var isWhole = true
    do {
      try writer.syncAfterCommits { store in
        Result { try store.restore(into: &self.core, logger: self.logger) }
      }.get()
    } catch {
      isWhole = false
      logger.error("could not restore from the database", metadata: ["error": "\(error)"])
    }
    core.finishRestore(now: Self.now, into: &effects)
    rebuild.done(started: started, ended: Self.now, isWhole: isWhole)
    instruments.rebuilds.increment()
    instruments.rebuild.recordNanoseconds(MonotonicTime.nanoseconds - startedNanoseconds)
    performEffects()
  }

  private func scheduleTimer() {
    let due = min(Self.nextWake(of: &core), rebuild.next ?? .maximum)
    // A timer that fires too early sets the next one. Setting it anew here would happen with nearly every event.
    if let armed = timerDeadline, armed <= due { return }
    timerDeadline = due
    timer?.cancel()
    let source = DispatchSource.makeTimerSource(queue: queue)
    source.schedule(deadline: .now() + .milliseconds(Int(clamping: max(Self.shortestWait, due - Self.now))))
    source.setEventHandler { [weak self] in
      guard let self else { return }
      self.timerDeadline = nil
      self.take(.event(.timer))
      self.performAll()
    }
    source.resume()
    timer = source
  }
}
