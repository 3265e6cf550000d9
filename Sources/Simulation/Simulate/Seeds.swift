import ArgumentParser
import Foundation
import Simulator

/// `simulate seeds`, the default subcommand: runs seeds and reports violations.
struct Seeds: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "seeds",
    abstract: "Run seeds, and print each broken rule with the command that replays it.")

  @Option(help: "Run only this seed, and print its plan.")
  var seed: UInt64?
  @Option(help: "Number of seeds.")
  var seeds = 1
  @OptionGroup var options: SweepOptions
  @Option(help: "The kind of trouble: \(Scenario.allCases.map(\.rawValue).joined(separator: ", ")).")
  var scenario: Scenario = .swarm
  @Option(help: "Honest nodes at the start, instead of what the seed draws.")
  var nodes: Int?
  @Option(help: "Seconds of the safety phase, instead of what the seed draws.")
  var seconds: Int64?
  @Option(help: "Numbers of the steps to keep, such as 1,4-7, or none.", transform: SweepOptions.numbers)
  var steps: [Int]?
  @Option(help: "Indices of the hostile nodes to keep, from 0, or none.", transform: SweepOptions.numbers)
  var hostile: [Int]?
  @Option(help: "Faults to leave out: packets, clocks or processing. May be repeated.")
  var calm: [PlanCut.Part] = []
  @Flag(help: "Run each seed again in another process, and compare the traces.")
  var twice = false
  @Flag(help: .hidden)
  var tracesOnly = false
  @Flag(help: "Print every event.")
  var trace = false
  @Flag(help: "The same as the subcommand report.")
  var report = false
  @Flag(help: "What continuous integration runs: 500 seeds, each twice.")
  var ci = false

  func validate() throws {
    try options.validate(seeds: seeds)
    try (1...500).validate(nodes, of: "--nodes")
    try (1...86_400).validate(seconds, of: "--seconds")
    if options.timeLimit != nil {
      try SweepOptions.refuse(["--seed": seed != nil, "--twice": twice, "--ci": ci], with: "--time-limit")
    }
    if options.json { try SweepOptions.refuse(["--trace": trace], with: "--json") }
    guard let seed else { return }
    try SweepOptions.refuse(["--start": options.start != nil, "--seeds": seeds != 1], with: "--seed")
    let stepCount = Plan(scenario, seed: seed).steps.count
    if let last = steps?.last, last >= stepCount {
      throw ValidationError("--steps has \(last); allowed for this seed: 0 to \(stepCount - 1)")
    }
  }

  private var cut: PlanCut {
    var cut = PlanCut()
    cut.nodes = nodes
    cut.seconds = seconds
    cut.steps = steps
    cut.hostile = hostile
    cut.calm = calm
    return cut
  }

  func run() throws {
    CrashNote.install()
    if report { return try Report.parse([]).run() }
    let json = options.json
    if let seed, !json, !tracesOnly { return try runOne(seed) }
    let count = ci ? 500 : seed == nil ? seeds : 1
    let sweep = Sweep(first: seed ?? options.firstSeed, count: count, options: options) { [cut, scenario] seed in
      SimulationRun(cut.applied(to: Plan(scenario, seed: seed))).run()
    }
    var batch = Batch()
    let begin = ContinuousClock.now
    let end = sweep.run { _, result in
      batch.add(result)
      if !result.violations.isEmpty, !json, !tracesOnly { show(result) }
    }
    end.warn()
    if tracesOnly { return batch.traces.forEach { print(String($0, radix: 16)) } }
    if twice || ci, end.cause == .completion {
      batch.compare(with: try again()) { result in if !json { show(result) } }
    }
    print(json ? batch.json(end: end) : batch.summary(seconds: (ContinuousClock.now - begin) / .seconds(1)))
    if options.shorten, end.cause != .interrupt, let first = batch.failures.first { shortenRun(first) }
    throw end.exitCode(isBroken: !batch.failures.isEmpty)
  }

  /// Runs the same seeds in a new process and returns their fingerprints.
  private func again() throws -> [UInt64] {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/proc/self/exe").resolvingSymlinksInPath()
    process.arguments = CommandLine.arguments.dropFirst().filter { $0 != "--json" } + ["--traces-only"]
    let output = Pipe()
    process.standardOutput = output
    try process.run()
    let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
    process.waitUntilExit()
    return text.split(separator: "\n").compactMap { UInt64($0, radix: 16) }
  }

  private func runOne(_ seed: UInt64) throws {
    let plan = cut.applied(to: Plan(scenario, seed: seed))
    print(plan)
    CrashNote.runs(seed)
    let result = SimulationRun(plan, log: trace ? { print($0) } : nil).run()
    print(
      "  \(result.duration.seconds) s of virtual time, \(result.events) events, \(result.entries) entries, "
        + "\(result.settled) trades, \(result.confirmed) of \(result.purchases) purchases, quiet after \(result.healingMilliseconds) ms, "
        + "trace \(String(result.trace, radix: 16))")
    if twice, try again() != [result.trace] {
      print("  VIOLATION \(Violation.Rule.notReproducible.rawValue)")
      throw ExitCode(1)
    }
    if result.violations.isEmpty { return print("  everything holds") }
    for violation in result.violations { print("  VIOLATION \(violation)") }
    if options.shorten { shortenRun(result) }
    throw ExitCode(1)
  }

  private func show(_ result: RunResult) {
    print("seed \(result.seed): \(result.violations[0])")
    print("  replay: simulate --seed \(result.seed) --scenario \(scenario.rawValue) \(cut.arguments) --trace")
  }

  private func shortenRun(_ result: RunResult) {
    let plan = Plan(scenario, seed: result.seed)
    var shrinker = Shrinker(plan: plan, rule: result.violations[0].rule, cut: cut) { cut in
      SimulationRun(cut.applied(to: plan)).run().violations
    }
    shrinker.shrink()
    print(
      "  shortened: simulate --seed \(result.seed) --scenario \(scenario.rawValue) \(shrinker.cut.arguments) --trace")
  }
}

extension Scenario: ExpressibleByArgument {}
extension PlanCut.Part: ExpressibleByArgument {}
