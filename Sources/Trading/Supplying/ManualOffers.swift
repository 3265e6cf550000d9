import Market
import NodeCore
import NodeCrypto

/// Withdraws the offers that a machine cannot deliver, and brings back those that were placed by hand, together with
/// the hours that their leases release.
///
/// Two rules make a crash harmless. A withdrawal is saved before the order is cancelled. A replacement is placed under
/// an idempotency key that follows from the saved offers, so the store reveals one that was not recorded. While the
/// file cannot be written, undeliverable offers are still withdrawn, but nothing comes back.
struct ManualOffers: Sendable {
  enum Step {
    case review
    case reduced(OrderID)
    case suspend(OrderID)
    case relist
    case resumeAll
    case resume(original: OrderID, previous: ResumptionStep?)
    case placed(original: OrderID, by: ResumptionStep)
    case cancelForOwner(OrderID)
    case cancelledForOwner
    /// Continues once the order is not open.
    case cancel(OrderID, then: [SupplyStep])
    case cancelled(then: [SupplyStep])
    /// A sold-out offer cannot be cancelled, so its leases are marked instead.
    case retire(original: OrderID, [OrderID])
    case retired(original: OrderID)
    case forget(original: OrderID)
    /// Continues once the file is up to date.
    case save(then: [SupplyStep])
    case saved(then: [SupplyStep])
    case publish
  }

  /// How long hours that were freed for an offer of the owner's are kept for it.
  private static let roomMilliseconds: TimeSpan = 5000

  private var offers: [SuspendedOffer]
  private var savedOffers: [SuspendedOffer]
  private var relisted: [TradeID: Timestamp]
  /// The original offers for which a refusal has been logged.
  private var refused: Set<OrderID> = []
  private var roomKeptUntil = Timestamp.zero

  init(_ offers: [SuspendedOffer], relisted: [TradeID: Timestamp]) {
    self.relisted = relisted
    self.offers = offers
    savedOffers = offers
  }

  var pendingKeys: [Digest] { offers.map(\.nextKey) }

  func hasWithdrawn(_ id: OrderID) -> Bool { offers.contains { $0.withdrawn.contains(id) } }

  mutating func adopt(_ placed: [Digest: OrderID], _ context: SupplyContext) -> [SupplyStep] {
    var steps: [SupplyStep] = []
    for offer in offers {
      if let id = placed[offer.nextKey] { steps += record(id, replacing: offer.original, context) }
    }
    return steps + [.manual(.save(then: []))]
  }

  /// What still fits beside the owner's new offer comes back afterwards.
  mutating func makeRoom(bySuspending ids: [OrderID], now: Timestamp) -> [SupplyStep] {
    if !ids.isEmpty { roomKeptUntil = now + Self.roomMilliseconds }
    return ids.map { .manual(.suspend($0)) }
  }

  mutating func take(_ step: Step, _ context: SupplyContext, standing: StandingOffers) -> [SupplyStep] {
    switch step {
    case .review: return review(context, standing: standing.orders)
    case .reduced(let id):
      // An offer cannot shrink below what it has sold, for example. Cancelling it leaves its leases as they are.
      guard case .failure = context.result else { return [] }
      return [.manual(.cancel(id, then: []))]
    case .suspend(let id):
      withdraw(id, context)
      return [.manual(.save(then: [])), .manual(.cancel(id, then: [.log(.suspended(id))]))]
    case .relist:
      guard context.time >= roomKeptUntil else { return [] }
      for id in context.market.resumption.offersToRelist(standing: standing.orders, now: context.time) {
        withdraw(id, context)
      }
      return [.manual(.save(then: [.manual(.resumeAll)]))]
    case .resumeAll:
      return offers.map { .manual(.resume(original: $0.original, previous: nil)) }
    case .resume(let original, let previous):
      return resume(original, after: previous, context, standing: standing.orders)
    case .placed(let original, let step):
      let again = SupplyStep.manual(.resume(original: original, previous: step))
      switch context.result {
      // The old offer has sold more at the last moment.
      case .failure(.suspended): return [again]
      case .failure(let refusal): return note(refusal, of: original)
      case .success(let id):
        return record(id, replacing: original, context) + [.manual(.save(then: [again]))]
      }
    case .cancelForOwner(let id): return cancelForOwner(id, context)
    case .cancelledForOwner:
      guard case .failure(let refusal) = context.result else { return [] }
      return [.fail(.refused(refusal))]
    case .cancel(let id, let steps): return [.submit(.cancel(id)), .manual(.cancelled(then: steps))]
    case .cancelled(let steps):
      switch context.result {
      case .success, .failure(.noSuchOrder), .failure(.alreadyTraded): return steps
      case .failure(let refusal): return [.fail(.refused(refusal))]
      }
    case .retire(let original, let orders):
      for trade in orders.flatMap(context.market.ownOffers.committedSales) { relisted[trade.id] = trade.terms.end }
      relisted = relisted.filter { context.time < $0.value }
      return [.perform(.save(.relisted(relisted))), .manual(.retired(original: original))]
    case .retired(let original): return context.isSaved ? [.manual(.forget(original: original))] : []
    case .forget(let original):
      refused.remove(original)
      offers.removeAll { $0.original == original }
      return [.manual(.save(then: []))]
    case .save(let steps):
      guard offers != savedOffers else { return steps }
      return [.manual(.publish), .perform(.save(.suspended(offers))), .manual(.saved(then: steps))]
    case .saved(let steps):
      guard context.isSaved else { return [] }
      savedOffers = offers
      return steps
    case .publish: return [.tell(.suspended(offers, relisted: Set(relisted.keys)))]
    }
  }

