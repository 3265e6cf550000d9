import Logging
import Market
import NodeCore
import NodeCrypto
import NodeFiles

/// Withdraws the offers that the machine cannot deliver, and brings back those that were placed by hand.
///
/// Two rules make a crash harmless. A withdrawal is in the journal before the order is cancelled. A replacement is
/// placed under an idempotency key that follows from the journal, so the store reveals one that was not recorded.
///
/// ``StandingRuntime`` makes one call at a time, so that the two never offer the same hours.
actor OfferSuspender {
  /// How long hours that were freed for an offer of the owner's are kept for it, in milliseconds.
  private static let roomMilliseconds: Int64 = 5000

  private let node: NodeRuntime
  private let logger: Logger
  private var journal: SuspensionJournal
  /// The original offers for which a refusal has been logged.
  private var refused: Set<OrderID> = []
  private var roomKeptUntil = Timestamp.zero

  /// - Throws: when the journal in the data directory cannot be read.
  init(node: NodeRuntime, directory: DataDirectory, logger: Logger) throws {
    self.node = node
    self.logger = logger
    journal = try SuspensionJournal(directory)
  }

  /// Whether any offer is suspended, or has been and has not expired.
  var isInUse: Bool { !journal.offers.isEmpty }

  /// Brings the offers in line with the machine. It does nothing while the node cannot write.
  ///
  /// - Parameter standing: the orders that standing offers have placed. The planner replaces those by itself.
  /// - Throws: when a change fails. The next call continues from there.
  func followMachine(standing: Set<OrderID>) async throws {
    await publish()
    guard await node.canChangeOffers() else { return }
    try await recordUnrecordedReplacements()
    for (order, gpus) in await review(yielding: standing) {
      if standing.contains(order.id) {
        try await reduce(order, to: gpus)
      } else if !order.body.timeInForce.isImmediate {
        try await suspend(order.id)
      }
    }
    if node.clock.now >= roomKeptUntil {
      for original in journal.offers.map(\.original) { try await resume(original, standing: standing) }
    }
    // Once the review finds nothing, proposals are no longer checked one by one.
    _ = await review(yielding: standing)
  }

  /// The offers that promise more than the machine has, with the GPUs that each can keep.
  @WriterActor private func review(yielding standing: Set<OrderID>) -> [(offer: Order, gpus: Int32)] {
    node.handle(.supply(.reviewOffers(yielding: standing)))
    return node.core.machine.needsReview ? node.core.overpromised(now: node.clock.now, yielding: standing) : []
  }

  /// Cancels an order for the owner. For a suspended offer, that includes its replacements and the hours that wait.
  func cancel(_ id: OrderID) async throws {
    guard let index = journal.offers.firstIndex(where: { $0.withdrawn.contains(id) }) else {
      _ = try await node.submit(.cancel(id)).get()
      return
    }
    guard await node.canChangeOffers() else {
      throw Problem.notNow("The offer was not cancelled", "the node cannot make changes right now; `status` shows why")
    }
    try await recordUnrecordedReplacements()
    let offer = journal.offers[index]
    for order in offer.withdrawn + offer.currentReplacements.map(\.id) { try await cancelIfOpen(order) }
    try await change { $0.remove(at: index) }
  }

  /// Suspends offers so that the owner can place one for their hours. What still fits afterwards comes back.
  func makeRoom(bySuspending offers: [OrderID]) async throws {
    guard await node.canChangeOffers() else { return }
    try await recordUnrecordedReplacements()
    for id in offers { try await suspend(id) }
    roomKeptUntil = node.clock.now + Self.roomMilliseconds
  }

  // MARK: Withdrawing

  private func reduce(_ order: Order, to gpus: Int32) async throws {
    if case .offer(var offer) = order.body, gpus >= offer.minimumGPUs {
      offer.gpus = gpus
      if case .success = await node.submit(.amend(order.id, .offer(offer))) { return }
    }
    // An offer cannot shrink below what it has sold, for example. Cancelling it leaves its leases as they are.
    try await cancelIfOpen(order.id)
  }

  private func suspend(_ id: OrderID) async throws {
    let index = await node.read { core, _ in core.suspendedOfferIndex(of: id) }
    try await change { offers in
      if let index {
        offers[index].withdraw(id)
      } else {
        offers.append(SuspendedOffer(original: id))
      }
    }
    try await cancelIfOpen(id)
    logger.notice("an offer is suspended until the machine can deliver it", metadata: ["offer": "\(id.short())"])
  }

  private func cancelIfOpen(_ id: OrderID) async throws {
    switch await node.submit(.cancel(id)) {
    case .success, .failure(.noSuchOrder), .failure(.alreadyTraded): break
    case .failure(let refusal): throw refusal
    }
  }

  // MARK: Resuming

  private func resume(_ original: OrderID, standing: Set<OrderID>) async throws {
    guard let index = journal.offers.firstIndex(where: { $0.original == original }) else { return }
    var previous: ResumptionStep?
    while true {
      let offer = journal.offers[index]
      let step = await node.read { core, now in core.resumptionStep(for: offer, standing: standing, now: now) }
      // An order that cannot be cancelled would otherwise hold up all other offers.
      guard step != previous else { return }
      previous = step
      switch step {
      case .wait: return
      case .expired:
        refused.remove(original)
        return try await change { $0.remove(at: index) }
      case .refused(let violation): return logRefusal(.policy(violation), of: original)
      case .displace(let id): try await cancelIfOpen(id)
      case .withdraw(let id):
        try await change { $0[index].withdraw(id) }
        try await cancelIfOpen(id)
      case .place(let replacement, let machine):
        let command = OrderCommand.place(.offer(replacement), placement: OrderPlacement(machine: machine))
        switch await node.submit(command, under: IdempotencyKey(resuming: offer)) {
        case .success(let id): try await record(id, as: .offer(replacement), at: index)
        case .failure(let refusal): return logRefusal(refusal, of: original)
        }
      }
    }
  }

  private func recordUnrecordedReplacements() async throws {
    for (index, offer) in journal.offers.enumerated() {
      guard let id = try node.store.orderKey(IdempotencyKey(resuming: offer).digest)?.order,
        let body = await node.read({ core, now in core.ownOrderState(id, now: now)?.order.body })
      else { continue }
      try await record(id, as: body, at: index)
    }
  }

  private func record(_ id: OrderID, as body: OrderBody, at index: Int) async throws {
    let replacement = SuspendedOffer.Replacement(id: id, gpus: body.gpus, window: body.window)
    try await change { $0[index].replacements.append(replacement) }
    let original = journal.offers[index].original
    refused.remove(original)
    logger.notice(
      "hours of a suspended offer are on sale again",
      metadata: ["offer": "\(id.short())", "replaces": "\(original.short())"])
  }

  private func logRefusal(_ refusal: CommandRefusal, of original: OrderID) {
    guard refused.insert(original).inserted else { return }
    logger.warning(
      "cannot put a suspended offer back on sale yet; retrying",
      metadata: ["offer": "\(original.short())", "why": "\(refusal)"])
  }

  // MARK: The journal

  private func change(_ edit: (inout [SuspendedOffer]) -> Void) async throws {
    var offers = journal.offers
    edit(&offers)
    if offers != journal.offers { try journal.save(offers) }
    await publish()
  }

  private func publish() async {
    await node.handle(.supply(.suspended(journal.offers)))
  }
}
