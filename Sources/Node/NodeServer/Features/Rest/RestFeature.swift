import Coordination
import Gossip
import Hummingbird
import Logging
import Market
import NodeAPI
import NodeCore
import NodeMetrics
import Synchronization

/// Lets an idle renter's node rest, and wakes it for whatever needs the market.
@WriterActor
final class RestFeature: NodeFeature, RequestWaker {
  /// What requests share with the writer. Until the node has rested once, they need not wait for the writer.
  private struct Usage {
    var policy: RestPolicy
    var hasRested: Bool = false
  }

  nonisolated static let settingsSections: [any SettingsSection.Type] = [RestSettings.self]
  nonisolated static let metrics: [MetricDefinition] = [
    MetricDefinition("p2pnode_resting", .gauge, "1 while the node rests, and has no peers for that reason")
  ]
  private nonisolated static let reviewPause: Duration = .seconds(2)

  private nonisolated let context: NodeContext
  private nonisolated let gate: CatchUpGate
  private nonisolated let payments: AutomaticPayments
  private nonisolated let sources: [any WakeReasonSource]
  private nonisolated let usage: Mutex<Usage>
  private var restingSince: Timestamp?
  /// Whether the ledger wants to reach a node.
  private var isCalling: Bool = false
  /// Ends when the wallets have been read after a rest.
  private var walletRefresh: Task<Void, Never>?

  private nonisolated var node: NodeRuntime { context.node }
  private nonisolated var now: Timestamp { context.clock.now }

  /// - Parameter sources: those that are quickest to ask come first.
  init(_ context: NodeContext, gate: CatchUpGate, payments: AutomaticPayments, sources: [any WakeReasonSource]) async {
    self.context = context
    self.gate = gate
    self.payments = payments
    self.sources = sources
    let settings: RestSettings = context.settings.section()
    usage = Mutex(Usage(policy: RestPolicy(idleMilliseconds: settings.idleMilliseconds, now: context.clock.now)))
    node.observe { update in
      if case .restChanged(let state) = update { self.follow(state) }
    }
    await payments.ledger.observe { update in
      guard case .counterparties(let nodes) = update else { return }
      WriterActor.post { self.note(isCalling: !nodes.isEmpty) }
    }
  }

  func run() async throws { await Periodic.run(every: Self.reviewPause) { await self.review() } }

  func apply(_ settings: NodeSettings) async {
    usage.withLock { $0.policy.idleMilliseconds = settings.section(RestSettings.self).idleMilliseconds }
    await review()
  }

  // MARK: Resting

  private func review() async {
    let found = await findReason()
    // From the lock to the event there is no suspension, so a request that begins in between wakes the node after it.
    let (isDue, reason) = usage.withLock { usage in
      let isDue = usage.policy.review(found, now: now)
      usage.hasRested = usage.hasRested || isDue
      return (isDue, usage.policy.reason)
    }
    let isResting = node.core.restState == .resting
    if isDue, !isResting { node.handle(.rest) }
    if reason != nil, isResting { node.handle(.wake) }
    // Standing offers can follow the index.
    if reason == .provider, node.core.lacksPricesAfterRest { node.post(.fetchPrices) }
  }

  private func findReason() async -> WakeReason? {
    for source in sources {
      if let reason = await source.wakeReason() { return reason }
    }
    if context.isBootstrap || isAwaitingPeers { return .server }
    if context.transport.streamCount > 0 { return .lease }
    return node.core.wakeReason ?? (context.events.figures.listeners > 0 ? .client : nil)
  }

  /// Whether the owner has configured an address for others to dial, and no peer is connected yet.
  private var isAwaitingPeers: Bool {
    let hasChosenAddress = context.settings.listen?.isLoopback == false || context.settings.advertise != nil
    return hasChosenAddress && !context.listening.isLoopback && node.core.restState == .awake && node.core.peers.isEmpty
  }

  private func follow(_ state: RestState) {
    restingSince = state == .resting ? now : nil
    adjustPace()
    switch state {
    case .resting: context.logger.info("resting until something needs the market")
    case .waking:
      usage.withLock { $0.policy.noteUse(now: now) }
      walletRefresh = Task { [payments] in await payments.refresh() }
    case .awake: context.logger.info("caught up with the market after a rest")
    }
  }

  private func note(isCalling: Bool) {
    self.isCalling = isCalling
    adjustPace()
  }

  private func adjustPace() { context.pace.setSlow(restingSince != nil && !isCalling) }

  // MARK: Waking

  nonisolated func respond(
    needing need: API.Need, waitingAtMost limit: Duration, _ respond: () async throws -> Response
  ) async throws -> Response {
    guard need != .nothing else { return try await respond() }
    let hasRested = usage.withLock { usage in
      usage.policy.beginRequest()
      return usage.hasRested
    }
    defer { usage.withLock { $0.policy.endRequest(now: now) } }
    if hasRested { try await wake(for: need, waitingAtMost: limit) }
    return try await respond()
  }

  private func wake(for need: API.Need, waitingAtMost limit: Duration) async throws {
    if node.core.restState == .resting { node.handle(.wake) }
    guard need >= .book else { return }
    if need == .prices, node.core.lacksPricesAfterRest { node.post(.fetchPrices) }
    try await gate.wait(for: need == .prices ? .pricesOfRest : .endOfRest, atMost: limit)
    // A plan must not rest on the balance or the rate of a week ago either.
    await walletRefresh?.value
  }

  // MARK: Monitoring

  func addStatus(to status: inout StatusDocument) async {
    let reason = usage.withLock { $0.policy.reason }
    status.rest = RestDocument(
      .init(name: node.core.restState.rawValue), sinceMs: restingSince,
      awakeFor: reason.map { .init(name: $0.rawValue) }, lacksPrices: node.core.lacksPricesAfterRest)
  }

  nonisolated func samples() async -> [MetricSample] { [MetricSample("p2pnode_resting", isTrue: node.isResting)] }
}
