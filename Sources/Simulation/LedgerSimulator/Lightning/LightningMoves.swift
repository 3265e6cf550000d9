import Accounts
import Lightning
import Market

/// What happens to Lightning wallets, and to nodes while they pay.
struct LightningMoves {
  let world: World

  var all: [Move] {
    [
      Move("kill while paying", nil, weight: 3, play: killWhilePaying),
      Move("revoke the connection", nil, play: revoke),
      Move("change the rate", nil, play: changeRate),
      Move("use up the wallet's budget", nil, play: useUpBudget),
      Move("connect another wallet", nil, play: replaceWallet),
      Move("resolve a payment", nil, weight: 2, "POST wallet/lightning/payments/{id}/resolve") {
        world.pickRunning(world.honestOwners)?.resolveLightningPayments()
      },
    ]
  }

  private func killWhilePaying() {
    guard let owner = world.pickRunning(world.honestOwners) else { return }
    world.did(nil, by: owner, "will be killed during its next Lightning payment")
    owner.lightning?.duringNextPayment = { [world] in
      guard owner.node != nil, world.time < world.horizon else { return }
      world.count(.killedWhilePaying)
      FaultMoves(world: world).restore(owner)
      guard owner.node != nil else { return }
      world.did(.crash, by: owner, "is killed while paying")
      owner.crash(for: world.draw(1000...5 * .minute))
    }
  }

  /// The node notices only after a while, and the owner connects the wallet again later.
  private func revoke() {
    guard let owner = world.pick(world.honestOwners), let wallet = owner.lightning, !wallet.isRevoked else { return }
    world.did(nil, by: owner, "revokes its Lightning connection")
    wallet.isRevoked = true
    world.after(150_000, wallet.report)
    world.after(world.draw(.minute...30 * .minute)) {
      wallet.isRevoked = false
      wallet.report()
    }
  }

  private func useUpBudget() {
    guard let owner = world.pick(world.honestOwners), let wallet = owner.lightning else { return }
    wallet.budgetReturnsAt = world.time + world.draw(.minute...20 * .minute)
    world.did(nil, by: owner, "has no budget in its Lightning wallet until \(world.text(wallet.budgetReturnsAt))")
  }

  /// That is what a renter does to get past a stuck payment.
  private func replaceWallet() {
    let stuck = world.customers.filter { $0.node?.accounts.lightningStatus.pendingInvoices.isEmpty == false }
    guard let owner = world.pick(stuck), let wallet = owner.lightning, wallet.replacedAt == .zero else { return }
    wallet.replacedAt = world.time
    world.did(nil, by: owner, "connects another Lightning wallet")
  }

  private func changeRate() {
    guard let owner = world.pick(world.honestOwners), let wallet = owner.lightning else { return }
    wallet.rateMicros = world.draw(98_000 * .dollar...102_000 * .dollar)
    world.did(nil, by: owner, "values a bitcoin at \(money(wallet.rateMicros))")
    wallet.report()
  }
}

extension Owner {
  /// Looks in its wallet app for the payments that its node calls undecided, and reports those that are over.
  func resolveLightningPayments() {
    for (_, problem) in node?.accounts.lightningStatus.problems(now: world.time) ?? [] {
      guard case .undecided(let hash) = problem, let state = world.lightning?[hash]?.state, state != .inFlight,
        perform(.resolvePayment(hash, wasPaid: state == .settled))
      else { continue }
      world.count(.resolvedByOwner)
      world.did(nil, by: self, "resolves payment \(hash.short()) as \(state)")
    }
  }
}
