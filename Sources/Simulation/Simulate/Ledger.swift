import ArgumentParser
import LedgerSimulator

/// `simulate ledger`: runs leases and accounts over months.
struct Ledger: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ledger",
    abstract: "Runs leases and accounts over weeks and months, with restores, new keys and dishonest renters.",
    discussion: "Prints each broken rule with its seed.")

  @Option(help: "The first seed.")
  var start: UInt64 = 1

  @Option(help: "How many seeds to run.")
  var seeds: UInt64 = 100

  @Option(help: "How the customers pay; without it, each seed runs all.")
  var scenario: LedgerSimulation.Scenario?

  @Option(help: "Instead of seeds, play every small case of claims with up to so many moves after each opening.")
  var depth: Int?

  @Flag(help: "Print one JSON document.")
  var json = false

  func run() throws {
    if let depth { try explore(depth: depth) } else { try runSeeds() }
  }

  private func explore(depth: Int) throws {
    let (count, broken) = ClaimScript.explore(depth: depth)
    for (script, violation) in broken { print("\(script): \(violation.rule): \(violation.detail)") }
    print("\(count) cases, \(broken.count) broken")
    if !broken.isEmpty { throw ExitCode(1) }
  }

  private func runSeeds() throws {
    var broken: [(seed: UInt64, violation: LedgerSimulation.Violation)] = []
    for seed in start..<start + seeds {
      let runs = (scenario.map { [$0] } ?? LedgerSimulation.Scenario.allCases).map {
        LedgerSimulation(seed: seed, scenario: $0)
      }
      guard let violation = runs.flatMap(\.violations).first else { continue }
      broken.append((seed, violation))
      if !json { print("seed \(seed): \(violation.rule): \(violation.detail)") }
    }
    let entries = broken.map { #"{"seed":\#($0.seed),"rule":"\#($0.violation.rule)"}"# }
    print(json ? #"{"violations":[\#(entries.joined(separator: ","))]}"# : "\(seeds) seeds, \(broken.count) broken")
    if !broken.isEmpty { throw ExitCode(1) }
  }
}

extension LedgerSimulation.Scenario: ExpressibleByArgument {}
