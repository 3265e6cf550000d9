import LedgerSimulator

/// What many runs of `simulate ledger` have found.
struct LedgerReport {
  private static let namedSeeds = 8

  private var count = 0
  /// Ascending by seed.
  private(set) var broken: [(seed: UInt64, rules: [Rule])] = []
  private var coverage = Coverage()

  mutating func add(_ run: LedgerSimulation, seed: UInt64) {
    count += 1
    coverage.add(run.coverage)
    guard !run.violations.isEmpty else { return }
    broken.append((seed, run.violations.map(\.rule)))
    broken.sort { $0.seed < $1.seed }
  }

  func json(end: SweepEnd) -> String {
    let entries = broken.map { #"{"seed":\#($0.seed),"rule":"\#($0.rules[0].rawValue)"}"# }
    return #"{"seeds":\#(count),\#(end.jsonFields),"violations":[\#(entries.joined(separator: ","))]}"#
  }

  /// The broken rules, each with its first seeds.
  var summary: String {
    let lines = Rule.allCases.compactMap { rule -> String? in
      let seeds = broken.filter { $0.rules.contains(rule) }.map { "\($0.seed)" }
      guard !seeds.isEmpty else { return nil }
      let kind = rule.isSafety ? "safety" : "other"
      return
        "\(seeds.count) x promise \(rule.rawValue) (\(kind); seeds \(seeds.prefix(Self.namedSeeds).joined(separator: ", ")))"
    }
    return (lines + ["\(count) seeds, \(broken.count) broken"]).joined(separator: "\n")
  }

  var coverageText: String {
    let moves = LedgerSimulation.moves.keys.sorted().map { "\($0) \(coverage.moves[$0] ?? 0)" }
    let results = Occurrence.allCases.map { "\($0) \(coverage.occurrences[$0] ?? 0)" }
    let allowances = Allowance.allCases.map { "\($0) \(coverage.allowances[$0] ?? 0)" }
    let features = Feature.allCases
    let header = [[""] + features.map(\.rawValue), Array(repeating: "---", count: features.count + 1)]
    let rows = features.map { one in [one.rawValue] + features.map { "\(coverage.meetings[[one, $0]] ?? 0)" } }
    let table = (header + rows).map { "| \($0.joined(separator: " | ")) |" }
    return """
      Moves: \(moves.joined(separator: ", "))
      Results: \(results.joined(separator: ", "))
      Allowances: \(allowances.joined(separator: ", "))
      Leases that two features have touched:
      \(table.joined(separator: "\n"))
      """
  }
}
