import Logging
import Market
import NodeCore
import NodeCrypto
import Settlement
import Synchronization

/// Tells the core what the machine can sell and what is sold, and offers again the hours that a lease releases by
/// ending early.
///
/// The lease runtime reports changes. Each report costs O(1) and reaches the core in the order of the calls.
/// ``StandingRuntime`` calls the methods that change offers, one at a time and before it plans, so that the two never
/// offer the same hours.
final class SupplyRuntime: NodeFeature {
  static let settingsSections: [any SettingsSection.Type] = [OfferPolicy.self]

  private struct State {
    var areLeasesRestored = false
    /// The sales whose released hours are still to be offered again.
    var awaitingRelisting: [TradeID: Terms] = [:]
    /// The sales among them for which a refusal has been logged.
    var refused: Set<TradeID> = []
    var journal: RelistingJournal
    /// The revision of the placements that are on disk.
    var savedRevision: Int
  }

  private let node: NodeRuntime
  private let logger: Logger
  private let placementJournal: PlacementJournal
  private let state: Mutex<State>

  /// - Throws: when the journal in the data directory cannot be read.
  init(_ context: NodeContext) throws {
    node = context.node
    logger = context.logger
    placementJournal = PlacementJournal(context.directory, logger: logger)
    let placements = try placementJournal.load()
    state = Mutex(State(journal: try RelistingJournal(context.directory), savedRevision: placements.revision))
    report(.placementsRestored(placements))
  }

  // MARK: Reports, from any thread

  func report(_ event: SupplyEvent) { WriterActor.post { [node] in node.handle(.supply(event)) } }

  /// The lease of a sale that was reported as sold has ended early, at `time`. Purchases and repeated
  /// reports are ignored. Report it again after each restart.
  func leaseEnded(_ trade: TradeID, terms: Terms, at time: Timestamp) {
    guard terms.buyer != node.own, node.clock.now < terms.end else { return }
    // Under one lock, so that whoever sees the release in the core also finds it waiting here, and the other way round.
    state.withLock { state in
      if !state.journal.contains(trade) { state.awaitingRelisting[trade] = terms }
      report(.leaseEnded(trade, at: time))
    }
  }

  /// All sales and ends from before the start have been reported. Until then offers are left as they are: one that
  /// relists released hours would look like overselling.
  func leasesRestored() {
    state.withLock { $0.areLeasesRestored = true }
  }

  // MARK: Changing offers, one call at a time

  /// Whether offers may be changed: ``leasesRestored()`` has been called.
  var isReady: Bool { state.withLock { $0.areLeasesRestored } }

  /// Gives another machine to the leases that have not started and cannot run on their own.
  @WriterActor func moveStrandedLeases() {
    let moves = node.core.strandedLeaseMoves(now: node.clock.now)
    node.handle(.supply(.moveLeases(moves)))
    for move in moves {
      logger.notice(
        "a lease has moved to another machine", metadata: ["lease": "\(move.trade.short())", "to": "\(move.machine)"])
    }
  }

  /// Writes down the machines of offers and leases, if they have changed.
  func savePlacements() async throws {
    let saved = state.withLock { $0.savedRevision }
    let changed = await node.read { core, _ in core.machine.placements.revision == saved ? nil : core.machine.placements
    }
    guard let changed else { return }
    try placementJournal.save(changed)
    state.withLock { $0.savedRevision = changed.revision }
  }

  /// Whether any released hours are still to be offered again.
  var hasHoursToRelist: Bool { state.withLock { !$0.awaitingRelisting.isEmpty } }

  /// The offers that ``relist(except:)`` has placed, as far as the store still has their keys.
  func relistedOffers() throws -> Set<OrderID> {
    let keys = state.withLock { $0.journal.trades }.map { IdempotencyKey(relisting: $0).digest }
    return Set(try keys.compactMap { try node.store.orderKey($0)?.order })
  }

  /// Offers again what leases have released of offers that were placed by hand.
  ///
  /// - Parameter standingOffers: the orders that standing offers have placed. The planner sells those hours by itself.
  /// - Returns: whether an offer was placed.
  /// - Throws: when the store cannot be read or the journal cannot be written.
  func relist(except standingOffers: Set<OrderID>) async throws -> Bool {
    var hasPlaced = false
    for (trade, terms) in state.withLock({ $0.awaitingRelisting }).sorted(by: { $0.key < $1.key }) {
      if standingOffers.contains(terms.offer) {
        stopWaiting(for: trade)
        continue
      }
      let key = IdempotencyKey(relisting: trade)
      // The key is stored with the offer, so it tells of an offer that a crash has kept out of the journal.
      if try node.store.orderKey(key.digest) != nil {
        try recordRelisted(trade, terms: terms)
        continue
      }
      switch await node.read({ core, now in core.relisting(of: trade, now: now) }) {
      case .postponed: continue
      case .dropped: stopWaiting(for: trade)
      case .place(let offer, let machine):
        guard await place(offer, on: machine, relisting: trade, under: key) else { continue }
        hasPlaced = true
        try recordRelisted(trade, terms: terms)
      }
    }
    return hasPlaced
  }

  private func place(_ offer: Offer, on machine: MachineName, relisting trade: TradeID, under key: IdempotencyKey) async
    -> Bool
  {
    switch await node.submit(.place(.offer(offer), placement: OrderPlacement(machine: machine)), under: key) {
    case .success(let id):
      logger.info(
        "the remaining hours of an ended lease are on sale again",
        metadata: ["lease": "\(trade.short())", "offer": "\(id.short())"])
      return true
    case .failure(let refusal):
      guard state.withLock({ $0.refused.insert(trade).inserted }) else { return false }
      logger.warning(
        "cannot put the remaining hours of an ended lease back on sale yet; retrying",
        metadata: ["lease": "\(trade.short())", "why": "\(refusal)"])
      return false
    }
  }

  private func recordRelisted(_ trade: TradeID, terms: Terms) throws {
    // The disk is written outside the lock, so that reports never wait for it.
    var journal = state.withLock { $0.journal }
    try journal.record(trade, leaseEnd: terms.end, now: node.clock.now)
    state.withLock { [journal] in $0.journal = journal }
    stopWaiting(for: trade)
  }

  private func stopWaiting(for trade: TradeID) {
    state.withLock { state in
      state.awaitingRelisting[trade] = nil
      state.refused.remove(trade)
    }
  }
}
