import ArgumentParser
import LedgerSimulator

/// `simulate ledger`: audits the eight promises.
struct Ledger: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ledger",
    abstract: "Runs markets, machines, accounts and wallets together, and audits the eight promises.",
    discussion: "Prints each broken rule with its seed.")

  @Option(help: "The first seed.")
  var start: UInt64 = 1

  @Option(help: "How many seeds to run.")
  var seeds: UInt64 = 100

  @Option(help: "What the runs concentrate on; without it, each seed decides.")
  var scenario: LedgerSimulation.Scenario?

  @Option(help: "Instead of seeds, play every small case of claims with up to so many moves after each opening.")
  var depth: Int?

  @Flag(help: "Print one JSON document.")
  var json = false

  @Option(help: ArgumentHelp("Run only this seed, and print each move and its results.", valueName: "seed"))
  var trace: UInt64?

  @Flag(help: "Also print how often each move was made, and each pair of features met.")
  var coverage = false

  func run() throws {
    if let depth { try explore(depth: depth) } else { try runSeeds() }
  }

  private func explore(depth: Int) throws {
    let (count, broken) = ClaimScript.explore(depth: depth)
    for (script, violation) in broken { print("\(script): \(violation.rule.rawValue): \(violation.detail)") }
    print("\(count) cases, \(broken.count) broken")
    if !broken.isEmpty { throw ExitCode(1) }
  }

  private func runSeeds() throws {
    var report = LedgerReport()
    for offset in 0..<(trace == nil ? seeds : 1) {
      let seed = trace ?? start &+ offset
      let run = LedgerSimulation(seed: seed, scenario: scenario, trace: trace == nil ? nil : { print($0) })
      report.add(run, seed: seed)
      for violation in run.violations where !json {
        print("seed \(seed): \(violation.rule.rawValue): \(violation.detail)")
      }
    }
    if coverage, !json { print(report.coverageText) }
    print(json ? report.json : report.summary)
    if !report.holds { throw ExitCode(1) }
  }
}

extension LedgerSimulation.Scenario: ExpressibleByArgument {}
