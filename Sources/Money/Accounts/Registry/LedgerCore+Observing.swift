import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement

/// What a provider finds out about a claim before it decides: payments, cover and outages.
extension LedgerCore {
  /// The sold leases of which ``LedgerEvent/outages(_:)`` has to tell.
  public var claimedLeases: [Sale] {
    let claims = accounts.claims.live.map(\.claim).filter(accounts.provides)
    return Set(claims.compactMap(\.hours?.lease)).sorted().compactMap { leases.lease($0)?.sale }
  }

  func facts(about file: ClaimFile, now: Timestamp) -> ClaimFacts {
    let claim = file.claim
    let registry = accounts.registry
    let named = file.parties + file.beneficiaries + file.proposedTransferees + [claim.provider]
    let keys = Set(named).map { ($0, accounts.keys(of: $0)) }
    let keysByParty = Dictionary(uniqueKeysWithValues: keys)
    var facts = ClaimFacts(time: now, rules: rules, keys: { keysByParty[$0] ?? [$0] })
    facts.chargeProgress = chargeProgress(of: file, now: now)
    guard let hours = claim.hours else { return facts }

    facts.lease = leases.lease(hours.lease)
    facts.restoreTime = accounts.restoreTime ?? .zero
    facts.isUnderFormerKey = claim.provider != own
    facts.keyReplacementTime = accounts.keyReplacementTimes[claim.provider]
    facts.outages = registry.outages[hours.lease] ?? Timetable()
    facts.lostGPUSeconds = registry.notes[file.id]?.lostGPUSeconds ?? 0
    facts.sales = accounts.claims.sales(of: file.status?.offers ?? []).compactMap { trade, buyer in
      accounts.journal(of: buyer).charges[trade].map { resold($0.sale, now: now) }
    }
    facts.isDelisted = facts.isUnderFormerKey || registry.delisted[file.id].map { $0 <= facts.sales.count } ?? false
    addCover(of: file, to: &facts)
    return facts
  }

  private func resold(_ sale: Sale, now: Timestamp) -> ClaimFacts.Resold {
    var resold = ClaimFacts.Resold(sale: sale, lease: leases.lease(sale.trade))
    guard sale.terms.provider == own else { return resold }
    for file in accounts.claims(on: sale) {
      guard let status = file.status else { continue }
      let facts = facts(about: file, now: now)
      resold.committedHours = resold.committedHours.adding(file.heldHours(in: status, facts))
      // Failed hours return to the seller's claim, which accounts for them itself.
      resold.excusedGPUSeconds += max(0, status.excusedGPUSeconds - file.failedHours(in: status, facts).gpuSeconds)
    }
    return resold
  }

  private func chargeProgress(of file: ClaimFile, now: Timestamp) -> [ClaimPosting.Kind: AwaitedCharge.Progress] {
    // What is still being written may be another charge, or a payout.
    guard let party = file.awaitedPosting?.key.party,
      accounts.accounts[accounts.presentKey(of: party)]?.replica.isDurable == true,
      let charge = AwaitedCharge(of: file, in: accounts, now: now),
      let notes = accounts.registry.notes[file.id], notes.awaitedCharge == charge.kind
    else { return [:] }
    let highestRisk = accounts.registry.watches[file.id]?.highestRiskMicros ?? 0
    return [charge.kind: charge.progress(billedBefore: notes.billedMicros, highestRisk: highestRisk)]
  }

  private func addCover(of file: ClaimFile, to facts: inout ClaimFacts) {
    let claim = file.claim
    let now = facts.time
    guard claim.kind == .resale, let lease = facts.lease, let ask = file.ask(now: now) else { return }
    let holder = accounts.presentKey(of: claim.grantor)
    facts.isDiscountUncovered = ask < lease.sale.terms.price && !coversDiscounts(holder, now: now)
    guard lease.earlyEnding?.isAbandoned == true else { return }

    let spare = accounts.credit.spareFunds(of: holder)
    let risk = ResaleRisk(of: holder, at: own, in: accounts, now: now)
    facts.uncoveredMicros = max(0, risk.idleMicros - spare.creditMicros - spare.depositMicros)
    facts.isGraceOver = accounts.registry.watches[file.id]?.isGraceOver(now: now) ?? false
  }

  /// A sale is final, whereas a deposit can be withdrawn afterwards. So all that strangers cover with deposits has to fit
  /// into their budget.
  private func coversDiscounts(_ holder: NodeID, now: Timestamp) -> Bool {
    let policy = accounts.policy
    guard let needed = depositNeeded(by: holder, now: now) else { return false }
    guard needed > 0, !policy.isKnown(accounts.keys(of: holder)) else { return true }

    let resales = accounts.claims.live.filter { $0.isOpen && $0.claim.kind == .resale && accounts.provides($0.claim) }
    let holders = Set(resales.map { accounts.presentKey(of: $0.claim.grantor) })
    let strangers = holders.filter { !policy.isKnown(accounts.keys(of: $0)) }
    let needs = strangers.compactMap { depositNeeded(by: $0, now: now) }.filter { $0 > 0 }
    return needs.sum { $0 + policy.strangerMicros } <= policy.strangersMicros - accounts.credit.spentMicros
  }

