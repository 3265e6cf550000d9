import Market

/// What happens to Lightning wallets, and to nodes while they pay.
struct LightningMoves {
  let world: World

  var all: [Move] {
    [
      Move("kill while paying", nil, weight: 3, play: killWhilePaying),
      Move("revoke the connection", nil, play: revoke),
      Move("change the rate", nil, play: changeRate),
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

  private func changeRate() {
    guard let owner = world.pick(world.honestOwners), let wallet = owner.lightning else { return }
    wallet.rateMicros = world.draw(98_000 * .dollar...102_000 * .dollar)
    world.did(nil, by: owner, "values a bitcoin at \(money(wallet.rateMicros))")
    wallet.report()
  }
}
