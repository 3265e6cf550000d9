import Accounts
import Leases
import Market

/// Promise 3: nobody pays for what a provider did not deliver.
struct DeliveryAudit {
  let world: World

  func check(_ papers: Papers) {
    for deal in world.deals where deal.renter.cheat == nil {
      world.require(
        papers.cost(of: deal) <= deal.terms.total.micros, .total, "\(deal) costs \(money(papers.cost(of: deal)))")
      checkReading(of: deal, papers)
      checkEnding(of: deal, papers)
      checkTerm(of: deal, papers)
      checkCancelledPart(deal, papers)
      checkClaimedHours(of: deal, papers)
      checkCollateral(of: deal, papers)
    }
    for (renter, provider) in world.honestAccounts where !provider.cheatedRenters.contains(where: renter.has) {
      let collected = world.miner.collectedMicros(from: renter, by: provider)
      let unsigned = world.deals(from: provider, to: renter).sum { unsignedEarnings(from: $0, papers) }
      let earned = papers.debits(of: renter, with: provider) + unsigned
      // A payout waits until it is worth its gas.
      let dust =
        papers.claims.contains { renter.has($0.claim.grantor) } ? provider.node?.wallets?.typicalCostMicros ?? 0 : 0
      world.require(
        collected, atMost: earned, allowing: [(.payoutDust, dust)], .advanceReturned,
        "\(provider) has \(money(collected)) of \(renter), and earned \(money(earned))")
    }
    world.honestOwners.filter { $0.settings.wallet != nil }.forEach(checkWithdrawal)
  }

  /// What a provider has billed for hours that ran or were kept for the renter, who has not signed for them.
  private func unsignedEarnings(from deal: Deal, _ papers: Papers) -> Int64 {
    guard let record = papers.leases[deal.trade] else { return 0 }
    let absence = record.ends.first { $0.end.reason == .renterAbsent }
    let keptReady = deal.sale.hours.part(to: absence?.end.time ?? .zero)
    let provided = deal.payable.union(deal.delivered).union(keptReady)
    let billed = min(record.reading?.gpuSeconds ?? 0, provided.gpuSeconds)
    return deal.micros(gpuSeconds: max(0, billed - papers.signedGPUSeconds(of: deal)))
  }

  /// A crash or a restore can undo an ending, and the renter's own signature can add to it.
  private func checkEnding(of deal: Deal, _ papers: Papers) {
    guard let plan = deal.endingPlan, let time = deal.givenBackAt, !deal.isSignedByHand,
      deal.renter.isUndisturbed(since: time), deal.renter.restoredAt ?? .zero < deal.soldAt
    else { return }
    let micros = deal.micros(gpuSeconds: papers.signedGPUSeconds(of: deal))
    world.require(
      micros <= plan.costMicros, .plannedEnding, "\(deal) costs \(money(micros)), not \(money(plan.costMicros))")
  }

  /// A bill for the rest counts even if the renter does not sign it.
  private func checkTerm(of deal: Deal, _ papers: Papers) {
    guard deal.earlyEnd == .timeUsed, let end = papers.endTime(of: deal), deal.provider.machine != nil,
      let reading = papers.leases[deal.trade]?.reading, reading.time == deal.terms.end
    else { return }
    // A provider believes an end only from when it has heard of it.
    let heard =
      deal.provider.isUndisturbed(since: end) && deal.renter.isUndisturbed(since: end) ? end + .minute : .maximum
    let held = deal.heldHours(until: heard)
    let isResold = !papers.claims(on: deal).isEmpty && !held.isEmpty
    let used = isResold ? deal.sale.hours : deal.delivered.union(deal.sale.hours.part(to: end)).union(held)
    if !held.isEmpty { world.count(.holdingBilled) }
    world.require(
      reading.gpuSeconds, atMost: used.gpuSeconds, allowing: [(.rounding, 3 * Int64(deal.terms.gpus))], .saleTerms,
      "\(deal): \(reading.gpuSeconds) GPU-seconds for \(world.text(used))")
  }

