import Claims
import Leases
import Market
import NodeCore
import NodeCrypto
import Settlement

/// What the claims mean for leases and offers, and which of them can still change.
struct ClaimOutlook {
  let observer: ClaimObserver

  private var leases: LeaseCore { observer.leases }
  private var accounts: AccountCore { observer.accounts }
  private var rules: LeaseRules { leases.rules }

  /// Whether only a new document or reading can still change a claim.
  func isFinished(_ id: ClaimID, now: Timestamp) -> Bool {
    guard let file = accounts.claims[id] else { return true }
    guard let status = file.status, !file.isOpen, !isCostUndecided(of: file, now: now) else { return false }
    let hasTakenHours = status.salesCount > 0 || !status.withheld.isEmpty
    return !hasTakenHours || now >= file.claim.end + rules.fetchMilliseconds
  }

  /// Whether a resale of a claim's hours has no last reading yet, or a party may know more than this restored node.
  ///
  /// Its buyers may have resold the hours again. What was not delivered to the last of them passes up one claim at a time.
  private func isCostUndecided(of file: ClaimFile, now: Timestamp) -> Bool {
    let resales = accounts.claims.sales(of: file.status?.offers ?? []).compactMap { leases.lease($0.trade) }
    let lacksReading = resales.contains { $0.undeliveredGPUSeconds(until: .maximum) == nil }
    if lacksReading || accounts.awaitsParties(of: file, now: now) || hasUnrecordedExcuse(file, now: now) { return true }
    let onwardClaims = resales.flatMap { accounts.claims(on: $0.sale) }
    return onwardClaims.contains { isCostUndecided(of: $0, now: now) }
  }

  /// Whether the claim's next status will excuse more undelivered time than its present one.
  private func hasUnrecordedExcuse(_ file: ClaimFile, now: Timestamp) -> Bool {
    guard accounts.provides(file.claim), let status = file.status else { return false }
    var next = status
    file.updateHours(in: &next, observer.facts(about: file, now: now))
    return next.excusedGPUSeconds > status.excusedGPUSeconds
  }

  /// The leases that are over and whose cost can still fall, because a resale of their hours has no last reading yet. The
  /// provider does not charge for what it turns out not to have delivered.
  func provisionalLeases(now: Timestamp) -> Set<TradeID> {
    let found = accounts.claims.live.compactMap { file -> TradeID? in
      guard let lease = file.claim.hours.flatMap({ leases.lease($0.lease) }), lease.own == .provider,
        now >= lease.sale.terms.end
      else { return nil }
      return isCostUndecided(of: file, now: now) ? lease.sale.trade : nil
    }
    return Set(found)
  }

  /// What the claims on a lease mean for it.
  func encumbrance(of sale: Sale, now: Timestamp) -> Encumbrance {
    var encumbrance = Encumbrance()
    encumbrance.isIncomplete = accounts.awaitsRenter(of: sale) && accounts.mayLackEndStatements(now: now)
    for file in accounts.claims(on: sale) {
      let isProvider = accounts.provides(file.claim)
      var status = file.status
      guard status != nil || !isProvider else { continue }
      // Offers keep selling while a restored provider signs nothing.
      if isProvider, var updated = status {
        file.updateHours(in: &updated, observer.facts(about: file, now: now))
        status = updated
      }
      let claimed = file.claim.hours?.timetable ?? Timetable()
      encumbrance.withheld = encumbrance.withheld.adding(status?.withheld.intersection(claimed) ?? Timetable())
      let stop = leases.lease(sale.trade)?.endTime ?? .zero
      encumbrance.consigned = encumbrance.consigned.adding(file.consignedHours(in: status).part(from: stop))
    }
    return encumbrance
  }

  func listings(now: Timestamp) -> [ResaleListing] {
    accounts.claims.live.compactMap { file -> ResaleListing? in
      guard accounts.provides(file.claim), now < file.claim.end, let status = file.status, status.outcome != .refused,
        let hours = file.claim.hours, let lease = leases.lease(hours.lease)
      else { return nil }
      let facts = observer.facts(about: file, now: now)
      var listing = ResaleListing(claim: file.id, lease: hours.lease, terms: lease.sale.terms)
      listing.offers = status.offers
      listing.committed = slots(of: file.heldHours(in: status, facts))
      let sellable = facts.sales.reduce(hours.timetable) { $0.adding(file.returnedHours(of: $1, in: status)) }
      listing.sellable = slots(of: sellable.part(to: file.cutoff(in: status)))
      listing.unsold = slots(of: file.remainingHours(in: status).subtracting(file.soldHours(in: status, facts)))
      listing.isClosing = status.stage == .closing || file.dueCutoff(in: status, facts) != nil
      let isSuspended = listing.isClosing || facts.isDiscountUncovered
      let isFull = max(status.offers.count, status.salesCount) >= ClaimStatus.maximumListings
      listing.price = status.salesCount < ClaimStatus.maximumListings && !isSuspended ? file.ask(now: now) : nil
      listing.mayPlace = !isFull && !accounts.awaitsParties(of: file, now: now)
      let isInUse = file.claim.kind == .resale && !lease.record.hasEnd
      listing.noticeMilliseconds = isInUse ? rules.resaleNoticeMilliseconds : 0
      return listing
    }
  }

  private func slots(of timetable: Timetable) -> [OfferBlock] {
    timetable.offerBlocks(slotMilliseconds: rules.slotMilliseconds)
  }
}
