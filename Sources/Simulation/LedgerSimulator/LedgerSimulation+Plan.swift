import Accounts
import Leases
import Market
import Records

/// What the owners do in a run, and what goes wrong.
extension LedgerSimulation {
  private static let tradingDays: Int64 = 90
  private static let cheatCount = 100

  /// Schedules the whole run.
  ///
  /// - Returns: when it is over.
  func plan() -> Timestamp {
    var policy = MoneyPolicy()
    policy.rules.readingMilliseconds = 5 * Self.minute
    policy.rules.backoff.longestMilliseconds = 6 * Self.hour
    var providerPolicy = policy
    providerPolicy.hasWorker = true
    providerPolicy.strangerMicros = happens(oneIn: 5) ? 0 : 20_000_000
    providerPolicy.strangersMicros = draw(100...300) * 1_000_000
    providerPolicy.earlyEnd = happens(oneIn: 2) ? .wholeWindow : .timeUsed
    addOwner(policy: providerPolicy)
    let customers = (0..<3).map { _ in addOwner(policy: policy) }

    let span = Self.tradingDays * Self.day
    for customer in customers {
      for _ in 0..<12 { after(draw(0...span)) { [self] in rent(by: customer) } }
      for _ in 0..<8 { after(draw(0...span)) { [self] in pay(by: customer) } }
      for _ in 0..<4 { after(draw(0...span)) { [self] in settleClaims(with: customer) } }
    }
    for day in 1...Self.tradingDays + 5 { after(day * Self.day) { [self] in confirmPayments(to: provider) } }
    // Each period has one event, so that two nodes never lose the same document at the same time.
    let periods = Self.tradingDays / 10
    let attackPeriod = draw(0...periods - 1)
    for period in 0..<periods {
      let time = period * 10 * Self.day + draw(Self.day...2 * Self.day)
      after(time) { [self] in period == attackPeriod ? attack(policy) : disturb(pick([provider] + customers)) }
    }
    after(span) { [self] in isNetworkFaulty = false }
    return now + span + 10 * Self.day
  }

  // MARK: Honest owners

  private func rent(by customer: Owner) {
    let delay = happens(oneIn: 4) ? draw(0...2 * Self.day) : 0
    guard let deal = sell(gpus: draw(1...4), slots: draw(1...12), after: delay, to: customer) else { return }
    let terms = deal.sale.terms
    // A customer that misses its lease leaves a claim.
    if happens(oneIn: 8) { after(100) { [self] in crash(customer, for: terms.end - now) } }
    after(draw(0...terms.end - now)) { [self] in
      switch draw(1...10) {
      case 1: giveBack(deal)
      case 2: post(.lease(.givenUp(deal.sale.trade, note: "")), to: provider)
      case 3, 4: crash(customer, for: draw(Self.minute...3 * Self.hour))
      case 5, 6: interrupt(deal)
      case 7: pay(by: customer)
      default: break
      }
    }
  }

  func giveBack(_ deal: Deal) {
    // A node refuses to end a lease with pledged hours.
    guard let core = deal.renter.core, core.leases.lease(deal.sale.trade).flatMap(core.pledge(blockingEndOf:)) == nil
    else {
      return
    }
    deal.isGivenBack = true
    post(.lease(.givenUp(deal.sale.trade, note: "")), to: deal.renter)
  }

  private func pay(by customer: Owner) {
    guard let accounts = customer.core?.accounts else { return }
    let owed = -accounts.journal(of: provider.key).agreed.net
    let micros = max(1, owed) + (happens(oneIn: 3) ? draw(0...40_000_000) : 0)
    guard perform(.note(accounts.draft(.payment, with: provider.key, micros: micros, now: now)), by: customer) else {
      return
    }
    after(draw(Self.minute...Self.hour)) { [self] in confirmPayments(to: provider) }
  }

  func confirmPayments(to payee: Owner) {
    for payment in payee.core?.accounts.waitingPayments ?? [] {
      if perform(.answer(payment, wasReceived: true), by: payee) { count(.payment) }
    }
  }

  /// The provider waives a claim, or the customer admits it.
  private func settleClaims(with customer: Owner) {
    guard let accounts = provider.core?.accounts, let customerAccounts = customer.core?.accounts else { return }
    let claim = accounts.waivableClaims(against: customer.key, now: now).first
    if let claim, happens(oneIn: 2) {
      if perform(.waive(claim.sale.trade, renter: customer.key), by: provider) { count(.waiver) }
      return
    }
    let micros = claim.map(accounts.journal(of: customer.key).claim(for:)) ?? draw(1...1_000_000)
    let correction = customerAccounts.draft(.correction, with: provider.key, micros: micros, now: now)
    if perform(.note(correction), by: customer) { count(.correction) }
  }

  // MARK: Faults

  private var isUnderAttack: Bool { owners.contains { $0.cheat != nil && $0.core != nil } }

