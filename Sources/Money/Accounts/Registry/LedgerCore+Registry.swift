import Leases
import Market
import NodeCore
import NodeCrypto
import Records
import Settlement

/// What a node does about claims: every node keeps its leases in line with them, and their provider decides them.
extension LedgerCore {
  /// Brings some claims up to date.
  mutating func review(claims ids: [ClaimID], now: Timestamp, into effects: inout [LedgerEffect]) {
    guard hasStarted else { return }
    for id in ids {
      guard let file = accounts.claims[id] else { continue }
      if accounts.provides(file.claim) {
        if awaitsParties(of: file, now: now) {
          accounts.callParties(of: file)
        } else {
          decide(file, now: now, into: &effects)
        }
      }
      if let lease = file.claim.hours.flatMap({ leases.lease($0.lease) }) { encumber(lease, now: now, into: &effects) }
    }
  }

  private mutating func encumber(_ lease: LeaseView, now: Timestamp, into effects: inout [LedgerEffect]) {
    let encumbrance = encumbrance(of: lease.sale, now: now)
    if encumbrance != lease.encumbrance { post(.encumbered(lease.sale.trade, encumbrance), now: now, into: &effects) }
  }

  /// Reviews the claims that time can change, and credits what buyers have paid.
  ///
  /// - Complexity: O(live claims + accounts), and O(n log n) in the entries of each account that has changed.
  mutating func reviewLiveClaims(now: Timestamp, into effects: inout [LedgerEffect]) {
    guard hasStarted else { return }
    let isRecovering = accounts.isRecovering(now: now)
    if isRecovering {
      let mayLackClaims = accounts.mayLackClaims(now: now)
      for lease in leases.leases
      where lease.encumbrance.isIncomplete != (mayLackClaims && accounts.awaitsRenter(of: lease.sale)) {
        encumber(lease, now: now, into: &effects)
      }
    }
    let provisional = accounts.registry.distribution.provisionalLeases
    let recent = accounts.claims.live.filter { file in
      let wasProvisional = file.claim.hours.map { provisional.contains($0.lease) } ?? false
      return file.isOpen || now < file.claim.end + rules.fetchMilliseconds || wasProvisional
    }
    review(claims: recent.map(\.id), now: now, into: &effects)
    var produced: [AccountEffect] = []
    let credited = accounts.distributeProceeds(except: provisionalLeases(now: now), now: now, into: &produced)
    forward(produced, now: now, into: &effects)
    review(claims: credited, now: now, into: &effects)
    accounts.cacheClaimSummary()
    if !isRecovering {
      let finished = accounts.claims.activity.live.filter { isFinished($0, now: now) }
      accounts.claims.activity.retire(finished)
    }
  }

  /// Whether only a new document or reading can still change a claim.
  private func isFinished(_ id: ClaimID, now: Timestamp) -> Bool {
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
    if lacksReading || awaitsParties(of: file, now: now) || hasUnrecordedExcuse(file, now: now) { return true }
    let onwardClaims = resales.flatMap { accounts.claims(on: $0.sale) }
    return onwardClaims.contains { isCostUndecided(of: $0, now: now) }
  }

  /// Whether the claim's next status will excuse more undelivered time than its present one.
  private func hasUnrecordedExcuse(_ file: ClaimFile, now: Timestamp) -> Bool {
    guard accounts.provides(file.claim), let status = file.status else { return false }
    var next = status
    file.updateHours(in: &next, facts(about: file, now: now))
    return next.excusedGPUSeconds > status.excusedGPUSeconds
  }

