import ArgumentParser
import Simulator

/// `simulate explore`: searches small markets exhaustively.
struct Explore: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "explore",
    abstract: "Explores everything that can happen in small markets of real nodes.",
    discussion: "Prints the number of distinct states, or the steps that lead to the first broken rule.")

  @Flag(help: "The large scenarios, which take minutes to hours, instead of those of the tests.")
  var deep = false

  @Option(help: "Only this scenario; may be given several times.")
  var scenario: [String] = []

  @Option(help: "Stop each scenario after this many states.")
  var states = Int.max

  @Flag(help: "Print one JSON document.")
  var json = false

  func validate() throws {
    let names = Set(scenarios.map(\.name))
    for name in scenario where !names.contains(name) {
      throw ValidationError("no scenario is named \(name); there are \(names.sorted().joined(separator: ", "))")
    }
  }

  private var scenarios: [SmallMarket] { deep ? SmallMarket.deep : SmallMarket.quick }

  func run() throws {
    var reports: [String] = []
    var hasFailed = false
    for chosen in scenarios where scenario.isEmpty || scenario.contains(chosen.name) {
      let begin = ContinuousClock.now
      var exploration = Exploration(chosen, maximumStates: states)
      let outcome = exploration.run()
      let report = ExplorationReport(outcome: outcome, seconds: (ContinuousClock.now - begin) / .seconds(1))
      hasFailed = hasFailed || outcome.failure != nil
      if json { reports.append(report.json) } else { print(report.text) }
    }
    if json { print("[\(reports.joined(separator: ","))]") }
    if hasFailed { throw ExitCode(1) }
  }
}
