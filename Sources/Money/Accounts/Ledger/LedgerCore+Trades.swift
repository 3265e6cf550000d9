import Gossip
import Leases
import Market
import NodeCrypto
import Payments
import Records
import Settlement

/// Which trades become leases, and under which terms.
extension LedgerCore {
  mutating func start(now: Timestamp, into effects: inout [LedgerEffect]) {
    post(.policy(accounts.policy), now: now, into: &effects)
    startBillingByHand(into: &effects)
    // In the order of their sales, so that the same leases are covered as before the restart.
    let trades = startingTrades.sorted {
      ($0.sale.terms.deadline, $0.sale.trade) < ($1.sale.terms.deadline, $1.sale.trade)
    }
    startingTrades = []
    for (sale, receipt) in trades {
      expectBill(for: sale)
      takeUp(sale, receipt, now: now, into: &effects)
      reviewByHand(sale, now: now, into: &effects)
    }
    expireSales(now: now, into: &effects)
    forgetProfilesWithoutSale(into: &effects)
    hasStarted = true
    registry.countDowntime(leases, accounts, now: now, into: &effects)
    reviewLiveClaims(now: now, into: &effects)
    // A crash may have come between signing and publishing.
    let entries = accounts.accounts.sorted { $0.key < $1.key }.flatMap(\.value.record.entries)
    effects += entries.compactMap { $0.charge?.brokenLease }.map(LedgerEffect.publish)
  }

  /// Takes a trade that has settled while the node was running.
  mutating func enter(_ sale: Sale, _ receipt: Receipt, now: Timestamp, into effects: inout [LedgerEffect]) {
    let isNew = receipts[sale.trade] == nil && savedLeases[sale.trade] == nil && !predatesRestore(sale)
    let hasLapsed = sale.terms.provider == own && sale.terms.hasReservationLapsed(at: now)
    let charge = Charge(sale, receipt: receipt, record: savedLeases[sale.trade]?.record)
    if accounts.charge(of: sale)?.isLease != true { expectBill(for: sale) }
    post(.charged(charge), now: now, into: &effects)
    takeUp(sale, receipt, now: now, into: &effects)
    if isNew, hasLapsed { post(.voided(sale.trade, .lateAnswer), now: now, into: &effects) }
  }

  /// Whether a trade was made before the node's last restore.
  public func predatesRestore(_ sale: Sale) -> Bool {
    // A proposal's deadline is at most the time for an answer after the trade.
    let soldAt = sale.terms.deadline - rules.saleLeadMilliseconds
    return accounts.restore.map { soldAt <= $0.time } ?? false
  }

  /// Shows a trade, and gives it to the leases' core if a worker delivers it.
  mutating func takeUp(_ sale: Sale, _ receipt: Receipt, now: Timestamp, into effects: inout [LedgerEffect]) {
    let terms = sale.terms
    guard terms.provider == own || terms.buyer == own, now < terms.end + rules.memoryMilliseconds else {
      countPastLease(sale, now: now, into: &effects)
      if survivesRotation(sale, now: now) { show(sale) }
      return
    }
    guard receipts.updateValue(receipt, forKey: sale.trade) == nil else { return }
    receiptExpiries.set(sale.trade, to: terms.end + rules.memoryMilliseconds)
    show(sale)
    profiles.expect(sale)
    let isProvider = terms.provider == own
    if isProvider { effects.append(.sold(sale)) }
    // A known buyer whose node knows no leases gets its machine by hand. A stranger could say so to escape every limit.
    let needsHand = deliveries[terms.buyer] == .unknown && accounts.policy.known.contains(terms.buyer)
    let isDelivered = isProvider ? accounts.policy.hasWorker && !needsHand : deliveries[terms.provider] == .worker
    if isDelivered || savedLeases[sale.trade] != nil { return begin(sale, now: now, into: &effects) }
    if isProvider || deliveries[terms.provider] != nil { joinByHand(sale) }
    if !isProvider {
      undelivered.set(sale.trade, under: terms.provider, isMember: true)
      // Only a provider's hello tells whether it has a worker.
      if deliveries[terms.provider] == nil, now < terms.end {
        ungreeted[terms.provider] = max(ungreeted[terms.provider] ?? .zero, terms.end)
      }
    }
  }

  private mutating func show(_ sale: Sale) {
    sales.add(sale)
    activity.noteChange(of: [sale.trade] + sales.neighbours(of: sale.trade))
  }

  /// Begins the leases that waited for their provider's hello.
  mutating func takeUpPurchases(from provider: NodeID, now: Timestamp, into effects: inout [LedgerEffect]) {
    ungreeted[provider] = nil
    let waiting = undelivered[provider].compactMap { sales[$0] }
      .sorted { ($0.terms.end, $0.trade) < ($1.terms.end, $1.trade) }
    guard deliveries[provider] == .worker else {
      for sale in waiting { joinByHand(sale) }
      return
    }
    undelivered.removeAll(under: provider)
    for sale in waiting { begin(sale, now: now, into: &effects) }
  }

