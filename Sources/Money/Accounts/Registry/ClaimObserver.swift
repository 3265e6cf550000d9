import Claims
import Leases
import Market
import NodeCrypto
import Settlement

/// Finds out what a provider has to know of a claim before it decides: payments, cover and outages.
///
/// It holds copies, so it must be gone before the ledger changes.
struct ClaimObserver {
  let registry: ClaimRegistry
  let leases: LeaseCore
  let accounts: AccountCore

  private var rules: LeaseRules { leases.rules }
  private var own: NodeID { accounts.own }

  func facts(about file: ClaimFile, now: Timestamp) -> ClaimFacts {
    let claim = file.claim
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
    facts.outages = registry.outages(of: hours.lease)
    facts.lostGPUSeconds = registry.notes(of: file.id)?.lostGPUSeconds ?? 0
    facts.sales = accounts.claims.sales(of: file.status?.offers ?? []).compactMap { trade, buyer in
      accounts.journal(of: buyer).charges[trade].map { resold($0.sale, now: now) }
    }
    facts.isDelisted = facts.isUnderFormerKey || registry.isDelisted(file.id, after: facts.sales.count)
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

  private func chargeProgress(of file: ClaimFile, now: Timestamp) -> [ClaimPosting.Kind: ChargeProgress] {
    // What is still being written may be another charge, or a payout.
    guard let party = file.awaitedPosting?.key.party,
      accounts.accounts[accounts.presentKey(of: party)]?.replica.isDurable == true,
      let charge = AwaitedCharge(of: file, in: accounts, registry, now: now),
      let notes = registry.notes(of: file.id), notes.awaitedCharge == charge.kind
    else { return [:] }
    let highestRisk = registry.watch(of: file.id)?.highestRiskMicros ?? 0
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
    let risk = ResaleRisk(of: holder, at: own, in: accounts, registry, now: now)
    facts.uncoveredMicros = max(0, risk.idleMicros - spare.creditMicros - spare.depositMicros)
    facts.isGraceOver = registry.watch(of: file.id)?.isGraceOver(now: now) ?? false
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
    let needed = ResaleRisk(of: holder, at: own, in: accounts, registry, now: now).addedMicros - creditMicros
    return needed <= spare.depositMicros ? needed : nil
  }
}
