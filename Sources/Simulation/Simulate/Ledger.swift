import ArgumentParser
import Glibc
import LedgerSimulator
import Simulator

/// `simulate ledger`: audits the eight promises.
struct Ledger: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ledger",
    abstract: "Runs markets, machines, accounts and wallets together, and audits the eight promises.",
    discussion: "Prints each broken rule when it is found, with the command that replays it.")

  private static let defaultSeeds: Int = 100

  @OptionGroup var options: SweepOptions

  @Option(help: "How many seeds to run. (default: \(Self.defaultSeeds))")
  var seeds: Int?

  @Option(help: "What the runs concentrate on; without it, each seed decides.")
  var scenario: LedgerSimulation.Scenario?

  @Option(help: "Instead of seeds, play every small case of claims with up to so many moves after each opening.")
  var depth: Int?

  @Option(help: ArgumentHelp("Run only this seed, and print each move and its results.", valueName: "seed"))
  var trace: UInt64?

  @Option(
    help: "With --trace, the numbers of the moves to keep, such as 1,4-7, or none.", transform: SweepOptions.numbers)
  var moves: [Int]?

  @Flag(help: "Also print how often each move was made, and each pair of features met.")
  var coverage = false

  private var seedCount: Int { trace == nil ? seeds ?? Self.defaultSeeds : 1 }

  func validate() throws {
    try options.validate(seeds: seedCount)
    guard moves == nil || trace != nil else { throw ValidationError("--moves requires --trace") }
    if options.json { try SweepOptions.refuse(["--trace": trace != nil, "--coverage": coverage], with: "--json") }
    let range: KeyValuePairs<String, Bool> = ["--start": options.start != nil, "--seeds": seeds != nil]
    if trace != nil { try SweepOptions.refuse(range, with: "--trace") }
    guard let depth else { return }
    guard depth >= 0 else { throw ValidationError("--depth is \(depth); allowed: 0 or more") }
    let forSeeds: KeyValuePairs<String, Bool> = [
      "--scenario": scenario != nil, "--trace": trace != nil, "--coverage": coverage, "--json": options.json,
      "--time-limit": options.timeLimit != nil, "--shorten": options.shorten,
    ]
    try SweepOptions.refuse(range, with: "--depth")
    try SweepOptions.refuse(forSeeds, with: "--depth")
  }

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
    CrashNote.install()
    let recorded = moves == nil ? nil : trace.map(recording)
    if let count = recorded?.moves.count, let last = moves?.last {
      guard last < count else { throw ValidationError("--moves has \(last); allowed for this seed: 0 to \(count - 1)") }
    }
    var report = LedgerReport()
    let sweep = Sweep(first: trace ?? options.firstSeed, count: seedCount, options: options) {
      play($0, from: recorded)
    }
    let end = sweep.run { seed, run in
      report.add(run, seed: seed)
      guard !run.violations.isEmpty, !options.json else { return }
      for violation in run.violations { print("seed \(seed): \(violation.rule.rawValue): \(violation.detail)") }
      print("  replay: \(command(replaying: seed, moves: moves))")
    }
    end.warn()
    if coverage { print(report.coverageText) }
    print(options.json ? report.json(end: end) : report.summary)
    if options.shorten, end.cause != .interrupt, let first = report.broken.first {
      shorten(first.seed, breaking: first.rules[0])
    }
    throw end.exitCode(isBroken: !report.broken.isEmpty)
  }

  private func play(_ seed: UInt64, from recorded: LedgerRecording?) -> LedgerSimulation {
    let log: ((String) -> Void)? = trace == nil ? nil : { print($0) }
    if let moves, let recorded { return recorded.replay(moves, trace: log) }
    return LedgerSimulation(seed: seed, scenario: scenario, trace: log)
  }

  private func recording(of seed: UInt64) -> LedgerRecording {
    CrashNote.runs(seed)
    return LedgerRecording(seed: seed, scenario: scenario)
  }

  /// Each attempt takes seconds, so it prints every improvement, and can be stopped when one is short enough.
  private func shorten(_ seed: UInt64, breaking rule: Rule) {
    let recording = recording(of: seed)
    let all = moves ?? recording.moves
    print("shortening the \(all.count) moves of seed \(seed)")
    let needed = DeltaDebugging.minimize(all) { fewer in
      fflush(nil)
      let stillFails = recording.replay(fewer).violations.contains { $0.rule == rule }
      if stillFails { print("  \(fewer.count) left: --moves \(PlanCut.text(fewer))") }
      return stillFails
    }
    print("  shortened: \(command(replaying: seed, moves: needed))")
  }

  private func command(replaying seed: UInt64, moves: [Int]?) -> String {
    var words = ["simulate ledger --trace \(seed)"]
    if let scenario { words.append("--scenario \(scenario.rawValue)") }
    if let moves { words.append("--moves \(PlanCut.text(moves))") }
    return words.joined(separator: " ")
  }
}

extension LedgerSimulation.Scenario: ExpressibleByArgument {}
