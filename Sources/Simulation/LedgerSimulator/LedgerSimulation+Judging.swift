import Accounts
import Leases
import Market
import NodeCrypto

/// What must hold at the end of a run.
extension LedgerSimulation {
  func judge() {
    guard let accounts = provider.core?.accounts else { return require(false, "the provider runs", "it is down") }
    for renter in owners.dropFirst() {
      if renter.cheat == nil { judgeCustomer(renter, accounts) } else { judgeCheat(renter, accounts) }
    }
    for deal in deals { judgeMeter(of: deal) }
    judgeBudget()
  }

  /// What a renter owes by the audit.
  func recomputedBalance(of renter: Owner) -> Int64 {
    let leases = deals.filter { $0.renter === renter }.map { deal in
      deal.sale.terms.price.total(gpus: 1, seconds: audit.gpuSeconds[deal.sale.trade] ?? 0)?.micros ?? 0
    }
    let transfers = audit.transfers.values.map { transfer in
      ownersByKey[transfer.payer] === renter
        ? -transfer.micros : ownersByKey[transfer.payee] === renter ? transfer.micros : 0
    }
    return (leases + transfers).reduce(0, +)
  }

  private func judgeCustomer(_ customer: Owner, _ accounts: AccountCore) {
    guard let theirs = customer.core?.accounts else { return require(false, "the customers run", "one is down") }
    let expected = recomputedBalance(of: customer)
    let own = accounts.journal(of: customer.key)
    let other = theirs.journal(of: provider.key)
    require(
      own.agreed.net == expected && other.agreed.net == -expected, "every balance equals its recomputation",
      "owner \(customer.number): \(own.agreed.net) and \(other.agreed.net); recomputed: \(expected)")
    require(
      own.claimed.net == -other.claimed.net, "both sides know the same claims",
      "owner \(customer.number): \(own.claimed) and \(other.claimed)")
    let claims = own.charges.values.reduce(0) { $0 + own.claim(for: $1) }
    require(own.claimed.sold == claims, "the claims add up", "\(own.claimed.sold); recomputed: \(claims)")
    // One of the two may have just begun a routine comparison.
    let isCompared = accounts.isShared(with: customer.key) || theirs.isShared(with: provider.key)
    let isConnected = customer.links.contains(provider.number)
    require(isCompared || !isConnected, "connected nodes finish comparing their account", "owner \(customer.number)")
    let hasTraded = deals.contains { $0.renter === customer }
    require(
      !hasTraded || ![accounts.doubt(about: customer.key), theirs.doubt(about: provider.key)].contains(.notCompared),
      "a restored node gets its accounts back", "owner \(customer.number)")
  }

  /// A cheat returns nothing after a restore, so its balance is right, in doubt, or gone with the feed.
  private func judgeCheat(_ cheat: Owner, _ accounts: AccountCore) {
    guard accounts.doubt(about: cheat.key) == nil else { return count(.doubt) }
    let own = deals.filter { $0.renter === cheat }
    guard own.allSatisfy({ $0.soldAt >= provider.feedStart }) else { return }
    let journal = accounts.journal(of: cheat.key)
    let expected = recomputedBalance(of: cheat)
    require(
      journal.agreed.net == expected, "every balance equals its recomputation",
      "cheat \(cheat.number): \(journal.agreed.net); recomputed: \(expected)")
    let rules = provider.policy.rules
    let used = own.reduce(0) { $0 + $1.micros(seconds: $1.activeSeconds(from: .zero, to: $1.sale.terms.end)) }
    // A pause is billed up to the worker's last report, and a renter gets a minute for its check.
    let lag = own.reduce(0) { $0 + $1.micros(seconds: 70) }
    require(
      used <= provider.policy.strangerMicros + lag, "a stranger uses no more than its credit",
      "cheat \(cheat.number) has used \(used)")
    for deal in own {
      let terms = deal.sale.terms
      let billed = journal.charges[deal.sale.trade]?.billedMicros ?? 0
      let tolerance = (rules.readingMilliseconds + 2 * rules.skewMilliseconds) / 1000
      var owed = deal.activeSeconds(from: terms.start, to: terms.end)
      if deal.isGivenBack, provider.policy.earlyEnd == .wholeWindow, let end = deal.releasedAt {
        owed += max(0, terms.end - max(end, terms.start)) / 1000
      }
      require(
        billed >= deal.micros(seconds: owed - tolerance), "no way of ending a lease makes it cheaper",
        "cheat \(cheat.number), \(cheat.cheat.map { "\($0)" } ?? ""): \(billed) for \(owed) s")
    }
  }

  /// A forged end counts no earlier than the last reading before it, and no later than now.
  func judgeEndTime(of deal: Deal, meteredUntil: Timestamp) {
    guard let endTime = provider.core?.leases.lease(deal.sale.trade)?.endTime else { return }
    let earliest = meteredUntil - provider.policy.rules.skewMilliseconds
    require(
      earliest <= endTime && endTime <= now, "no end time is believed unchecked",
      "\(deal.sale.trade.short()) ended \(now - endTime) ms ago")
  }

  private func judgeMeter(of deal: Deal) {
    guard !deal.isGivenBack else { return }
    let terms = deal.sale.terms
    let signed = (audit.gpuSeconds[deal.sale.trade] ?? 0) / Int64(terms.gpus)
    let locked = deal.lockouts.reduce(0) { $0 + deal.activeSeconds(from: max(terms.start, $1.since), to: $1.until) }
    let usable = deal.activeSeconds(from: terms.start, to: terms.end) - locked
    // Each span is rounded to whole seconds.
    let rounding = 2 * Int64(deal.activeSpans.count + deal.lockouts.count)
    require(
      signed <= usable + rounding, "a renter signs only for time in which it could use the machine",
      "\(deal.sale.trade.short()): \(signed) s of \(usable) s")
  }

  private func judgeBudget() {
    let rules = provider.policy.rules
    let cost = deals.filter { $0.renter.cheat != nil }.reduce(Int64(0)) { total, deal in
      let terms = deal.sale.terms
      let resale = deal.releasedAt.map { slot(from: $0 + rules.saleLeadMilliseconds) } ?? terms.end
      let held = max(0, min(resale, terms.end) - terms.start) / 1000
      return total + deal.micros(seconds: held + deal.activeSeconds(from: .zero, to: terms.start))
    }
    require(
      cost <= provider.policy.strangersMicros, "all strangers together cost no more than the budget",
      "\(cost) of \(provider.policy.strangersMicros)")
  }
}
