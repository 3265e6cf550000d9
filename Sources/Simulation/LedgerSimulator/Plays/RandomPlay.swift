import Accounts
import Channels
import Market

/// Draws the parties of a run and their moves.
struct RandomPlay {
  private static let length = 2 * Int64.hour

  let world: World
  let scenario: LedgerSimulation.Scenario?

  func play() {
    let features = drawFeatures()
    let focus = scenario == .interruptions ? nil : scenario
    let hasJobs = focus.map { $0 == .jobs } ?? world.happens(oneIn: 2)
    let hasLightning = focus.map { $0 == .lightning } ?? world.happens(oneIn: 2)
    if hasLightning { world.lightning = ModelLightning(world) }
    if scenario == .paths { world.paths = ModelPaths(world) }
    addParties(usingWallets: features.contains(.wallet))
    let jobMoves = hasJobs ? RunnerMoves(world: world).all : []
    let lightningMoves = hasLightning ? LightningMoves(world: world).all : []
    let pathMoves = scenario == .paths ? PathMoves(world: world).all : []
    let interruptionMoves = scenario == .interruptions ? InterruptionMoves(world: world).all : []
    let usualMoves = Move.all(in: world).filter { $0.feature.map(features.contains) ?? true }
    let moves = usualMoves + jobMoves + lightningMoves + pathMoves + interruptionMoves
    let weighted = moves.flatMap { repeatElement($0, count: $0.weight) }
    world.run(for: .minute)
    world.isFaulty = world.happens(oneIn: 2)
    world.killsRunners = hasJobs && !world.happens(oneIn: 4)
    Audit(world: world).watch()
    while world.time < world.start + Self.length, let move = world.pick(weighted) {
      let before = world.actionCount
      move.play()
      guard world.actionCount > before else {
        world.run(for: 10_000)
        continue
      }
      world.coverage.moves[move.name, default: 0] += 1
      // Some moves come while the messages and writes of the last one are under way.
      world.run(for: world.draw(world.happens(oneIn: 4) ? 0...300 : 0...4 * .minute))
    }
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
    case nil: break
    }
    return features
  }

  private func addParties(usingWallets: Bool) {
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
    let machines = [Int(world.draw(4...10))] + (world.happens(oneIn: 3) ? [world.happens(oneIn: 2) ? 0 : 2] : [])
    for gpus in machines {
      var settings = Settings()
      settings.wallet = usingWallets ? wallet : nil
      settings.sell(gpus == 0 ? "2 h100-sxm-80g" : "all", at: money(world.draw(1_800_000...2_400_000)))
      if scenario == .interruptions { InterruptionMoves(world: world).sellBothWays(&settings) }
      settings.policy.earlyEnd = world.happens(oneIn: paysFirst ? 2 : 3) ? .timeUsed : .wholeWindow
      settings.policy.strangerMicros = paysFirst ? 0 : world.draw(2...6) * .dollar
      settings.policy.strangersMicros = world.draw(8...24) * .dollar
      if !paysFirst { settings.policy.known = Set(world.customers.filter { _ in !world.happens(oneIn: 4) }.map(\.key)) }
      world.add(.provider, settings, gpus: gpus)
    }
  }
}
