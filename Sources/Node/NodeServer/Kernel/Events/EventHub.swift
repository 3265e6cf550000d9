import Accounts
import Foundation
import Market
import NIOCore
import NodeAPI
import NodeCore
import NodeCrypto
import Synchronization

/// Sends the clients of `GET /v1/events` what happens in the node.
///
/// The core notes changes only while a client listens, and for some time after, so that a client can reconnect and
/// resume. The changes are collected several times a second, so several changes of one order in between are one event.
final class EventHub: Sendable {
  /// The most clients at a time.
  static let maximumListeners = 64
  /// How long the core still notes changes after the last client has left, so that a client can resume.
  static let resumableSpan = Duration.seconds(60)
  /// The shortest time between two collections, and the time between two looks at what only time changes.
  static let shortestPause = Duration.milliseconds(50)
  static let tick = Duration.seconds(1)
  /// The writer spends at most one part in this many of its time on making documents.
  static let pauseFactor = 10

  private struct State: Sendable {
    var log: EventLog
    var listeners: [UInt64: AsyncStream<Void>.Continuation] = [:]
    var nextListener: UInt64 = 0
    var isRunning = false
    var isClosed = false
    /// When the last client left.
    var idleSince = ContinuousClock.now
  }

  private let runtime: NodeRuntime
  private let status: StatusSource
  private let leases: (any LeaseDesk)?
  private let state: Mutex<State>
  /// Used on the writer's queue only, so nobody waits for this lock while documents are made.
  private let collector = Mutex(EventCollector())

  /// A hub for the events of `runtime` and of the node's `leases`.
  init(runtime: NodeRuntime, status: StatusSource, leases: (any LeaseDesk)?) {
    self.runtime = runtime
    self.status = status
    self.leases = leases
    state = Mutex(State(log: EventLog(start: Hex.encode(Sodium.randomBytes(count: 6)))))
  }

  // MARK: Listening

  /// A client's subscription, which ends with the last reference to it.
  final class Listener: Sendable {
    /// Gives a value whenever there may be new events, at least once in each ``EventHub/tick``, and ends with the node.
    let wakes: AsyncStream<Void>
    private let hub: EventHub
    private let number: UInt64

    fileprivate init(hub: EventHub, number: UInt64, wakes: AsyncStream<Void>) {
      self.hub = hub
      self.number = number
      self.wakes = wakes
    }

    deinit { hub.remove(number) }

    /// Ends ``wakes``.
    func cancel() { hub.remove(number) }
  }

  /// Subscribes a client, which gets all events from here on.
  ///
  /// - Throws: a problem when the node is stopping or has too many clients.
  func listen() async throws(Problem) -> Listener {
    let (wakes, continuation) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    let added = state.withLock { state -> Result<(UInt64, Bool), Problem> in
      guard !state.isClosed else { return .failure(Problem(.notWriting(.stopping))) }
      guard state.listeners.count < Self.maximumListeners else { return .failure(.tooManyListeners) }
      let number = state.nextListener
      state.nextListener += 1
      state.listeners[number] = continuation
      defer { state.isRunning = true }
      return .success((number, state.isRunning))
    }
    let (number, isRunning) = try added.get()
    let listener = Listener(hub: self, number: number, wakes: wakes)
    await runtime.read { core, now in self.begin(&core, now: now) }
    if !isRunning {
      // Taken before the client fetches the leases, so that it misses no change.
      let shown = await leaseDocuments()
      let accounts = await accountDocuments()
      let claims = await claimDocuments()
      Task { await self.run(leases: shown, accounts: accounts, claims: claims) }
    }
    continuation.yield()
    return listener
  }

  private func begin(_ core: inout NodeCore, now: Timestamp) {
    guard !core.notesChanges else { return }
    collector.withLock { $0.begin(&core, now: now) }
    state.withLock { $0.log.breakOff() }
  }

  private func remove(_ number: UInt64) {
    let continuation = state.withLock { state -> AsyncStream<Void>.Continuation? in
      let removed = state.listeners.removeValue(forKey: number)
      if state.listeners.isEmpty { state.idleSince = .now }
      return removed
    }
    continuation?.finish()
  }

  /// The position behind the event with `id`.
  func position(ofID id: String) -> UInt64? { state.withLock { $0.log.position(ofID: id) } }

  /// The next events for a client.
  func next(after position: UInt64?, filter: EventFilter) -> EventLog.Step {
    let step = state.withLock { $0.log.next(after: position, filter: filter) }
    if case .reset = step, position != nil { runtime.instruments.eventResets.increment() }
    return step
  }