  /// The leases that are over and whose cost can still fall, because a resale of their hours has no last reading yet. The
  /// provider does not charge for what it turns out not to have delivered.
  private func provisionalLeases(now: Timestamp) -> Set<TradeID> {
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
    encumbrance.isIncomplete = accounts.awaitsRenter(of: sale) && accounts.mayLackClaims(now: now)
    for file in accounts.claims(on: sale) {
      let isProvider = accounts.provides(file.claim)
      var status = file.status
      guard status != nil || !isProvider else { continue }
      // Offers keep selling while a restored provider signs nothing.
      if isProvider, var updated = status {
        file.updateHours(in: &updated, facts(about: file, now: now))
        status = updated
      }
      let claimed = file.claim.hours?.timetable ?? Timetable()
      encumbrance.withheld = encumbrance.withheld.adding(status?.withheld.intersection(claimed) ?? Timetable())
      let stop = leases.lease(sale.trade)?.endTime ?? .zero
      encumbrance.consigned = encumbrance.consigned.adding(file.consignedHours(in: status).part(from: stop))
    }
    return encumbrance
  }

  // MARK: Deciding

  /// Whether this node was restored, and a party may hold a later status than it has.
  private func awaitsParties(of file: ClaimFile, now: Timestamp) -> Bool {
    guard let restoreTime = accounts.restoreTime else { return false }
    // Only a resale's holder knows which offers were placed for it.
    guard now < restoreTime + Restore.comparisonMilliseconds || file.claim.kind == .resale else { return false }
    return file.status?.registeredAt ?? .zero <= restoreTime && file.parties.contains(where: accounts.awaitsComparison)
  }

  private mutating func decide(_ file: ClaimFile, now: Timestamp, into effects: inout [LedgerEffect]) {
    guard let current = file.status ?? firstStatus(of: file, now: now) else { return }
    observe(file, now: now, into: &effects)
    let next = file.advanced(current, by: facts(about: file, now: now))
    if next.ask != current.ask, let ask = file.ask(now: now) {
      accounts.registry.watches[file.id]?.noteReplaced(ask, now: now)
    }
    // Its remaining hours are about to be offered again.
    if next.stage < .closing { accounts.registry.delisted[file.id] = nil }
    register(next, now: now, into: &effects)
  }

  /// Nil while the provider cannot decide yet. Its own shares get their first status when they are granted.
  private func firstStatus(of file: ClaimFile, now: Timestamp) -> ClaimStatus? {
    guard file.claim.kind != .share, !accounts.isFeedRecovering else { return nil }
    // A lender may return a pledge before the borrower has.
    guard accounts.holds(file, with: file.claim.grantor) else { return nil }
    return file.firstStatus(refusal: obstacle(to: file.claim, terms: accounts.policy.resale, now: now), now: now)
  }

  /// Signs a status if it is new, and gives each party what it lacks of the claim's documents.
  mutating func register(_ next: ClaimStatus, now: Timestamp, into effects: inout [LedgerEffect]) {
    guard let former = accounts.claims[next.claim] else { return }
    var file = former
    if next != file.status {
      var revised = next
      revised.revision = (file.status?.revision ?? 0) + 1
      file.insert(.status(revised.signed(by: accounts.identity, network: accounts.network)))
    }
    guard let status = file.signedStatus else { return }
    let postings = file.missingPostings(for: status.statement, lease: accounts.chargeableLease(of: file), now: now)
    var shared = [ClaimRecord.claim(file.signedClaim), .status(status)]
    if status.statement.acceptedAt != nil, let acceptance = file.instruction(.accept, by: [file.claim.beneficiary]) {
      shared.append(.instruction(acceptance))
    }
    var produced: [AccountEffect] = []
    // A node that was offered a transfer also hears that the offer is gone.
    for party in Set(former.parties + file.parties).sorted() {
      let own = postings.filter { $0.party == party }.map {
        $0.signed(by: accounts.identity, network: accounts.network)
      }
      guard let node = accounts.record(shared + own.map(ClaimRecord.posting), of: file.claim, with: party) else {
        continue
      }
      accounts.proceed(node, now: now, into: &produced)
    }
    forward(produced, now: now, into: &effects)
  }

  // MARK: Offers

