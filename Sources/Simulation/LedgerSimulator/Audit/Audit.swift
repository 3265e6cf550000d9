/// Checks the promises, with one audit for each. A purchase is audited by its move, right after it is made.
///
/// What should be true is worked out from signed documents, the book, the chain and what containers have computed.
/// Nodes are asked only for what they show their owners, which is then compared with that.
struct Audit {
  let world: World

  /// Checks what must hold at all times, every few minutes until the last lease is over.
  func watch() {
    world.after(world.draw(.minute...(.slot))) {
      guard world.time < world.horizon else { return }
      for provider in world.providers {
        SupplyAudit(provider).check()
        InterruptionAudit(provider: provider).watch()
      }
      DeliveryAudit(world: world).checkLenders()
      DeliveryAudit(world: world).checkAdvances()
      CommitmentAudit(world: world).watch()
      PriceAudit(world: world).check()
      PaymentAudit(world: world).checkCover()
      watch()
    }
  }

  /// Checks what containers have run, once the leases are over.
  func checkLeases() {
    for provider in world.providers {
      SupplyAudit(provider).checkDeliveries()
      InterruptionAudit(provider: provider).checkBills()
      BudgetAudit(world: world).check(provider)
    }
    for owner in world.owners { owner.runners?.jobAudit.checkEnd() }
  }

  /// Checks the money, once honest owners have paid and withdrawn everything.
  func checkAccounts() {
    var papers = Papers()
    for row in world.honestOwners.flatMap(\.disk.rows) { papers.read(row, now: world.time) { _ in } }
    DeliveryAudit(world: world).check(papers)
    PaymentAudit(world: world).check(papers)
    RentalAudit(world: world).checkBills(papers)
    world.lightning.map(LightningAudit.init)?.check(papers)
    RevenueAudit(world: world, papers: papers).check()
  }
}

extension World {
  /// Each provider with each other honest owner.
  var honestAccounts: [(owner: Owner, provider: Owner)] {
    providers.flatMap { provider in honestOwners.filter { $0 !== provider }.map { ($0, provider) } }
  }

  func deals(from provider: Owner, to renter: Owner) -> [Deal] {
    deals.filter { $0.provider === provider && $0.renter === renter }
  }

  /// Peers return the pruned trades of a node's present key, but not those of its former keys.
  func hasLostAccount(_ provider: Owner, with renter: Owner) -> Bool {
    guard renter.cheat != nil, let restoredAt = provider.restoredAt, provider.rotationTime < restoredAt,
      provider.node?.accounts.journal(of: renter.key).charges.isEmpty == true
    else { return false }
    return deals(from: provider, to: renter).allSatisfy { $0.terms.provider != provider.key }
  }
}
