/// Finds a smaller run that breaks the same rule: with fewer steps, nodes and faults, and in less time.
///
/// Steps are removed by ``DeltaDebugging``, everything else one at a time. Each attempt is a complete run, so that the
/// result can be replayed.
public struct Shrinker {
  /// Runs the plan with a cut and returns the violations.
  public typealias Attempt = (PlanCut) -> [Violation]

  private let plan: Plan
  private let rule: Violation.Rule
  private let attempt: Attempt
  private var left: Int
  /// The smallest cut so far.
  public private(set) var cut: PlanCut

  /// - Parameter tries: maximum number of runs.
  public init(plan: Plan, rule: Violation.Rule, cut: PlanCut, tries: Int = 400, attempt: @escaping Attempt) {
    self.plan = plan
    self.rule = rule
    self.cut = cut
    self.attempt = attempt
    left = tries
  }

  /// Shrinks the run as far as possible.
  public mutating func shrink() {
    if cut.steps == nil { cut.steps = cut.applied(to: plan).steps.map(\.number) }
    if cut.hostile == nil { cut.hostile = Array(plan.hostile.indices) }
    var before: PlanCut
    repeat {
      before = cut
      dropSteps()
      dropHostile()
      for part in PlanCut.Part.allCases where !cut.calm.contains(part) { keep { $0.calm.append(part) } }
      dropNodes()
      dropTime()
    } while cut != before && left > 0
  }

  /// Keeps a change if the same rule is still broken.
  @discardableResult
  private mutating func keep(_ change: (inout PlanCut) -> Void) -> Bool {
    guard left > 0 else { return false }
    left -= 1
    var tried = cut
    change(&tried)
    guard attempt(tried).contains(where: { $0.rule == rule }) else { return false }
    cut = tried
    return true
  }

  private mutating func dropSteps() {
    cut.steps = DeltaDebugging.minimize(cut.steps ?? []) { steps in keep { $0.steps = steps } }
  }

  private mutating func dropHostile() {
    for index in (cut.hostile ?? []).reversed() { keep { $0.hostile?.removeAll { $0 == index } } }
  }

  private mutating func dropNodes() {
    while let count = Optional(cut.nodes ?? plan.nodes), count > 2, keep({ $0.nodes = count - 1 }) {}
  }

  private mutating func dropTime() {
    let last = cut.applied(to: plan).steps.last?.at ?? 0
    let shortest = last.seconds + 1
    if shortest < cut.seconds ?? plan.duration.seconds { keep { $0.seconds = shortest } }
  }
}