  private func checkCancelledPart(_ deal: Deal, _ papers: Papers) {
    let parties = [deal.renter, deal.provider]
    guard deal.isCancelledPart, parties.allSatisfy({ $0.isUndisturbed(since: deal.soldAt) }) else { return }
    let micros = papers.cost(of: deal) + papers.unsignedMicros(of: deal)
    world.require(micros == 0, .brokenChain, "\(deal) is billed with \(money(micros))")
  }

  private func checkReading(of deal: Deal, _ papers: Papers) {
    guard !deal.isSignedByHand else { return }
    let payable = deal.payable
    // Each start, pause and stop takes a moment, and is rounded to whole seconds.
    let rounding = 3 * Int64(payable.blocks.count + 1) * Int64(deal.terms.gpus)
    // A reading is one total. If a lease had both a lockout and downtime, its renter cannot tell which one the provider
    // has deducted, so the audit accepts either.
    let lockedOut = deal.lockedOut.gpuSeconds
    let withheld = papers.claims(on: deal).map(\.status.withheld).total
    let due = deal.sale.hours.part(to: papers.endTime(of: deal) ?? .maximum).subtracting(withheld)
    // A renter that stays awake sees the whole of a pause for its path, so that cannot hide a lockout.
    let seenPauses = deal.renter.isUndisturbed(since: deal.soldAt) ? deal.pathPauses : []
    let failed = due.subtracting(deal.delivered).removing(seenPauses).gpuSeconds
    // A renter learns that a lockout goes on only by trying again.
    let retrySeconds = deal.renter.settings.policy.rules.retryMilliseconds.seconds
    let unprobed = retrySeconds * Int64(deal.lockouts.count) * Int64(deal.terms.gpus)
    let allowances: [(Allowance, Int64)] = [
      (.rounding, rounding), (.lockoutRetry, unprobed), (.hiddenLockout, min(lockedOut, failed)),
      (.forgottenLockout, deal.forgottenLockouts.gpuSeconds),
    ]
    let signed = papers.signedGPUSeconds(of: deal)
    world.require(
      signed, atMost: payable.gpuSeconds, allowing: allowances, .usableTime,
      "\(deal): \(signed) GPU-seconds for \(world.text(payable))")
  }

  private func checkClaimedHours(of deal: Deal, _ papers: Papers) {
    guard let failure = papers.failureTime(of: deal), deal.givenBackAt == nil else { return }
    let resold = papers.resales(of: deal).map {
      $0.sale.hours.part(to: papers.failureTime(of: $0) ?? .maximum).union(papers.heldHours(of: $0))
    }
    for recorded in papers.claims(on: deal) {
      let payable = recorded.hours.intersection(deal.sale.hours.part(to: failure.nextSlot).union(resold.total))
      // What the lender gets instead of the hours lowers the borrower's debt.
      let passedOn =
        recorded.status.activatedAt == nil ? 0 : papers.micros(.refund, of: recorded.id, to: recorded.claim.beneficiary)
      let kept = papers.micros(.hours, of: recorded.id) - passedOn
      // After a forced rotation, the containers run for the few seconds until the new key has started.
      let restart = deal.abandonedAt == nil ? 0 : deal.micros(gpuSeconds: 3 * Int64(deal.terms.gpus))
      world.require(
        kept, atMost: deal.micros(for: payable), allowing: [(.rounding, restart + 1)], .undeliveredClaim,
        "claim \(recorded.id.short()) on \(deal) costs \(money(kept)) for \(world.text(payable))")
    }
  }

