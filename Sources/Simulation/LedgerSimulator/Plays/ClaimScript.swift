import Accounts
import Claims
import Leases
import Market

/// A small case of claims: one lease of two GPUs, its holder, a buyer and a lender, and a fixed sequence of moves.
public struct ClaimScript: Sendable, CustomStringConvertible {
  /// Something that one of the parties does, or that happens to it.
  enum Step: CaseIterable {
    case resellAll, resellOneGPU, withdraw, pledge, share, accept, decline, repay, foreclose, buy, holderEnds, buyerEnds
    case loanFallsDue, leaseBegins, everybodyPays, providerCrashes, providerIsRestored, holderIsRestored,
      lenderIsRestored
  }

  /// The moves that lead to the positions from which all continuations are explored.
  private static let openings: [[Step]] = [
    [], [.resellAll], [.resellOneGPU, .buy], [.resellOneGPU, .leaseBegins], [.pledge],
    [.pledge, .accept, .everybodyPays],
    [.pledge, .accept, .everybodyPays, .loanFallsDue, .foreclose], [.share, .accept],
  ]

  let opening: [Step]
  let moves: [Step]
  /// Whether each move follows the one before while its messages are still under way.
  let isRacing: Bool

  /// The moves, for a report.
  public var description: String {
    let parts = [opening, moves].map { $0.map { "\($0)" }.joined(separator: ", ") }
    return "after [\(parts[0])]: \(parts[1])\(isRacing ? ", at once" : "")"
  }

  /// Plays every possible sequence of up to `depth` moves after each opening.
  ///
  /// - Returns: how many scripts were played, and those that broke a rule.
  public static func explore(depth: Int) -> (count: Int, broken: [(ClaimScript, Violation)]) {
    // It takes two moves to race.
    let paces = depth > 1 ? [false, true] : [false]
    var waiting = openings.flatMap { opening in paces.map { Self(opening: opening, moves: [], isRacing: $0) } }
    var count = 0
    var broken: [(ClaimScript, Violation)] = []
    while let script = waiting.popLast() {
      guard let violations = script.play() else { continue }
      count += 1
      if let violation = violations.first { broken.append((script, violation)) }
      guard violations.isEmpty, script.moves.count < depth else { continue }
      waiting += Step.allCases.map {
        Self(opening: script.opening, moves: script.moves + [$0], isRacing: script.isRacing)
      }
    }
    return (count, broken)
  }

  /// - Returns: nil if a move is not possible.
  private func play() -> [Violation]? {
    let world = World(seed: 1)
    defer { world.network.discardEvents() }
    let cast = Cast(in: world)
    for (index, step) in (opening + moves).enumerated() {
      let before = (world.actionCount, world.time)
      cast.play(step)
      guard (world.actionCount, world.time) != before else { return nil }
      world.run(for: isRacing && index >= opening.count ? 20 : .minute)
    }
    return LedgerSimulation(finishing: world).violations
  }
}

/// The parties of a script, and their lease.
private struct Cast {
  let world: World
  let provider: Owner
  let holder: Owner
  let buyer: Owner
  let lender: Owner
  let lease: Deal

  init(in world: World) {
    self.world = world
    holder = world.add(.customer, Settings())
    buyer = world.add(.customer, Settings())
    lender = world.add(.customer, Settings())
    var settings = Settings()
    settings.sell(at: "2.100001")
    provider = world.add(.provider, settings, gpus: 2)
    world.run(for: .minute)
    holder.buy(world.hours(gpus: 2, slots: 5, after: 15 * .minute).bid(in: world, atMost: RentingMoves.priceLimit))
    world.run(for: 10_000)
    lease = world.deals[0]
    world.horizon = lease.terms.end
    holder.pay(provider, lease.terms.total.micros)
    world.run(for: .minute)
    world.owners.forEach(FaultMoves(world: world).backUp)
    Audit(world: world).watch()
  }

  private var dueTime: Timestamp { lease.terms.start - 10 * .minute }

  func play(_ step: ClaimScript.Step) {
    switch step {
    case .resellAll, .resellOneGPU:
      var selection = HoursSelection()
      selection.gpus = step == .resellAll ? nil : 1
      holder.resell(lease, selection, at: 2_600_003)
    case .pledge: holder.pledge(lease, to: lender, for: 200_001, due: dueTime)
    case .share:
      let earnings = Claim.Earnings(period: Period(since: world.time, until: world.time + .day), gpuClass: nil)
      provider.grant(.share(earnings, investor: lender.key, basisPoints: 6001, capMicros: 900_000, priceMicros: 7))
    case .withdraw: instruct(.withdraw, by: holder.claims(allowing: .withdraw).isEmpty ? provider : holder)
    case .accept: instruct(.accept, by: lender)
    case .decline: instruct(.decline, by: lender)
    case .repay: instruct(.repay, by: holder)
    case .foreclose: instruct(.foreclose, by: lender)
    case .buy: ClaimMoves(world: world).buyClaimedHours(by: buyer)
    case .holderEnds: holder.end(lease)
    case .buyerEnds: world.deals.last { $0.renter === buyer }.map(buyer.end)
    case .loanFallsDue: world.run(for: dueTime - world.time)
    case .leaseBegins: world.run(for: lease.terms.start - world.time)
    case .everybodyPays: Closing(world: world).payDebts()
    case .providerCrashes:
      world.did(.crash, by: provider, "crashes")
      provider.crash(for: 10)
    case .providerIsRestored: FaultMoves(world: world).restore(provider)
    case .holderIsRestored: FaultMoves(world: world).restore(holder)
    case .lenderIsRestored: FaultMoves(world: world).restore(lender)
    }
  }

  private func instruct(_ action: ClaimAction, by owner: Owner) {
    if let id = owner.claims(allowing: action).first { owner.instruct(action, on: id) }
  }
}
