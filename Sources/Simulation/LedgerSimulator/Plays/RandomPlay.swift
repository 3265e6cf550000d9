import Accounts
import Channels
import Market

/// Draws the parties of a run and their moves.
struct RandomPlay {
  private static let length = 2 * TimeSpan.hour

  /// A move as it was drawn, with what it takes to make it again.
  struct Turn {
    fileprivate let moveIndex: Int
    fileprivate let chanceBefore: SplitMix64
    fileprivate let chanceAfter: SplitMix64
    fileprivate let end: Timestamp
  }

  let world: World
  let scenario: LedgerSimulation.Scenario?

  /// Draws moves until the time is up.
  @discardableResult
  func play() -> [Turn] {
    let moves = begin()
    var turns: [Turn] = []
    while world.time < world.start + Self.length, let index = world.pick(Array(moves.indices)) {
      let chanceBefore = world.chance
      let wasPossible = make(moves[index])
      // Some moves come while the messages and writes of the last one are under way.
      let pause = wasPossible ? world.draw(world.happens(oneIn: 4) ? 0...300 : 0...4 * .minute) : 10_000
      turns.append(
        Turn(moveIndex: index, chanceBefore: chanceBefore, chanceAfter: world.chance, end: world.time + pause))
      world.run(for: pause)
    }
    stopFaults()
    return turns
  }

  /// Makes some of the moves that ``play()`` has drawn for the same seed, each at its original time.
  func replay(_ turns: [Turn], keeping kept: Set<Int>) {
    let moves = begin()
    for (number, turn) in turns.enumerated() {
      if kept.contains(number) {
        world.log("move \(number): \(moves[turn.moveIndex].name)")
        world.chance = turn.chanceBefore
        make(moves[turn.moveIndex])
      }
      world.chance = turn.chanceAfter
      world.run(for: turn.end - world.time)
    }
    stopFaults()
  }

  /// Sets the market up, and returns the moves to draw from, each as often as its weight says.
  private func begin() -> [Move] {
    let features = drawFeatures()
    let focus = [.interruptions, .restores, .forwards].contains(scenario) ? nil : scenario
    let hasJobs = focus.map { $0 == .jobs } ?? world.happens(oneIn: 2)
    let hasLightning = focus.map { $0 == .lightning } ?? world.happens(oneIn: 2)
    world.hasInterruptions = scenario == .interruptions || (scenario == nil && world.happens(oneIn: 2))
    let hasForwards = scenario == .forwards || (scenario == nil && world.happens(oneIn: 2))
    if hasLightning { world.lightning = ModelLightning(world) }
    if scenario == .paths { world.paths = ModelPaths(world) }
    addParties(usingWallets: features.contains(.wallet), deliveringByHand: hasForwards)
    var moves = Move.all(in: world).filter { $0.feature.map(features.contains) ?? true }
    if hasJobs { moves += RunnerMoves(world: world).all }
    if hasLightning { moves += LightningMoves(world: world).all }
    if scenario == .paths { moves += PathMoves(world: world).all }
    if world.hasInterruptions { moves += InterruptionMoves(world: world).all }
    if hasForwards { moves += ForwardMoves(world: world).all }
    world.run(for: .minute)
    world.isFaulty = world.happens(oneIn: 2)
    world.killsRunners = hasJobs && !world.happens(oneIn: 4)
    Audit(world: world).watch()
    if scenario == .restores { DeadDisk(world: world).schedule() }
    return moves.flatMap { repeatElement($0, count: $0.weight) }
  }

  /// - Returns: whether the move was possible.
  @discardableResult
  private func make(_ move: Move) -> Bool {
    let before = world.actionCount
    move.play()
    guard world.actionCount > before else { return false }
    world.coverage.moves[move.name, default: 0] += 1
    return true
  }

  private func stopFaults() {
    world.isFaulty = false
    world.killsRunners = false
  }

  /// Each run leaves some features out, so that the others meet more often.
  private func drawFeatures() -> Set<Feature> {
    var features = Set(Feature.allCases.filter { _ in world.draw(1...5) <= 3 })
    switch scenario {
    case .credit: features = features.subtracting([.wallet]).union([.stranger, .payment])
    case .deposits: features.formUnion([.wallet, .stranger, .unattended])
    case .claims: features.formUnion([.resale, .pledge, .share])
    case .lightning: features.formUnion([.crash, .restore, .stranger])
    case .jobs: features.formUnion([.crash, .restore])
    case .paths: features.insert(.unattended)
    case .interruptions: features.insert(.offers)
    case .restores: features = features.subtracting([.restore]).union([.ending, .unattended])
    case .forwards: features.formUnion([.ending, .payment, .correction])
    case nil: break
    }
    return features
  }

  private func addParties(usingWallets: Bool, deliveringByHand: Bool) {
    var wallet = WalletPolicy()
    wallet.gasRateMicros = (world.happens(oneIn: 2) ? 4000 : 40_000) * .dollar
    wallet.pollMilliseconds = .slot
    let usesLightning = world.lightning != nil
    let paysFirst = (usingWallets || usesLightning) && (scenario == .deposits || world.happens(oneIn: 2))
    for _ in 0..<3 {
      var settings = Settings()
      if (paysFirst && !usesLightning) || (usingWallets && !world.happens(oneIn: 3)) { settings.wallet = wallet }
      world.add(.customer, settings)
    }
    if world.happens(oneIn: 2) { world.financier = world.customers.last }
    var machines = [Int(world.draw(4...10))] + (world.happens(oneIn: 3) ? [world.happens(oneIn: 2) ? 0 : 2] : [])
    if deliveringByHand { machines = [machines[0], 0] }
    for gpus in machines {
      var settings = Settings()
      settings.wallet = usingWallets ? wallet : nil
      settings.sell(gpus == 0 ? "2 h100-sxm-80g" : "all", at: money(world.draw(1_800_000...2_400_000)))
      if world.hasInterruptions { InterruptionMoves(world: world).sellBothWays(&settings) }
      settings.policy.earlyEnd = world.happens(oneIn: paysFirst ? 2 : 3) ? .timeUsed : .wholeWindow
      settings.policy.strangerMicros = paysFirst ? 0 : world.draw(2...6) * .dollar
      settings.policy.strangersMicros = world.draw(8...24) * .dollar
      if !paysFirst { settings.policy.known = Set(world.customers.filter { _ in !world.happens(oneIn: 4) }.map(\.key)) }
      world.add(.provider, settings, gpus: gpus)
    }
  }
}
