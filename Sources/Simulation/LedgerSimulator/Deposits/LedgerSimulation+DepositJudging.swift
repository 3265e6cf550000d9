import Accounts
import Channels
import Market

/// What must hold at the end of a run with deposits. The figures come from the chain and from the audit.
extension LedgerSimulation {
  func judgeDeposits() {
    guard let accounts = provider.core?.accounts else { return require(false, "the provider runs", "it is down") }
    var collected: Int64 = 0
    for renter in owners.dropFirst() where !renter.purse.keys.isEmpty {
      let channels = fundedChannels.values.filter { renter.purse.addresses.contains($0.payer) }
      let claimed = channels.reduce(0) { $0 + (chain.latest.channels[$1.id]?.claimedMicros ?? 0) }
      collected += claimed
      if renter.cheat == nil {
        judgePayer(renter, claimedMicros: claimed, accounts)
      } else {
        judgeDepositCheat(renter, claimedMicros: claimed, accounts)
      }
    }
    let received = chain.latest.tokens[Self.payout, default: 0]
    require(received == collected, "all that was claimed has reached the payout address", "\(received) of \(collected)")
    for owner in owners where owner.cheat == nil {
      let gas = chain.latest.gas[Self.savings(of: owner), default: 0]
      let isDone = owner.purse.cores.first?.destination == nil
      require(gas > 0 && isDone, "a withdrawal comes to an end, and takes the gas along", "owner \(owner.number)")
    }
  }

  private func judgePayer(_ customer: Owner, claimedMicros: Int64, _ accounts: AccountCore) {
    let bill = recomputedBalance(of: customer)
    let name = "owner \(customer.number)"
    require(claimedMicros == bill, "the provider collects exactly the bill", "\(name): \(claimedMicros) of \(bill)")
    let saved = chain.latest.tokens[Self.savings(of: customer), default: 0]
    require(
      saved == Self.startingMicros - bill, "a renter gets back all that it has not spent",
      "\(name): \(saved), with a bill of \(bill)")
    let balances = [accounts.journal(of: customer.key), customer.core?.accounts.journal(of: provider.key)].map {
      $0?.agreed.net
    }
    require(balances == [0, 0], "both ledgers show a paid bill as paid", "\(name): \(balances)")
  }

  private func judgeDepositCheat(_ cheat: Owner, claimedMicros: Int64, _ accounts: AccountCore) {
    let own = deals.filter { $0.renter === cheat }
    let used = own.reduce(0) {
      $0 + $1.micros(seconds: $1.activeSeconds(from: $1.sale.terms.start, to: $1.sale.terms.end))
    }
    // The first reading, the grace for its voucher, and the reading that notices the arrears.
    let seconds = 5 * provider.policy.rules.readingMilliseconds / 1000
    let tolerated = own.reduce(0) { $0 + $1.micros(seconds: seconds) }
    // A provider that is down or was restored can neither pause a lease nor keep what it is sent.
    guard !own.contains(where: wasProviderDisturbed(during:)) else { return }
    require(
      used - claimedMicros <= tolerated, "a renter with a deposit gets only minutes without paying",
      "cheat \(cheat.number), \(cheat.cheat.map { "\($0)" } ?? ""): used \(used), paid \(claimedMicros)")
    let received = accounts.journal(of: cheat.key).agreed.received
    require(received == claimedMicros, "the ledger counts what the chain has paid", "\(received) and \(claimedMicros)")
  }

  private func wasProviderDisturbed(during deal: Deal) -> Bool {
    let wasDown = provider.stopTimes.contains { $0 > deal.soldAt - 3 * Self.hour && $0 < deal.sale.terms.end }
    return wasDown || provider.core?.accounts.restoreTime.map { $0 > deal.soldAt } == true
  }
}