  /// What this node has to offer, or to keep off the market, for the claims whose hours are not over.
  ///
  /// - Complexity: O(live claims).
  public func listings(now: Timestamp) -> [ResaleListing] {
    accounts.claims.live.compactMap { file -> ResaleListing? in
      guard accounts.provides(file.claim), now < file.claim.end, let status = file.status, status.outcome != .refused,
        let hours = file.claim.hours, let lease = leases.lease(hours.lease)
      else { return nil }
      let facts = facts(about: file, now: now)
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
      listing.mayPlace = !isFull && !awaitsParties(of: file, now: now)
      let isInUse = file.claim.kind == .resale && !lease.record.hasEnd
      listing.noticeMilliseconds = isInUse ? rules.resaleNoticeMilliseconds : 0
      return listing
    }
  }

  private func slots(of timetable: Timetable) -> [OfferBlock] {
    timetable.offerBlocks(slotMilliseconds: rules.slotMilliseconds)
  }

  /// Records an offer that this node has placed for a claim's hours.
  mutating func noteListed(_ offer: OrderID, for id: ClaimID, now: Timestamp, into effects: inout [LedgerEffect]) {
    guard var status = accounts.claims[id]?.status, !status.offers.contains(offer) else { return }
    status.offers.append(offer)
    accounts.registry.delisted[id] = nil
    register(status, now: now, into: &effects)
    review(claims: [id], now: now, into: &effects)
  }
}

extension AccountCore {
  /// Whether this node was restored, and has not compared its account with a node since.
  func awaitsComparison(with node: NodeID) -> Bool {
    guard restore != nil else { return false }
    return accounts[presentKey(of: node)].map { doubt(about: $0) == .notCompared } ?? true
  }

  /// Has the parties of a recorded claim dialled. One that the claim never reached has no reason to call.
  fileprivate mutating func callParties(of file: ClaimFile) {
    guard let status = file.status, status.outcome != .refused else { return }
    for party in file.parties {
      guard let node = counterparty(of: (file.claim.provider, party)) else { continue }
      ensureAccount(with: node)
      accounts[node]?.hasClaims = true
    }
  }

  /// Whether this node provides a lease, and has not compared its account with the renter since a restore.
  fileprivate func awaitsRenter(of sale: Sale) -> Bool {
    ownKeys.contains(sale.terms.provider) && awaitsComparison(with: sale.terms.buyer)
  }

  /// Whether this node was restored, and its renters may hold claims that it has lost.
  fileprivate func mayLackClaims(now: Timestamp) -> Bool {
    guard let restore, now < restore.time + Self.claimRecoveryMilliseconds else { return false }
    return isFeedRecovering || !hasAllClaims(now: now)
  }

  /// The lease whose hours a claim has, and what its reading and its other claims leave of its total.
  fileprivate func chargeableLease(of file: ClaimFile) -> (terms: Terms, unbilledMicros: Int64)? {
    guard let hours = file.claim.hours, let charge = journal(of: file.claim.grantor).charges[hours.lease] else {
      return nil
    }
    let others = claims(on: charge.sale).filter { $0.id != file.id }
    let charged = others.sum { $0.posting(.hours, to: $0.claim.grantor)?.micros ?? 0 }
    return (charge.sale.terms, max(0, charge.maximumWithheldMicros - charged))
  }

  /// Whether the account with a party has a claim.
  fileprivate func holds(_ file: ClaimFile, with party: NodeID) -> Bool {
    let entry = ClaimEntry(provider: file.claim.provider, party: party, document: .claim(file.signedClaim))
    return accounts[presentKey(of: party)]?.record[entry.key] != nil
  }

  /// The hours of a lease that claims hold. A claim on which the provider has not decided counts only for its grantor.
  public func committedHours(of sale: Sale) -> Timetable {
    let files = claims(on: sale).filter { $0.status != nil || !provides($0.claim) }
    return files.reduce(Timetable()) { $0.adding($1.committedHours) }
  }
}
