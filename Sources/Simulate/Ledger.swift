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

  @Option(help: "How the customers pay; without it, each seed runs both.")
  var scenario: LedgerSimulation.Scenario?

  @Flag(help: "Print one JSON document.")
  var json = false

  func run() throws {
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
