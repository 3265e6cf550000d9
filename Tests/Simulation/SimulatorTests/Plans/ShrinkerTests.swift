import Testing

@testable import Simulator

@Suite("shortening runs")
struct ShrinkerTests {
  @Test("a run is shortened to the steps that are needed to break the rule")
  func shrinking() {
    let plan = Plan(.swarm, seed: 4)
    let needed = [2, 7, 8]
    var shrinker = Shrinker(plan: plan, rule: .oversold, cut: PlanCut()) { cut in
      let steps = cut.applied(to: plan).steps.map(\.number)
      guard needed.allSatisfy(steps.contains), (cut.nodes ?? plan.nodes) >= 3 else { return [] }
      return [Violation(rule: .oversold, details: "")]
    }
    shrinker.shrink()
    #expect(shrinker.cut.steps == needed)
    #expect(shrinker.cut.nodes == 3 && shrinker.cut.calm.count == 3)
  }
}