  /// The number of clients, and how much the log holds.
  var figures: (listeners: Int, events: Int, byteCount: Int) {
    state.withLock { ($0.listeners.count, $0.log.count, $0.log.byteCount) }
  }

  /// A comment that keeps a connection open and tells the client its position.
  func heartbeat(at position: UInt64) -> ByteBuffer { state.withLock { $0.log.heartbeat(at: position) } }

  /// Ends all subscriptions; new ones are refused.
  func close() {
    let listeners = state.withLock { state in
      state.isClosed = true
      defer { state.listeners = [:] }
      return state.listeners
    }
    for continuation in listeners.values { continuation.finish() }
  }

  // MARK: Collecting

  private func run(leases: [LeaseDocument], accounts: [AccountDocument], claims: [ClaimDocument]) async {
    var leases = leases
    var accounts = accounts
    var claims = claims
    var nextTick = ContinuousClock.now
    while true {
      let started = ContinuousClock.now
      let isTick = started >= nextTick
      let (news, duration) = await runtime.read { core, now in self.collect(&core, now: now, isTick: isTick) }
      guard let news else { return }
      append(news)
      if isTick {
        nextTick = started + Self.tick
        append(await status.document(runtime))
        append(.leases, await leaseDocuments(), since: &leases)
        append(.accounts, await accountDocuments(), since: &accounts)
        append(.claims, await claimDocuments(), since: &claims)
      }
      if isTick || !news.isEmpty { wake() }
      try? await Task.sleep(for: max(Self.shortestPause, duration * Self.pauseFactor))
    }
  }

  /// The new events, and how long it took to collect them; nil instead of events when no client needs them any more.
  private func collect(_ core: inout NodeCore, now: Timestamp, isTick: Bool) -> ([EventCollector.News]?, Duration) {
    let isOver = state.withLock { state in
      guard state.isClosed || (state.listeners.isEmpty && .now - state.idleSince > Self.resumableSpan) else {
        return false
      }
      state.isRunning = false
      return true
    }
    return collector.withLock { collector in
      guard !isOver else {
        core.notesChanges = false
        collector = EventCollector()
        return (nil, .zero)
      }
      let started = ContinuousClock.now
      var news = collector.changes(&core, now: now)
      if isTick { news += collector.tick(&core, now: now) }
      return (news, .now - started)
    }
  }

  private func append(_ news: [EventCollector.News]) {
    let encoded = news.map { ($0, $0.json) }
    state.withLock { state in
      for (news, json) in encoded {
        switch news {
        case .book(let event): state.log.append(.book, gpuClass: event.gpuClass, json: json)
        case .trade(let trade): state.log.append(.trades, gpuClass: trade.gpuClass, json: json)
        case .order: state.log.append(.orders, json: json)
        case .peers: state.log.append(.peers, json: json)
        case .owner: state.log.append(.owners, json: json)
        case .lost: state.log.breakOff()
        }
      }
    }
  }

  private func leaseDocuments() async -> [LeaseDocument] {
    await leases?.documents(nowMs: NodeRuntime.now.milliseconds) ?? []
  }

  private func accountDocuments() async -> [AccountDocument] {
    await runtime.leases?.ledger.read { $0.documents() } ?? []
  }

  private func claimDocuments() async -> [ClaimDocument] { await runtime.leases?.ledger.portfolio.claims() ?? [] }

  /// The documents that are new or changed.
  private func append<Document: Encodable & Hashable & Sendable>(
    _ topic: EventTopic, _ documents: [Document], since before: inout [Document]
  ) {
    let changed = Set(documents).subtracting(before)
    before = documents
    let lines = documents.filter(changed.contains).map(EventCollector.json)
    guard !lines.isEmpty else { return }
    state.withLock { state in for json in lines { state.log.append(topic, json: json) } }
  }

  private func append(_ document: StatusDocument) {
    let json = EventCollector.json(document)
    state.withLock { $0.log.append(.status, json: json) }
  }

  private func wake() {
    let listeners = state.withLock { $0.listeners }
    for continuation in listeners.values { continuation.yield() }
  }
}

extension EventCollector {
  /// A document in one line.
  static func json(_ document: some Encodable) -> Data {
    do {
      return try NodeJSON.encode(document)
    } catch {
      preconditionFailure("a document does not encode: \(error)")
    }
  }
}

extension EventCollector.News {
  /// The event's document in one line.
  fileprivate var json: Data {
    switch self {
    case .book(let document): EventCollector.json(document)
    case .trade(let document): EventCollector.json(document)
    case .order(let document): EventCollector.json(document)
    case .peers(let count): EventCollector.json(PeersEventDocument(peers: count))
    case .owner(let document): EventCollector.json(document)
    case .lost: Data()
    }
  }
}