  // MARK: Withdrawing

  private func review(_ context: SupplyContext, standing: Set<OrderID>) -> [SupplyStep] {
    guard context.market.machine.needsReview else { return [.manual(.relist)] }
    var steps: [SupplyStep] = []
    for (order, gpus) in context.market.ownOffers.overpromised(now: context.time, yielding: standing) {
      guard case .offer(var offer) = order.body, !offer.timeInForce.isImmediate else { continue }
      if !standing.contains(order.id), offer.tier == .firm {
        steps.append(.manual(.suspend(order.id)))
      } else if gpus >= offer.minimumGPUs {
        offer.gpus = gpus
        steps += [.submit(.amend(order.id, .offer(offer))), .manual(.reduced(order.id))]
      } else {
        steps.append(.manual(.cancel(order.id, then: [])))
      }
    }
    // Once the market's own review finds nothing, proposals are no longer checked one by one.
    return steps + [.manual(.relist), .tell(.reviewOffers(yielding: standing))]
  }

  private mutating func withdraw(_ id: OrderID, _ context: SupplyContext) {
    if let index = context.market.resumption.suspendedOfferIndex(of: id) {
      offers[index].withdraw(id)
    } else {
      offers.append(SuspendedOffer(original: id))
    }
  }

  private func cancelForOwner(_ id: OrderID, _ context: SupplyContext) -> [SupplyStep] {
    guard let offer = offers.first(where: { $0.withdrawn.contains(id) }) else {
      return [.submit(.cancel(id)), .manual(.cancelledForOwner)]
    }
    let orders = offer.withdrawn + offer.currentReplacements.map(\.id)
    let open = orders.filter { context.market.ownOffers.canStillSell($0, now: context.time) }
    // A replacement that the owner has amended can have replacements of its own.
    let amended = offer.currentReplacements.map(\.id).filter(hasWithdrawn)
    let retiring = amended.map(Step.cancelForOwner) + [.retire(original: offer.original, orders)]
    return open.reduce(retiring.map(SupplyStep.manual)) { [.manual(.cancel($1, then: $0))] }
  }

  // MARK: Resuming

  private mutating func resume(
    _ original: OrderID, after previous: ResumptionStep?, _ context: SupplyContext, standing: Set<OrderID>
  ) -> [SupplyStep] {
    guard offers == savedOffers, let index = offers.firstIndex(where: { $0.original == original }) else { return [] }
    let step = context.market.resumption.step(for: offers[index], standing: standing, now: context.time)
    // An order that cannot be cancelled would otherwise hold up all other offers.
    guard step != previous else { return [] }
    let again = [SupplyStep.manual(.resume(original: original, previous: step))]
    switch step {
    case .wait: return []
    case .expired: return [.manual(.forget(original: original))]
    case .refused(let violation): return note(.policy(violation), of: original)
    case .displace(let id): return [.manual(.cancel(id, then: again))]
    case .withdraw(let id):
      if offers[index].withdrawn.contains(id) { return [.manual(.cancel(id, then: again))] }
      offers[index].withdraw(id)
      return [.manual(.save(then: [.manual(.resume(original: original, previous: nil))]))]
    case .place(let replacement, var placement):
      placement.original = original
      let command = OrderCommand.place(.offer(replacement), placement: placement)
      return [.submit(command, key: offers[index].nextKey), .manual(.placed(original: original, by: step))]
    }
  }

  private mutating func record(_ id: OrderID, replacing original: OrderID, _ context: SupplyContext) -> [SupplyStep] {
    guard let index = offers.firstIndex(where: { $0.original == original }),
      let body = context.market.ownOrderState(id, now: context.time)?.order.body
    else { return [] }
    offers[index].replacements.append(SuspendedOffer.Replacement(id: id, gpus: body.gpus, window: body.window))
    refused.remove(original)
    return [.log(.resumed(id, original: original))]
  }

  private mutating func note(_ refusal: CommandRefusal, of original: OrderID) -> [SupplyStep] {
    refused.insert(original).inserted ? [.log(.notResumed(original, refusal))] : []
  }
}

extension SuspendedOffer {
  /// The idempotency key of its next replacement.
  fileprivate var nextKey: Digest {
    Blake2b.hash(Array("p2pnode/resuming-key/v1\0\(original.hex) \(replacements.count)".utf8))
  }
}