  /// How far a holder would exceed its credit if all its hours sold; nil if its deposits do not cover that.
  private func depositNeeded(by holder: NodeID, now: Timestamp) -> Int64? {
    let spare = accounts.credit.spareFunds(of: holder)
    // The same money cannot cover a discount and pay a price or a repayment.
    let creditMicros = spare.creditMicros - accounts.pendingClaimMicros(with: holder).incoming
    let needed = ResaleRisk(of: holder, at: own, in: accounts, now: now).addedMicros - creditMicros
    return needed <= spare.depositMicros ? needed : nil
  }

  // MARK: Notes

  /// Brings what this node remembers of a claim up to date.
  mutating func observe(_ file: ClaimFile, now: Timestamp, into effects: inout [LedgerEffect]) {
    guard let status = file.status, status.outcome != .refused else { return }
    let facts = facts(about: file, now: now)
    var notes = accounts.registry.notes[file.id] ?? ClaimNotes(observedUntil: now)
    var watch = accounts.registry.watches[file.id] ?? ClaimWatch()
    watch.noteCover(isLacking: facts.uncoveredMicros > 0, now: now)
    if let charge = AwaitedCharge(of: file, in: accounts, now: now) {
      if notes.awaitedCharge != charge.kind {
        notes.awaitedCharge = charge.kind
        notes.billedMicros = charge.billedMicros
        watch.highestRiskMicros = 0
      }
      // A credit lowers what was billed before the charge. It must not hide what is billed after it.
      notes.billedMicros = min(notes.billedMicros, charge.billedMicros)
      watch.highestRiskMicros = max(watch.highestRiskMicros, charge.otherRiskMicros)
    }
    accounts.registry.watches[file.id] = file.isOpen ? watch : nil
    keep(notes, of: file.id, into: &effects)
    if now >= min(notes.observedUntil + rules.readingMilliseconds, file.claim.end) {
      countLostHours(of: file, during: facts.outages, now: now, into: &effects)
    }
  }

  mutating func noteOutages(_ outages: [TradeID: Timetable], now: Timestamp, into effects: inout [LedgerEffect]) {
    let former = accounts.registry.outages
    let changed = Set(former.keys).union(outages.keys).filter { former[$0] != outages[$0] }
    accounts.registry.outages = outages
    for trade in changed.sorted() {
      let files = accounts.claims.claims(on: trade)
      for file in files { countLostHours(of: file, during: former[trade] ?? Timetable(), now: now, into: &effects) }
      review(claims: files.map(\.id), now: now, into: &effects)
    }
  }

  /// Nothing could be sold while this node was off. A backup does not tell since when that was.
  mutating func countDowntime(now: Timestamp, into effects: inout [LedgerEffect]) {
    for file in accounts.claims.live {
      guard let observedUntil = accounts.registry.notes[file.id]?.observedUntil,
        observedUntil >= accounts.restoreTime ?? .zero
      else { continue }
      let downtime = GPUBlock(gpus: .max, start: observedUntil + rules.readingMilliseconds, end: now)
      countLostHours(of: file, during: Timetable(downtime), now: now, into: &effects)
    }
  }

  private mutating func countLostHours(
    of file: ClaimFile, during outages: Timetable, now: Timestamp, into effects: inout [LedgerEffect]
  ) {
    guard var notes = accounts.registry.notes[file.id], let status = file.status else { return }
    let passed = file.idleHours(in: status, facts(about: file, now: now)).part(from: notes.observedUntil, to: now)
    guard !passed.isEmpty else { return }
    notes.lostGPUSeconds += passed.intersection(outages).gpuSeconds
    notes.observedUntil = now
    keep(notes, of: file.id, into: &effects)
  }

  private mutating func keep(_ notes: ClaimNotes, of id: ClaimID, into effects: inout [LedgerEffect]) {
    guard accounts.registry.notes.updateValue(notes, forKey: id) != notes else { return }
    effects.append(.write([StoredRow(.claimNotes, key: id.bytes, bytes: notes.encoded())], nil))
  }
}

extension LedgerEvent {
  /// The outages that the market's core knows of ``LedgerCore/claimedLeases``.
  public static func outages(of sales: [Sale], in core: NodeCore) -> LedgerEvent {
    var outages: [TradeID: Timetable] = [:]
    for sale in sales {
      for slots in core.outages(of: sale.trade, sale.terms) {
        let hours = sale.hours.part(from: core.genesis.start(of: slots.start), to: core.genesis.start(of: slots.end))
        outages[sale.trade] = hours.union(outages[sale.trade] ?? Timetable())
      }
    }
    return .outages(outages)
  }
}
