import Gossip
import Logging
import Market
import NIOCore
import NodeAPI
import NodeCrypto
import Relaying
import Synchronization

/// Opens streams to nodes that cannot be dialled, by the best ``Path``, and explains why one fails.
final class PathFinder: NodeFeature {
  /// How long a plan lets a trial run if a relay would do, and if not.
  private static let briefTrialMs: TimeSpan = 1000
  private static let wholeTrialMs: TimeSpan = 8000
  /// Time for the other node to finish its half of the handshake.
  private static let trialLinger = TimeAmount.seconds(2)

  private let relays: RelayRuntime
  private let puncher: HolePuncher
  private let book = Mutex(PathBook())
  private let changes = ChangeSignal()

  init(_ context: NodeContext, relays: RelayRuntime) {
    self.relays = relays
    puncher = HolePuncher(relays: relays, answersCalls: context.settings.worker != nil)
    let caller = RollCaller(relays: relays)
    relays.node.onRollCall.set { nodes in Task { await caller.call(nodes) } }
    relays.onCut.set { cut in self.change(cut.peer) { $0.noteCut(by: cut.relay, now: self.now) } }
  }

  /// The public addresses of this node's router, as far as peers have named them.
  var publicHosts: [String] { relays.core.withLock { $0.publicHosts } }

  func run() async throws {
    await Periodic.run(every: .seconds(1)) { await self.puncher.listenOnIPv6IfRelaying() }
  }

  private var now: Timestamp { relays.clock.now }

  private func path(to peer: NodeID) -> Path { book.withLock { $0[peer] } }

  private func link(to peer: NodeID) -> RelayPeer? { relays.core.withLock { $0.peer(peer) } }

  private func change<Value: Sendable>(_ peer: NodeID, _ body: (inout Path) -> Value) -> Value {
    defer { changes.signal() }
    return book.withLock { $0.change(peer, now: now, body) }
  }

  // MARK: Streams

  /// - Parameter punches: whether the other node is a provider, which answers introductions.
  func openStream(
    to peer: NodeID, for purpose: CircuitPurpose, punches: Bool, on eventLoop: (any EventLoop)?
  ) async throws(StreamError) -> any Channel {
    guard punches else { return try await relays.openStream(to: peer, for: purpose, on: eventLoop) }
    if let stream = await punchedStream(to: peer, on: eventLoop) { return stream }
    startTrial(with: peer)
    do {
      let stream = try await relays.openStream(to: peer, for: purpose, on: eventLoop)
      // If this ends an outage, the next trial is due at once.
      noteStream(with: peer)
      startTrial(with: peer)
      return stream
    } catch {
      guard case .notRelayed = error else { throw error }
      await waitForTrial(with: peer, untilAgeMs: Self.wholeTrialMs)
      guard let stream = await punchedStream(to: peer, on: eventLoop) else { throw error }
      return stream
    }
  }

  private func punchedStream(to peer: NodeID, on eventLoop: (any EventLoop)?) async -> (any Channel)? {
    for _ in 1...Path.attemptsPerStream {
      guard let rendezvous = path(to: peer).rendezvous else { return nil }
      if let stream = await punch(to: peer, at: rendezvous, on: eventLoop) { return stream }
      change(peer) { $0.noteFailedPunch() }
    }
    return nil
  }

  private func punch(to peer: NodeID, at rendezvous: NodeAddress, on eventLoop: (any EventLoop)?) async -> (
    any Channel
  )? {
    do {
      let stream = try await puncher.openStream(to: peer, at: rendezvous, on: eventLoop)
      change(peer) { $0.notePunched(at: rendezvous) }
      return stream
    } catch {
      relays.logger.debug("could not punch a connection", metadata: ["node": "\(peer.short())", "why": "\(error)"])
      return nil
    }
  }

  func carriesOnlyShells(to peer: NodeID) -> Bool {
    let path = path(to: peer)
    return path.isLimited(now: now) && path.terms?.refusal == nil
  }

  func noteStream(with peer: NodeID) { change(peer) { $0.note(nil, now: now) } }

  /// Records why no stream could be opened, and returns the error to show.
  @discardableResult
  func noteFailure(_ error: StreamError, with peer: NodeID) async -> StreamError {
    let isRefused = if case .notRelayed = error { true } else { false }
    let isOnline = isRefused ? true : await relays.isAnswered(by: nil)
    let isPeerOnline = isRefused ? true : await relays.isAnswered(by: peer)
    let trouble: Path.Trouble = isPeerOnline ? .blocked("\(error)") : .unreachable("\(error)")
    change(peer) { $0.note(trouble, now: now) }
    return isOnline || isPeerOnline ? .noPath(trouble.text(about: peer)) : error
  }

