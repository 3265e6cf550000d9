import NodeCrypto

/// An exhaustive depth-first search of everything that can happen in a small market.
///
/// Every reachable state is checked and continued once. Without faults every run ends, because entries, clock moments
/// and starts are finite. Each end is healed; if all ends heal with nothing left open, every state can, whatever
/// happens on the way.
public struct Exploration {
  /// The result of a search.
  public struct Outcome: Sendable {
    /// The market's name.
    public let market: String
    /// Number of distinct states.
    public internal(set) var states = 0
    /// Number of transitions, including those to known states.
    public internal(set) var steps = 0
    /// Length of the longest run.
    public internal(set) var depth = 0
    /// Number of ends: states with no next transition except faults.
    public internal(set) var ends = 0
    /// Number of distinct signed entries.
    public internal(set) var entries = 0
    /// Number of ends by their number of settled trades.
    public internal(set) var settled: [Int: Int] = [:]
    /// Whether the search stopped at its maximum number of states.
    public internal(set) var isCut = false
    /// The first broken rule with the transitions that lead to it; nil when all rules hold.
    public internal(set) var failure: (breach: Breach, steps: [Transition])?
  }

  private struct Frame {
    let world: World
    var transitions: ArraySlice<Transition>
  }

  private let context: ExplorationContext
  private let maximumStates: Int
  private var visited: Set<Digest> = []
  private var frames: [Frame] = []
  private var path: [Transition] = []
  private var outcome: Outcome

  /// Creates a search that stops after `maximumStates` states.
  public init(_ market: SmallMarket, maximumStates: Int = .max) {
    context = ExplorationContext(market)
    self.maximumStates = maximumStates
    outcome = Outcome(market: market.name)
  }

  /// Runs the search.
  public mutating func run() -> Outcome {
    enter(World(context))
    while outcome.failure == nil, let top = frames.indices.last {
      guard let transition = frames[top].transitions.popFirst() else {
        frames.removeLast()
        if !path.isEmpty { path.removeLast() }
        continue
      }
      guard outcome.states < maximumStates else {
        outcome.isCut = true
        break
      }
      outcome.steps += 1
      path.append(transition)
      if !enter(frames[top].world.after(transition)) { path.removeLast() }
    }
    outcome.entries = context.registry.count
    return outcome
  }

  /// Enters a state; returns false when it was known.
  @discardableResult
  private mutating func enter(_ world: World) -> Bool {
    if let breach = world.breach {
      outcome.failure = (breach, path)
      return true
    }
    guard visited.insert(world.fingerprint).inserted else { return false }
    outcome.states += 1
    let transitions = world.transitions
    if !transitions.contains(where: { !$0.isFault }) { end(world) }
    frames.append(Frame(world: world, transitions: transitions[...]))
    outcome.depth = max(outcome.depth, frames.count - 1)
    return true
  }

  private mutating func end(_ world: World) {
    outcome.ends += 1
    var healed = world
    healed.heal()
    if let breach = healed.breach { outcome.failure = (breach, path) }
    outcome.settled[healed.account.settledCount, default: 0] += 1
  }
}

extension Account {
  /// Number of trades signed by both parties.
  var settledCount: Int { deals.values.count { state(of: $0) == .settled } }
}
