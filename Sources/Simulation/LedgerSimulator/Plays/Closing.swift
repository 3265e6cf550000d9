import Accounts
import Channels
import Market

/// The end of every run: leases finish, honest owners pay and invoice, wallets are emptied, and the audit follows.
struct Closing {
  let world: World

  func play() {
    let audit = Audit(world: world)
    world.run(for: world.horizon + 2 * .slot - world.time)
    audit.checkLeases()
    for owner in world.owners where owner.cheat != nil { owner.stop() }
    settle()
    collectPayoutsOfStrangers()
    let hasWallets = world.honestOwners.contains { $0.settings.wallet != nil }
    let isProviderAway = hasWallets && world.happens(oneIn: 3)
    if isProviderAway { withdraw(world.customers, without: world.providers) }
    skip(days: 1)
    awaitLostClaims()
    // A wallet without tokens cannot pay out, and its node tells the owner so.
    for provider in world.providers { world.miner.refill(provider) }
    settle()
    for owner in world.owners { owner.runners?.jobAudit.checkCosts() }
    invoice()
    if world.happens(oneIn: 4) { world.pick(world.honestOwners).map(restore) }
    world.run(for: 2 * .slot)
    if hasWallets {
      withdraw(world.honestOwners)
      skip(days: 1)
    }
    compareAccounts()
    audit.checkAccounts()
    for owner in world.owners { owner.plans = [:] }
  }

  /// One payment can make another due: a buyer's brings its holder proceeds, which pay for the holder's lease.
  private func settle() {
    world.log("everybody settles")
    compareAccounts()
    for owner in world.honestOwners {
      FaultMoves(world: world).resume(owner)
      owner.confirmPayments()
    }
    for _ in 0..<3 {
      for owner in world.honestOwners { owner.resolveLightningPayments() }
      world.run(for: .minute)
      payDebts()
    }
    world.run(for: 2 * .minute)
  }

  /// What a stranger has been paid stays in its channel until it collects that, which it does without its node.
  private func collectPayoutsOfStrangers() {
    for provider in world.providers {
      for use in provider.node?.channelUses ?? [] where !use.isIncoming {
        guard let stranger = world.owner(of: use.node), stranger.cheat != nil else { continue }
        world.miner.collect(use.voucher, by: stranger)
      }
    }
  }

  /// A restored node leaves what it may owe in its channel, until its owner says that the other node is gone for good.
  private func releaseDepositsWithStrangers(of owner: Owner) {
    let channels = owner.node?.channelUses ?? []
    let creditors = Set(channels.filter { $0.possibleDebtMicros > 0 }.map(\.node))
    let strangers = creditors.filter { world.owner(of: $0)?.cheat != nil }
    guard !strangers.isEmpty else { return }
    for stranger in strangers.sorted() { owner.perform(.acceptBalance(stranger)) }
    owner.acceptedStrangers.formUnion(strangers)
    world.run(for: .minute)
    collectPayoutsOfStrangers()
  }

  /// Providers pay only what their nodes ask them to. An advance has to come back by itself.
  func payDebts() {
    for provider in world.providers {
      for payer in world.honestOwners where payer !== provider {
        let hasRented = world.deals.contains { $0.renter === payer && $0.provider === provider }
        if payer.role == .customer || hasRented { payer.pay(provider, payer.debt(to: provider)) }
      }
      for (key, micros) in provider.node?.accounts.payoutsByHand ?? [] {
        if let payee = world.owner(of: key), payee.cheat == nil { provider.pay(payee, micros) }
      }
    }
  }

  /// A restored provider waits for a week before it credits shares without the claims that have not come back, or
  /// without the last reading of a resale whose buyer has stayed away.
  private func awaitLostClaims() {
    let lacksClaims = world.providers.contains { $0.node?.accounts.hasAllClaims(now: world.time) == false }
    let lacksReadings = world.deals.contains { deal in
      let provider = deal.provider
      guard provider.restoredAt != nil, let lease = provider.node?.ledger.leases.lease(deal.trade) else { return false }
      return provider.papers.claim(behind: deal) != nil && lease.undeliveredGPUSeconds(until: .maximum) == nil
    }
    if lacksClaims || lacksReadings { skip(days: 6) }
  }

  /// The others may first issue invoices with a date in the future, which the restored node keeps refusing.
  private func restore(_ owner: Owner) {
    for seller in world.honestOwners where seller !== owner && world.happens(oneIn: 2) {
      guard let last = seller.invoices(to: owner).last else { continue }
      MoneyMoves(world: world).issue(.cancellation(of: last), by: seller, to: owner, daysAhead: 20)
    }
    FaultMoves(world: world).restore(owner)
  }

  private func compareAccounts() {
    for (owner, provider) in world.honestAccounts { owner.node?.ask(provider.key) }
    world.run(for: 40_000)
  }

  private func invoice() {
    let moves = MoneyMoves(world: world)
    for (owner, provider) in world.honestAccounts {
      for month in [Month(of: world.start), Month(of: world.time)] {
        moves.issue(.month(month, .supplement), by: provider, to: owner)
        moves.issue(.month(month, .supplement), by: owner, to: provider)
      }
    }
    world.run(for: .minute)
  }

  /// - Parameter absent: those who stay away until the notices have run out.
  private func withdraw(_ owners: [Owner], without absent: [Owner] = []) {
    let accounts = world.honestAccounts.filter { $0.owner.node?.accounts.doubt(about: $0.provider.key) == nil }
    let debts = accounts.map { $0.owner.debt(to: $0.provider) }
    let refused = accounts.map { refusedMicros(by: $0.owner, to: $0.provider) }
    for owner in absent { owner.stop() }
    for owner in owners { world.miner.refill(owner) }
    world.run(for: 20_000)
    for owner in owners { releaseDepositsWithStrangers(of: owner) }
    for owner in owners {
      world.log("\(owner) withdraws")
      owner.node?.wallets?.withdraw(to: owner.savings)
    }
    world.run(for: 3 * .slot)
    skip(days: 1, without: absent)
    for (index, (owner, provider)) in accounts.enumerated() {
      let debt = owner.debt(to: provider)
      let signedSince = refused[index] - refusedMicros(by: owner, to: provider)
      world.require(
        debt, atMost: debts[index], allowing: [(.forgottenLockout, signedSince)], .paidStaysPaid,
        "\(owner) owes \(provider) \(money(debt)) after its withdrawal")
    }
  }

  /// What a renter has not signed of the leases with a lockout before its restore. It no longer knows why.
  private func refusedMicros(by renter: Owner, to provider: Owner) -> Int64 {
    let affected = world.deals(from: provider, to: renter).filter { !$0.forgottenLockouts.isEmpty }
    return affected.sum(provider.papers.unsignedMicros(of:))
  }

  /// Everything is switched off. A day is longer than a withdrawal notice.
  private func skip(days: Int64, without absent: [Owner] = []) {
    for owner in world.owners {
      // A real node does this every few seconds, and the leases may be forgotten when it is back.
      owner.runners?.updateBills()
      owner.stop()
      owner.machine?.stop(losingPower: true)
    }
    world.witness.crash(commitSurvives: true)
    world.run(for: days * .day + .hour)
    world.witness.start()
    for owner in world.honestOwners where !absent.contains(where: { $0 === owner }) {
      owner.machine?.start()
      owner.start()
    }
    world.run(for: 2 * .slot)
  }
}