  /// Pledged hours that no buyer has are lost with their lease, and during maintenance.
  private func checkCollateral(of deal: Deal, _ papers: Papers) {
    let provider = deal.provider
    guard let machine = provider.machine else { return }
    let resold = papers.resales(of: deal).map(\.sale.hours).total
    for pledge in papers.claims(on: deal) where pledge.claim.kind == .pledge && pledge.isOpen {
      let failed = papers.failureTime(of: deal).map { [Period(since: $0, until: .maximum)] } ?? []
      let unsold = pledge.hours.subtracting(resold)
      let lost = unsold.subtracting(unsold.removing(machine.maintenance + failed))
      // The provider counts outages once for each reading, and a restore loses that count.
      let uncounted = lost.part(to: max(lost.start, provider.restoredAt ?? .zero) + .slot)
      let cap = pledge.claim.capMicros ?? 0
      let due = min(deal.micros(for: lost), cap)
      let counted = min(deal.micros(for: lost.subtracting(uncounted)), cap)
      // A lender that has been paid by a buyer needs no credit for the same part of its debt.
      let credited = papers.micros(.refund, .proceeds, of: pledge.id, to: pledge.claim.beneficiary)
      world.require(
        due, atMost: credited, allowing: [(.uncountedCollateral, due - counted)], .lenderFirst,
        "claim \(pledge.id.short()) has \(money(credited)) for \(world.text(lost))")
    }
  }

  private func checkWithdrawal(of owner: Owner) {
    let miner = world.miner
    let earned = world.owners.sum {
      miner.collectedMicros(from: $0, by: owner) - miner.collectedMicros(from: owner, by: $0)
    }
    let missing = Miner.startingMicros + earned - miner.chain.latest.tokens[owner.savings, default: 0]
    world.require(missing == 0, .withdrawal, "\(owner) lacks \(money(missing))")
    let hasGas = miner.chain.latest.gas[owner.savings, default: 0] > 0
    world.require(
      hasGas && owner.node?.wallets?.isWithdrawing == false, .withdrawal, "that of \(owner) does not finish")
  }

  /// Later leases would use up an advance that was collected too early, and so hide it.
  func checkAdvances() {
    for (renter, provider) in world.honestAccounts where !provider.cheatedRenters.contains(where: renter.has) {
      let collected = world.miner.collectedMicros(from: renter, by: provider)
      guard collected > 0 else { continue }
      let papers = provider.papers
      let provisional = world.deals(from: provider, to: renter).sum { deal in
        papers.unsignedMicros(of: deal) + papers.claims(on: deal).sum { deal.micros(for: $0.hours) }
      }
      let refunded = papers.unconfirmedRefundMicros(from: provider, to: renter)
      let billed = papers.debits(of: renter, with: provider) + provisional + refunded
      world.require(
        collected <= billed, .advance, "\(provider) has \(money(collected)) of \(renter), and billed \(money(billed))")
    }
  }

  /// A lender's node shows something new within minutes after the collateral's machine has become unavailable.
  func checkLenders() {
    let since = world.time - .slot
    for provider in world.providers where provider.isUndisturbed(since: since) {
      for pledge in provider.recordedClaims where pledge.claim.kind == .pledge && pledge.status.stage == .active {
        guard let deal = (pledge.claim.hours?.lease).flatMap(world.deal), let machine = provider.machine,
          machine.changedAt < since, machine.isRunning,
          pledge.status.registeredAt < since, let lender = world.owner(of: pledge.claim.beneficiary),
          lender.isUndisturbed(since: since),
          let shown = lender.document(of: pledge.id), shown.state == .active
        else { continue }
        let ahead = pledge.hours.part(from: world.time)
        let hasFailed = provider.papers.failureTime(of: deal).map { $0 < since } ?? false
        guard !ahead.isEmpty, hasFailed || ahead.removing(machine.maintenance) != ahead else { continue }
        world.require(
          shown.note != nil, allowing: .abandonedClaim, if: provider.hasAbandoned(pledge), .lenderWarned,
          "claim \(pledge.id.short()) shows \(shown.warnings)")
      }
    }
  }
}
