import Market
import Relaying

/// What carries streams between owners whose messages get through: one relay with the real budget, and their routers.
final class ModelPaths {
  var limits = RelayLimits()

  private unowned let world: World
  private var budget: RelayBudget
  /// Until when each owner's router lets no stream through.
  private var outages: [ObjectIdentifier: Timestamp] = [:]

  init(_ world: World) {
    self.world = world
    budget = RelayBudget(usage: RelayUsage(month: Month(of: world.time)))
  }

  func carriesStream(from renter: Owner, to provider: Owner) -> Bool {
    budget.advance(to: world.time)
    let hasOutage = [renter, provider].contains { world.time < outages[ObjectIdentifier($0), default: .zero] }
    return !hasOutage && budget.remainingBytes(for: .shell, of: user(renter, provider), limits) > 0
  }

  /// Sends all that the relay allows of one kind of traffic.
  func exhaust(_ traffic: RelayBudget.Traffic, from renter: Owner, to provider: Owner) {
    let user = user(renter, provider)
    budget.charge(budget.remainingBytes(for: traffic, of: user, limits), of: traffic, to: user)
  }

  func blockStreams(of owner: Owner, for milliseconds: TimeSpan) {
    outages[ObjectIdentifier(owner)] = world.time + milliseconds
  }

  private func user(_ renter: Owner, _ provider: Owner) -> RelayBudget.User {
    RelayBudget.User(caller: renter.key, target: provider.key, origin: Origin("\(renter)"))
  }
}