  /// A lease that is no longer shown still counts against the budget for strangers for a while.
  private mutating func countPastLease(_ sale: Sale, now: Timestamp, into effects: inout [LedgerEffect]) {
    let saved = savedLeases.removeValue(forKey: sale.trade)
    guard accounts.ownKeys.contains(sale.terms.provider), accounts.credit.cover(of: sale.trade) == nil,
      now < sale.terms.end + MoneyPolicy.strangerMemoryMilliseconds
    else { return }
    guard let record = saved?.record ?? accounts.journal(of: sale.terms.buyer).charges[sale.trade]?.record,
      record != LeaseRecord()
    else { return }
    post(.booked(Booking(past: sale, record: record, notes: saved?.notes, rules)), now: now, into: &effects)
  }

  private mutating func begin(_ sale: Sale, now: Timestamp, into effects: inout [LedgerEffect]) {
    let saved = savedLeases.removeValue(forKey: sale.trade)
    // Its provider has got a worker since.
    guard saved != nil || accounts.charge(of: sale)?.isByHand != true else { return }
    let notes = saved.map { $0.notes ?? LeaseNotes() } ?? firstNotes(of: sale)
    let isUncompared = predatesRestore(sale) && notes.comparedAt ?? .zero < accounts.restoreTime ?? .zero
    let origin: LeaseOrigin = isUncompared ? .restored : saved == nil ? .new : .stored
    let promised = notes.memoryMiB > 0 ? Sale(sale.terms, memoryMiB: notes.memoryMiB) : sale
    let record = saved?.record ?? LeaseRecord()
    let encumbrance = claimOutlook.encumbrance(of: sale, now: now)
    post(
      .settled(promised, kept: record, notes: notes, origin: origin, cover: nil, encumbrance: encumbrance), now: now,
      into: &effects)
    statePromise(for: sale, now: now, into: &effects)
    ensureSetup(of: sale, now: now, into: &effects)
  }

  /// Today's settings and conditions are the terms only of a sale that has just been made.
  private func firstNotes(of sale: Sale) -> LeaseNotes {
    var notes = LeaseNotes()
    notes.memoryMiB = sale.memoryMiB
    notes.freeUntil = rules.freeHoldEnd(of: sale)
    if predatesRestore(sale) {
      notes.earlyEnd = .timeUsed
      notes.isEarlyEndAssumed = sale.terms.tier == .firm
      return notes
    }
    let isProvider = sale.terms.provider == own
    let stated = isProvider ? accounts.policy.earlyEnd : accounts.conditions(of: sale.terms.provider)?.terms?.earlyEnd
    notes.earlyEnd = sale.terms.tier == .firm ? stated : .timeUsed
    notes.mayLapse = isProvider
    notes.paysForLateness = !isProvider
    return notes
  }

  /// Takes the other party's record. After a restore, only that shows whether a lease still needs a setup.
  mutating func receive(_ message: LeaseMessage, from node: NodeID, now: Timestamp, into effects: inout [LedgerEffect])
  {
    let wasUncompared = accounts.restore != nil && leases.lease(message.trade)?.isRestored == true
    post(.received(message, from: node), now: now, into: &effects)
    guard wasUncompared, let sale = sales[message.trade], sale.terms.buyer == own else { return }
    for next in [sale] + liveSales.filter(sale.canContinue) { ensureSetup(of: next, now: now, into: &effects) }
  }

  private mutating func ensureSetup(of sale: Sale, now: Timestamp, into effects: inout [LedgerEffect]) {
    guard sale.terms.buyer == own, now < sale.terms.end, let lease = leases.lease(sale.trade), lease.record.setup == nil
    else { return }
    guard !lease.isRestored, extendedLease(by: sale)?.isRestored != true else { return }
    if let setup = continuedSetup(for: sale) {
      post(.setUp(setup), now: now, into: &effects)
    } else {
      effects.append(.needsSetup(sale.trade))
    }
  }

  /// The setup of the one lease that a purchase extends; nil for a new machine.
  private func continuedSetup(for sale: Sale) -> Setup? {
    guard let former = extendedLease(by: sale), let setup = former.record.setup?.setup else { return nil }
    return Setup(
      trade: sale.trade, revision: 1, image: setup.image, command: setup.command, environment: setup.environment,
      keys: setup.keys, continues: former.sale.trade, group: setup.group, isUnattended: setup.isUnattended)
  }

  /// A bid that extends one lease of a group extends all of them, with one trade for each.
  private func extendedLease(by sale: Sale) -> LeaseView? {
    let candidates = leases.extendableLeases(into: sale)
    guard let wanted = extensions[sale.terms.bid] else { return candidates.count == 1 ? candidates.first : nil }
    guard let group = wanted.lease.flatMap(leases.lease)?.record.setup?.setup.group, !group.isEmpty else {
      return candidates.first { $0.sale.trade == wanted.lease }
    }
    let members = candidates.filter { $0.record.setup?.setup.group == group }
    return members.first { $0.sale.terms.offer == sale.terms.offer } ?? members.first
  }

  mutating func expireSales(now: Timestamp, into effects: inout [LedgerEffect]) {
    var rows: [StoredRow] = []
    for sale in sales.expire(memory: rules.memoryMilliseconds, now: now) {
      undelivered.set(sale.trade, under: sale.terms.provider, isMember: false)
      activity.noteChange(of: [sale.trade] + sales.neighbours(of: sale.trade))
      byHand.unlink(sale)
      rows += profiles.forget(sale.trade, of: sale.terms.provider)
    }
    if !rows.isEmpty { effects.append(.write(rows, nil)) }
    for trade in receiptExpiries.takeDue(now: now) { receipts[trade] = nil }
    ungreeted = ungreeted.filter { now < $0.value }
  }
}