  func crash(_ owner: Owner, for milliseconds: Int64) {
    guard owner.core != nil else { return }
    count(.crash)
    stop(owner)
    after(milliseconds) { [self] in start(owner) }
  }

  /// The provider's node is down for a while, and the renter tries to get in.
  private func interrupt(_ deal: Deal) {
    guard provider.core != nil, !isUnderAttack else { return }
    let length = draw(2 * Self.minute...50 * Self.minute)
    let back = now + length
    crash(provider, for: length)
    after(draw(1...Self.minute)) { [self] in
      guard deal.renter.core?.leases.lease(deal.sale.trade)?.state(now: now) == .ready else { return }
      count(.lockout)
      deal.lockouts.append(Period(since: now, until: back))
      post(.lease(.entered(deal.sale.trade, .unreachable)), to: deal.renter)
    }
  }

  /// A node replaces its key, or loses its disk, or both.
  func disturb(_ chosen: Owner?) {
    guard let owner = happens(oneIn: 3) ? provider : chosen, owner.core != nil else { return }
    if happens(oneIn: 3) { rotate(owner) }
    let hasBackup = happens(oneIn: 2)
    owner.backup = hasBackup ? owner.disk : [:]
    after(draw(Self.hour...3 * Self.day)) { [self] in
      guard owner.core != nil else { return }
      count(hasBackup ? .backupRestore : .keyRestore)
      stop(owner)
      owner.disk = owner.backup
      // Its notes of lockouts are lost with the disk.
      for deal in deals where deal.renter === owner { deal.lockouts = [] }
      if !hasBackup, happens(oneIn: 2) { owner.feedStart = max(owner.feedStart, now - 10 * Self.day) }
      after(draw(Self.minute...Self.day)) { [self] in start(owner, isRestored: true) }
    }
  }

  func rotate(_ owner: Owner) {
    guard owner.core?.unfinishedBusiness(now: now).isEmpty == true else { return }
    count(.rotation)
    let old = owner.key
    stop(owner)
    owner.formerKeys.insert(old, at: 0)
    owner.identity = newIdentity()
    ownersByKey[owner.key] = owner
    handovers.append((old, owner.key))
    start(owner)
    for other in owners where other !== owner { followHandovers(other) }
  }

  // MARK: Cheats

  /// A hundred fresh keys try their luck within two days.
  private func attack(_ policy: MoneyPolicy) {
    let kinds = happens(oneIn: 2) ? Owner.Cheat.onCredit : [pick(Owner.Cheat.onCredit) ?? .neverPays]
    for _ in 0..<Self.cheatCount {
      after(draw(0...2 * Self.day)) { [self] in
        let cheat = addOwner(policy: policy, cheat: pick(kinds))
        let delay = cheat.cheat == .booksAhead ? draw(Self.day...3 * Self.day) : 0
        let slots = happens(oneIn: 2) ? draw(1...4) : draw(5...200)
        let deals = (0..<draw(1...3)).compactMap { _ in sell(gpus: draw(1...8), slots: slots, after: delay, to: cheat) }
        for deal in deals {
          after(deal.sale.terms.start - now + draw(Self.minute...40 * Self.minute)) { self.betray(deal) }
        }
        if deals.isEmpty || cheat.cheat == .staysAway { stop(cheat) }
        after(delay + 3 * Self.day) { self.stop(cheat) }
      }
    }
  }

  private func betray(_ deal: Deal) {
    let cheat = deal.renter
    let trade = deal.sale.trade
    guard cheat.core != nil, deal.releasedAt == nil, now < deal.sale.terms.end - Self.minute else { return }
    switch cheat.cheat {
    case .vanishes: stop(cheat)
    case .givesBack: giveBack(deal)
    case .reportsFalsely:
      deal.isGivenBack = provider.core?.leases.lease(trade)?.state(now: now) == .ready
      post(.lease(.setUp(Setup(trade: trade, revision: 1, problem: "broken"))), to: cheat)
      post(.lease(.givenUp(trade, note: "")), to: cheat)
    case .backdatesEnd: forgeEnd(of: deal, at: deal.sale.terms.start)
    case .postdatesEnd: forgeEnd(of: deal, at: deal.sale.terms.end - 1000)
    default: break
    }
  }

  private func forgeEnd(of deal: Deal, at time: Timestamp) {
    let cheat = deal.renter
    let end = End(trade: deal.sale.trade, time: time, reason: .givenUp, fault: .renter)
    var record = LeaseRecord()
    record.insert(SignedEnd(end, by: cheat.identity, as: .renter, network: Self.network))
    deal.isGivenBack = true
    stop(cheat)
    let message = LeaseMessage(trade: deal.sale.trade, record: record)
    let meteredUntil = provider.core?.leases.lease(deal.sale.trade)?.record.reading?.time ?? .zero
    post(.received(.lease(message.encoded()), from: cheat.key), to: provider)
    after(1000) { [self] in judgeEndTime(of: deal, meteredUntil: meteredUntil) }
  }
}
