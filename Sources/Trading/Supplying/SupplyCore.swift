import Market
import NodeCore
import Standing

/// Decides what is on sale, and reconciles the node's offers with that.
///
/// A driver calls ``begin(_:)``, and then executes the effects of ``next(after:market:now:)`` one at a time. The market
/// keeps trading in between, so each step looks at it again. The order of the steps keeps an hour from being offered
/// twice, and decides who gets it:
///
/// 1. Interruptible leases make way, and claims take their hours.
/// 2. A power event withdraws its hours. That depends on no file.
/// 3. Silent buyers lose their reservations, stranded leases move, and the store reveals the offers that were placed but
///    not recorded.
/// 4. Offers that a machine cannot deliver are withdrawn.
/// 5. Offers placed by hand get their hours back.
/// 6. Standing offers sell the remainder, in each of their tiers.
package struct SupplyCore: Sendable {
  enum Step {
    case start(SupplyRequest)
    case shed(SupplyInputs)
    case countWithdrawal(gpuSeconds: Int64)
    /// Records the offers that were placed but not recorded, and continues only if that succeeds.
    case recover(then: [SupplyStep])
    case adopt(then: [SupplyStep])
    case makeRoom(for: Offer)
    case reviewOwnHours(SupplyInputs)
    case moveLeases
    case plan(SupplyInputs)
    case savePlacements
    case placementsSaved(revision: Int)
  }

  /// How often all offers are reviewed while the inputs stay the same. A review after each sale would let a burst of
  /// sales use up a standing offer's changes for the hour.
  package static let planningMilliseconds: TimeSpan = 5000
  /// The market waits while steps are taken.
  private static let maximumStepsAtOnce = 16

  /// The result of the latest request.
  package private(set) var outcome = SupplyOutcome()
  package private(set) var standing: StandingOffers
  private var manual: ManualOffers
  private var resales = ResaleOffers()
  /// The steps that wait, the next one last.
  private var agenda: [SupplyStep] = []
  private var previousInputs: SupplyInputs?
  private var plannedAt = Timestamp.zero
  private var seenReleaseCount: Int = 0
  private var savedPlacementRevision: Int

  package init(_ files: SupplyFiles) {
    standing = StandingOffers(files.standing)
    manual = ManualOffers(files.suspended, relisted: files.relisted)
    savedPlacementRevision = files.placements.revision
  }

  package var isIdle: Bool { agenda.isEmpty }

  /// Starts a request. The previous one must be finished.
  package mutating func begin(_ request: SupplyRequest) {
    precondition(isIdle, "two requests at once would offer the same hours")
    outcome = SupplyOutcome()
    agenda = [.core(.start(request))]
  }

  /// The next effect, given the answer to the previous one; nil when the request is finished.
  package mutating func next(after answer: SupplyAnswer, market: NodeCore, now: Timestamp) -> SupplyEffect? {
    if case .failed(let reason) = answer { fail(.storage(reason)) }
    let context = SupplyContext(market: market, time: now, answer: answer)
    for _ in 0..<Self.maximumStepsAtOnce {
      var following: [SupplyStep] = []
      switch agenda.popLast() {
      case nil: return nil
      case .perform(let effect): return effect
      case .fail(let failure): fail(failure)
      case .core(let step): following = take(step, context)
      case .resale(let step): following = resales.take(step, context)
      case .manual(let step): following = manual.take(step, context, standing: standing)
      case .standing(let step): following = standing.take(step, context)
      }
      agenda += following.reversed()
    }
    return .pause
  }

  private mutating func fail(_ failure: SupplyFailure) { outcome.failure = outcome.failure ?? failure }

  private mutating func take(_ step: Step, _ context: SupplyContext) -> [SupplyStep] {
    switch step {
    case .start(.reconcile(let inputs)): return reconcile(inputs, context)
    case .start(.cancel(let id)):
      let cancelling = [SupplyStep.manual(.cancelForOwner(id))]
      guard manual.hasWithdrawn(id) else { return cancelling }
      return context.obstacle == nil ? [.core(.recover(then: cancelling))] : [.fail(.notWriting)]
    case .start(.makeRoom(let offer)): return [.core(.recover(then: [.core(.makeRoom(for: offer))]))]
    case .shed(let inputs): return inputs.powerEvent.map { withdrawals(for: $0, inputs, context) } ?? []
    case .countWithdrawal(let gpuSeconds):
      if case .failure(let refusal) = context.result { return [.fail(.refused(refusal))] }
      outcome.withdrawnGPUSeconds += gpuSeconds
      return []
    case .recover(let steps):
      if let obstacle = context.obstacle { return standing.isInUse ? [.fail(.refused(obstacle))] : [] }
      return [.perform(.lookUp(standing.pendingKeys + manual.pendingKeys)), .core(.adopt(then: steps))]
    case .adopt(let steps):
      guard case .found(let placed) = context.answer else { return [] }
      standing.adopt(placed)
      return manual.adopt(placed, context) + steps
    case .makeRoom(let offer):
      outcome.displaced = context.market.resumption.offersGivingWay(to: offer, now: context.time)
      return manual.makeRoom(bySuspending: outcome.displaced, now: context.time)
    case .reviewOwnHours(let inputs):
      guard resales.areKnown else { return [] }
      let moving: [SupplyStep] = inputs.cluster == nil ? [] : [.core(.moveLeases)]
      let planning: [SupplyStep] = inputs.canPlan ? [.core(.plan(inputs))] : []
      let lapsed = context.market.lapsedReservations(now: context.time)
      let releasing: [SupplyStep] = lapsed.isEmpty ? [] : [.tell(.reservationsLapsed(lapsed))]
      return releasing + moving + [
        .manual(.publish), .core(.recover(then: [.standing(.adoptRecovered(inputs)), .manual(.review)] + planning)),
      ]
    case .moveLeases:
      let moves = context.market.ownOffers.strandedLeaseMoves(now: context.time)
      return [.tell(.moveLeases(moves))] + moves.map { .log(.moved($0)) }
    case .plan(let inputs):
      plannedAt = context.time
      outcome.hasPlanned = true
      return [.standing(.plan(inputs)), .standing(.save)]
    case .savePlacements:
      let placements = context.market.machine.placements
      guard placements.revision != savedPlacementRevision else { return [] }
      return [.perform(.save(.placements(placements))), .core(.placementsSaved(revision: placements.revision))]
    case .placementsSaved(let revision):
      if context.isSaved { savedPlacementRevision = revision }
      return []
    }
  }

  private mutating func reconcile(_ inputs: SupplyInputs, _ context: SupplyContext) -> [SupplyStep] {
    let hasChanged = previousInputs.map(inputs.differs) ?? true
    if hasChanged || inputs.isUrgent { standing.forgetChanges() }
    previousInputs = inputs
    let releaseCount = context.market.machine.releaseCount
    let hasNewHours = exchange(&seenReleaseCount, with: releaseCount) != releaseCount
    let isDue =
      inputs.isUrgent || hasChanged || hasNewHours || abs(context.time - plannedAt) >= Self.planningMilliseconds

    var steps: [SupplyStep] = []
    let policy = inputs.effectivePolicy
    if policy != context.market.offerPolicy { steps.append(.tell(.policy(policy))) }
    if let ledger = inputs.ledger {
      steps += Interruptions(inputs: inputs, standing: standing, context: context).steps(for: ledger)
      steps.append(.resale(.review(ledger)))
    }
    if isDue { steps += [.core(.shed(inputs)), .core(.reviewOwnHours(inputs))] }
    return steps + [.core(.savePlacements)]
  }

  private func withdrawals(for event: PowerEvent, _ inputs: SupplyInputs, _ context: SupplyContext) -> [SupplyStep] {
    let genesis = context.market.genesis
    let end = genesis.slot(startingFrom: event.until)
    let slots = SlotRange(start: min(genesis.slot(startingFrom: context.time), end), end: end)
    let supplies = standing.supplies(from: context.market.ownOffers.supply(now: context.time), inputs)
    var steps: [SupplyStep] = []
    for (name, supply) in supplies.sorted(by: { $0.key < $1.key }) where event.machines?.contains(name) ?? true {
      for change in supply.withdrawals(before: end) {
        let unsold = change.id.map { supply.repeatsFirmOffers($0) ? 0 : supply.unsold(of: $0, in: slots) } ?? 0
        steps.append(.submit(change.command(on: name)))
        steps.append(.core(.countWithdrawal(gpuSeconds: unsold * genesis.slotMilliseconds.seconds)))
      }
    }
    return steps
  }
}

extension SupplyInputs {
  /// Whether the offers have to follow at once.
  fileprivate func differs(from old: SupplyInputs) -> Bool {
    machine != old.machine || cluster != old.cluster || powerEvent != old.powerEvent
      || pricing.offers != old.pricing.offers
  }
}
