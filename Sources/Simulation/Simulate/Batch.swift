import Dispatch
import Glibc
import Simulator
import Synchronization

/// Runs many seeds in parallel. Runs share no state.
struct Batch {
  let scenario: Scenario
  let cut: PlanCut
  let first: UInt64
  let count: Int
  let threads: Int?
  /// Runs with violations, ascending by seed.
  private(set) var failures: [RunResult] = []
  /// The fingerprint of each run.
  private(set) var traces: [UInt64] = []
  private var milliseconds: Int64 = 0
  private var events = 0
  private var settled = 0
  private var purchases = 0
  private var confirmed = 0
  private var slowestHealing: Int64 = 0

  init(scenario: Scenario, cut: PlanCut, first: UInt64, count: Int, threads: Int?) {
    self.scenario = scenario
    self.cut = cut
    self.first = first
    self.count = count
    self.threads = threads
  }

  /// Runs all seeds, then calls `report` for each failure.
  mutating func run(report: (RunResult) -> Void) {
    let results = Mutex<[RunResult?]>(Array(repeating: nil, count: count))
    let next = Atomic<Int>(0)
    let (scenario, cut, first, count) = (scenario, cut, first, count)
    DispatchQueue.concurrentPerform(iterations: threads ?? Self.cores) { _ in
      while true {
        let index = next.add(1, ordering: .relaxed).oldValue
        guard index < count else { return }
        CrashNote.runs(first &+ UInt64(index))
        let result = SimulationRun(cut.applied(to: Plan(scenario, seed: first &+ UInt64(index)))).run()
        results.withLock { $0[index] = result }
      }
    }
    for result in results.withLock({ $0 }).compactMap({ $0 }) {
      traces.append(result.trace)
      milliseconds += result.milliseconds
      events += result.events
      settled += result.settled
      purchases += result.purchases
      confirmed += result.confirmed
      slowestHealing = max(slowestHealing, result.healingMilliseconds)
      if !result.violations.isEmpty {
        failures.append(result)
        report(result)
      }
    }
  }

  private static var cores: Int { max(1, Int(sysconf(Int32(_SC_NPROCESSORS_ONLN)))) }

  /// Compares the fingerprints with those of another process, in which sets and dictionaries have another order.
  mutating func compare(with others: [UInt64], report: (RunResult) -> Void) {
    for index in traces.indices where !others.indices.contains(index) || others[index] != traces[index] {
      let seed = first &+ UInt64(index)
      let other = others.indices.contains(index) ? hex(others[index]) : "none"
      let violation = Violation(rule: .notReproducible, details: "traces \(hex(traces[index])) and \(other)")
      if let failed = failures.firstIndex(where: { $0.seed == seed }) {
        failures[failed].violations.append(violation)
      } else {
        let result = RunResult(seed: seed, trace: traces[index], violations: [violation])
        failures.append(result)
        report(result)
      }
    }
    failures.sort { $0.seed < $1.seed }
  }

  /// A combined fingerprint of all runs.
  var trace: UInt64 {
    var trace = Trace()
    for value in traces { trace.mix(value) }
    return trace.value
  }

  var json: String {
    let violations = failures.flatMap { result in
      result.violations.map { violation in
        #"{"seed":\#(result.seed),"rule":"\#(violation.rule)","details":"\#(Self.escaped(violation.details))"}"#
      }
    }
    return #"{"seeds":\#(count),"violations":[\#(violations.joined(separator: ","))],"trace":"\#(hex(trace))"}"#
  }

  private func hex(_ value: UInt64) -> String {
    let digits = String(value, radix: 16)
    return String(repeating: "0", count: 16 - digits.count) + digits
  }

  private static func escaped(_ text: String) -> String {
    text.unicodeScalars.map { scalar in
      switch scalar {
      case "\"", "\\": "\\\(scalar)"
      case "\n": "\\n"
      default: "\(scalar)"
      }
    }.joined()
  }

  func summary(seconds: Double) -> String {
    let virtual = Double(milliseconds) / 1000
    return """
      \(count) seeds, \(failures.count) with violations, trace \(hex(trace))
      \(Int(virtual)) s of virtual time in \((seconds * 10).rounded() / 10) s, \(events) events, \(settled) trades, \(confirmed) of \(purchases) purchases, \
      quiet at the latest \(slowestHealing) ms after the faults
      """
  }
}