  // MARK: Trials

  private func startTrial(with peer: NodeID) {
    guard change(peer, { $0.beginTrial(now: now) }) else { return }
    Task {
      let relay = try? await chooseRelay(to: peer)
      if let relay { await runTrial(with: peer, at: relay) }
      change(peer) { $0.endTrial(foundRelay: relay != nil, now: now) }
      if link(to: peer) != nil { await dialAgain(peer) }
    }
  }

  /// The owner of a node that has needed a relay may have opened its port since.
  private func dialAgain(_ peer: NodeID) async {
    let isLinkedDirectly = link(to: peer).map { $0.relay == nil } ?? false
    guard path(to: peer).relay != nil, !isLinkedDirectly else { return }
    _ = await relays.dial(peer, at: relays.node.reach(of: peer).addresses)
  }

  private func runTrial(with peer: NodeID, at relay: NodeAddress) async {
    let overIPv6 = puncher.rendezvous(with: relay.node, overIPv6: path(to: peer).terms?.ipv6)
    await withDiscardingTaskGroup { group in
      for case let rendezvous? in [overIPv6, relay] {
        group.addTask {
          guard let stream = await self.punch(to: peer, at: rendezvous, on: nil) else { return }
          stream.eventLoop.scheduleTask(in: Self.trialLinger) { stream.close(promise: nil) }
        }
      }
    }
  }

  /// Asks relays for their terms until one has no limit that matters now, and records the best.
  private func chooseRelay(to peer: NodeID) async throws(StreamError) -> NodeAddress {
    var best: (relay: NodeAddress, terms: RelayTerms?)?
    var reasons: [String] = []
    for relay in relays.routes(to: peer, reach: await relays.node.reach(of: peer)) {
      do {
        let terms = try await relays.terms(of: relay, to: peer)
        if best == nil || terms?.refusal == nil { best = (relay, terms) }
        if terms?.refusal == nil, terms?.transferBytes != 0 { break }
      } catch {
        reasons.append("relay \(relay.node.short()): \(error)")
      }
      relays.post(.relayFailed(relay.node))
    }
    guard let best else { throw .unreachable(reasons) }
    change(peer) { $0.note(best.terms, of: best.relay.node) }
    return best.relay
  }

  private func waitForTrial(with peer: NodeID, untilAgeMs ageMs: TimeSpan) async {
    guard let start = path(to: peer).trialStart else { return }
    await changes.waitUntil(atMost: .milliseconds(min(0, start - now) + ageMs)) {
      let path = path(to: peer)
      return path.rendezvous != nil || path.trialStart == nil
    }
  }

  // MARK: What owners are told

  /// Starts the trials that ``outlook(for:)`` would otherwise have to wait for.
  func prepare(for providers: Set<NodeID>) async {
    for provider in providers {
      Task { await dialAgain(provider) }
      if await needsRelay(to: provider) { startTrial(with: provider) }
    }
  }

  /// The path that a lease from a provider would have; nil if that is not known.
  func outlook(for provider: NodeID) async -> PathDocument? {
    guard await needsRelay(to: provider) else { return link(to: provider).map { _ in PathDocument(.direct) } }
    startTrial(with: provider)
    do { _ = try await chooseRelay(to: provider) } catch {
      return PathDocument(.unreachable("\(error)"), to: provider)
    }
    let terms = path(to: provider).terms
    let wouldRelayDo = terms?.refusal == nil && terms?.transferBytes != 0
    await waitForTrial(with: provider, untilAgeMs: wouldRelayDo ? Self.briefTrialMs : Self.wholeTrialMs)
    return PathDocument(expecting: path(to: provider), to: provider, now: now)
  }

  private func needsRelay(to provider: NodeID) async -> Bool {
    let isBehindRouter = await !relays.node.reach(of: provider).relays.isEmpty
    // The provider dials a reachable renter after the trade.
    if isBehindRouter, case .reachable = relays.core.withLock({ $0.reachability }) { return false }
    return link(to: provider).map { $0.relay != nil } ?? isBehindRouter
  }

  /// The path to the other party of a lease; nil if it is not known.
  func document(of peer: NodeID) -> PathDocument? {
    if isCutOff(from: peer) { return .cutOff(from: peer) }
    let path = path(to: peer)
    if let trouble = path.trouble(now: now) { return PathDocument(trouble, to: peer) }
    if let link = link(to: peer), link.relay == nil { return PathDocument(.direct) }
    return PathDocument(working: path, to: peer, now: now)
  }

  func isCutOff(from peer: NodeID) -> Bool {
    !relays.node.isResting && relays.core.withLock { $0.isCutOff(from: peer) }
  }
}
