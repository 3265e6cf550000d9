import Foundation
import NIOCore
import NodeAPI
import NodeCore
import NodeCrypto
import Synchronization

/// Sends the clients of `GET /v1/events` what happens in the node.
///
/// A topic is followed from when a client asks for it until some time after the last client has left, so that a client can
/// reconnect and resume. A quiet node reports a change at once. A busy one pauses between two collections, so several
/// changes of one order in between are one event.
final class EventHub: Sendable {
  /// The most clients at a time.
  static let maximumListeners = 64
  /// How long the sources are still followed after the last client has left, so that a client can resume.
  static let resumableSpan = Duration.seconds(60)
  /// The average time between two collections with events, and by how much a burst of them may run ahead of that.
  static let averagePause = Duration.milliseconds(50)
  static let burst = Duration.seconds(1)
  /// The time between two looks at what only time changes.
  static let tick = Duration.seconds(1)
  /// The writer spends at most one part in this many of its time on making documents.
  static let pauseFactor = 10

  private struct State: Sendable {
    var log: EventLog
    var listeners: [UInt64: AsyncStream<Void>.Continuation] = [:]
    var nextListener: UInt64 = 0
    var topics: Set<EventTopic> = []
    /// Ends when the sources have caught up with the last change of ``topics``.
    var transition: Task<Void, Never>?
    var followers: [Task<Void, Never>] = []
    var isClosed = false
    /// When the last client left.
    var idleSince = ContinuousClock.now
  }

  private let instruments: NodeInstruments
  private let state = Mutex(State(log: EventLog(start: Hex.encode(Sodium.randomBytes(count: 6)))))

  init(instruments: NodeInstruments) { self.instruments = instruments }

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
  func listen(to topics: Set<EventTopic>, of sources: [any EventSource]) async throws(Problem) -> Listener {
    let (wakes, continuation) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    let (number, transition) = try state.withLock { state throws(Problem) -> (UInt64, Task<Void, Never>?) in
      guard !state.isClosed else { throw Problem(.notWriting(.stopping)) }
      guard state.listeners.count < Self.maximumListeners else { throw .tooManyListeners }
      let number = state.nextListener
      state.nextListener += 1
      state.listeners[number] = continuation
      startFollowing(topics.subtracting(state.topics), of: sources, &state)
      return (number, state.transition)
    }
    let listener = Listener(hub: self, number: number, wakes: wakes)
    // Before the client fetches the present state, so that it misses no change.
    await transition?.value
    continuation.yield()
    return listener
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
    if case .reset = step, position != nil { instruments.eventResets.increment() }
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
      return exchange(&state.listeners, with: [:])
    }
    for continuation in listeners.values { continuation.finish() }
  }

  // MARK: Collecting

  private func startFollowing(_ added: Set<EventTopic>, of sources: [any EventSource], _ state: inout State) {
    guard !added.isEmpty else { return }
    let known = state.topics
    let concerned = sources.filter { !$0.topics.isDisjoint(with: added) }
    let beginning = Task { [previous = state.transition] in
      await previous?.value
      for source in concerned { await source.begin(added) }
      if known.isEmpty { self.state.withLock { $0.log.breakOff() } }
    }
    state.topics.formUnion(added)
    state.transition = beginning
    for source in concerned where source.topics.isDisjoint(with: known) {
      state.followers.append(Task { await self.follow(source, after: beginning) })
    }
    guard known.isEmpty else { return }
    Task {
      while !self.stopIfUnused() {
        try? await Task.sleep(for: Self.tick)
        for continuation in self.state.withLock({ $0.listeners }).values { continuation.yield() }
      }
    }
  }

  private func stopIfUnused() -> Bool {
    state.withLock { state in
      guard state.isClosed || (state.listeners.isEmpty && .now - state.idleSince > Self.resumableSpan) else {
        return false
      }
      state.topics = []
      state.transition = Task { [followers = exchange(&state.followers, with: [])] in
        for follower in followers { follower.cancel() }
        for follower in followers { await follower.value }
      }
      return true
    }
  }

  private func follow(_ source: any EventSource, after beginning: Task<Void, Never>) async {
    await beginning.value
    let changes = source.changes ?? ChangeSignal()
    // When the pauses that the collections so far have earned would be over.
    var restedAt = ContinuousClock.now
    while !Task.isCancelled {
      var isTick = true
      await changes.waitUntil(atMost: Self.tick) {
        let started = ContinuousClock.now
        let batch = await source.collect(isTick: isTick)
        let pause = max(batch.events.isEmpty ? .zero : Self.averagePause, (.now - started) * Self.pauseFactor)
        isTick = false
        publish(batch)
        restedAt = max(restedAt, started) + min(pause, Self.burst)
        if restedAt - Self.burst > .now { try? await Task.sleep(until: restedAt - Self.burst) }
        return Task.isCancelled
      }
    }
    await source.end()
  }

  private func publish(_ batch: EventBatch) {
    guard batch.isLost || !batch.events.isEmpty else { return }
    let lines = batch.events.map(\.json)
    let listeners = state.withLock { state in
      if batch.isLost { state.log.breakOff() }
      for (event, json) in zip(batch.events, lines) {
        state.log.append(event.topic, gpuClass: event.gpuClass, json: json)
      }
      return state.listeners
    }
    for continuation in listeners.values { continuation.yield() }
  }
}
