import Market
import NodeCore
import NodeCrypto
import Standing
import Supplying

/// What the owner and the clock ask of the supply core.
extension StandingRuntime {
  /// The offers and sales of each machine as they are now.
  func currentSupplies() async -> [MachineName: Supply] {
    let found = await node.read { core, now in core.ownOffers.supply(now: now) }
    return await supply.core.standing.supplies(from: found, inputs)
  }

  /// Whether a standing offer has placed an order.
  @WriterActor func keeps(_ order: OrderID) -> Bool { supply.core.standing.keeps(order) }

  /// Cancels an order for the owner, including a suspended offer.
  func cancel(_ order: OrderID) async throws {
    let isOffer = await node.read { core, now in core.ownOrderState(order, now: now)?.order.side == .offer }
    guard isOffer else {
      _ = try await node.submit(.cancel(order)).get()
      return
    }
    // Between two steps, so that an offer cannot be suspended, and later come back, while it is being cancelled.
    let outcome = try await turns.run { await self.carryOut(.cancel(order)) }
    switch outcome.failure {
    case nil: break
    case .refused(let refusal): throw refusal
    case let failure?: throw Problem.notNow("The offer was not cancelled", "\(failure)")
    }
  }

  /// The offers that the node has placed by itself, and that a new order of the owner's would displace.
  func offersGivingWay(to command: OrderCommand) async -> [OrderID] {
    guard case .place(.offer(let offer), _, _) = command, leases.worker != nil else { return [] }
    return await node.read { core, now in core.resumption.offersGivingWay(to: offer, now: now) }
  }

  /// Suspends those offers, and returns them. An owner who offers the machine again after a drain must not be refused
  /// because the node has done so first.
  ///
  /// Every order passes through here, and a bid must not wait for this actor.
  nonisolated func makeRoom(for command: OrderCommand) async throws -> [OrderID] {
    guard case .place(.offer(let offer), _, _) = command, await !offersGivingWay(to: command).isEmpty else { return [] }
    let outcome = try await turns.run { await self.carryOut(.makeRoom(for: offer)) }
    if let failure = outcome.failure { throw failure }
    return outcome.displaced
  }

  /// Call it only in one of ``turns``.
  func carryOut(_ request: SupplyRequest) async -> SupplyOutcome {
    await supply.run(request) { try await self.save($0) }
  }

  private func save(_ record: StandingRecord) throws {
    journal.record = record
    try save()
  }

  func followIndex() async {
    var following = situation
    let now = clock.now
    let index = await index(of: following.soldClasses, since: now)
    following.follow(at: now) { index($0, now) }
    journal.followed = following.followed
  }
}
