import Simulator

/// Providers, their customers and dishonest strangers in one market, audited for the eight promises.
///
/// Every node runs the real market, ledger, wallet and supply cores, and every machine the real worker core. Disks,
/// the network, the chain and containers are virtual. All chance comes from the seed.
public struct LedgerSimulation: Sendable {
  /// What a run concentrates on.
  public enum Scenario: String, CaseIterable, Sendable {
    /// Nobody has a wallet, and strangers get credit.
    case credit
    /// Everybody has a wallet, and strangers pay first.
    case deposits
    /// Resales, pledges and shares are all in use.
    case claims
    /// Renters also have jobs, services and workspaces.
    case jobs
    /// Everybody has a Lightning wallet, and some also have one for USDC.
    case lightning
    /// Streams depend on a relay whose allowance runs out, and on routers that fail on one side.
    case paths
    /// Hours are sold both ways. The seed draws all other features.
    case interruptions
    /// One party always loses its disk during a lease, with its newer settings and its worker's files.
    case restores
    /// Bookings, chains of offers, and a provider without a worker. The seed draws all other features.
    case forwards
  }

  /// The first violation of each rule that the run has broken.
  public let violations: [Violation]
  /// What has happened in the run.
  public let coverage: Coverage
  /// Equal for equal runs.
  public let fingerprint: UInt64

  /// Runs one seed to its end.
  ///
  /// - Parameters:
  ///   - scenario: nil lets the seed decide.
  ///   - trace: receives a line for each move and each of its results.
  public init(seed: UInt64, scenario: Scenario? = nil, trace: ((String) -> Void)? = nil) {
    let world = World(seed: seed, trace: trace)
    RandomPlay(world: world, scenario: scenario).play()
    self.init(finishing: world)
  }

  init(finishing world: World) {
    Closing(world: world).play()
    violations = world.violations
    coverage = world.coverage
    fingerprint = world.network.trace.value
    world.network.discardEvents()
  }

  /// The name of each move, with the routes and worker options that it stands for.
  public static var moves: [String: [String]] {
    let world = World(seed: 0)
    let moves = Move.all(in: world) + LightningMoves(world: world).all + ForwardMoves(world: world).all
    return Dictionary(uniqueKeysWithValues: moves.map { ($0.name, $0.commands) })
  }
}
