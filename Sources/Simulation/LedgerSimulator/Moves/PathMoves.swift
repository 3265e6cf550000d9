import Leases
import Market
import Relaying

/// What happens between renters and their machines while both nodes are online.
struct PathMoves {
  let world: World

  var all: [Move] {
    [
      Move("log in", nil, weight: 4, play: logIn),
      Move("transfer through the relay", nil, weight: 2, play: transfer),
      Move("use up the relay", .crash, weight: 3, play: useUpRelay),
      Move("lose streams on one side", .crash, weight: 4, play: loseStreams),
    ]
  }

  private func logIn() {
    guard let deal = world.pickLease() else { return }
    world.did(nil, by: deal.renter, on: deal, "logs in")
    deal.renter.node?.leases.carryOut(.probe(deal.trade))
  }

  private func transfer() {
    guard let deal = world.pickLease(), let paths = world.paths else { return }
    world.did(nil, by: deal.renter, on: deal, "transfers all that the relay allows")
    let working = world.deals.filter { paths.carriesStream(from: $0.renter, to: $0.provider) }
    paths.exhaust(.transfer, from: deal.renter, to: deal.provider)
    for other in working {
      world.require(paths.carriesStream(from: other.renter, to: other.provider), .shellsKept, "\(other) has none")
    }
    if world.happens(oneIn: 2) { paths.exhaust(.lastSave, from: deal.renter, to: deal.provider) }
  }

  private func useUpRelay() {
    guard let deal = world.pickLease(), let paths = world.paths else { return }
    let length = world.draw(.minute...80 * .minute)
    world.did(.crash, by: deal.renter, on: deal, "has no share of the relay for \(length / 1000) s")
    paths.exhaust(.shell, from: deal.renter, to: deal.provider)
    world.after(length) { paths.limits.gigabytesPerMonth += RelayLimits().gigabytesPerMonth }
  }

  private func loseStreams() {
    guard let deal = world.pickLease() else { return }
    let owner = world.happens(oneIn: 2) ? deal.renter : deal.provider
    let length = world.draw(5000...(world.happens(oneIn: 2) ? 2 : 30) * .minute)
    world.did(.crash, by: owner, "has no streams for \(length / 1000) s")
    world.paths?.blockStreams(of: owner, for: length)
  }
}
