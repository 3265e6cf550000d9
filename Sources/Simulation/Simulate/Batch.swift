import Market
import Simulator

/// What many runs of the market's simulation have found.
struct Batch {
  /// Runs with violations, ascending by seed.
  private(set) var failures: [RunResult] = []
  /// The fingerprint of each run, by seed.
  private var fingerprints: [UInt64: UInt64] = [:]
  private var milliseconds: TimeSpan = 0
  private var events = 0
  private var settled = 0
  private var purchases = 0
  private var confirmed = 0
  private var slowestHealing: TimeSpan = 0

  private var count: Int { fingerprints.count }

  /// The fingerprints, ascending by seed.
  var traces: [UInt64] { fingerprints.sorted { $0.key < $1.key }.map(\.value) }

  mutating func add(_ result: RunResult) {
    fingerprints[result.seed] = result.trace
    milliseconds += result.duration
    events += result.events
    settled += result.settled
    purchases += result.purchases
    confirmed += result.confirmed
    slowestHealing = max(slowestHealing, result.healingMilliseconds)
    guard !result.violations.isEmpty else { return }
    failures.append(result)
    failures.sort { $0.seed < $1.seed }
  }

  /// Compares the fingerprints with those of another process, in which sets and dictionaries have another order.
  mutating func compare(with others: [UInt64], report: (RunResult) -> Void) {
    let seeds = fingerprints.keys.sorted()
    let traces = traces
    for index in traces.indices where !others.indices.contains(index) || others[index] != traces[index] {
      let seed = seeds[index]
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

  func json(end: SweepEnd) -> String {
    let violations = failures.flatMap { result in
      result.violations.map { violation in
        #"{"seed":\#(result.seed),"rule":"\#(violation.rule)","details":"\#(Self.escaped(violation.details))"}"#
      }
    }
    let list = violations.joined(separator: ",")
    return #"{"seeds":\#(count),\#(end.jsonFields),"violations":[\#(list)],"trace":"\#(hex(trace))"}"#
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
