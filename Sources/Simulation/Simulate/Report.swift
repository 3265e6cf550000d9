import ArgumentParser
import Foundation
import Simulator

/// `simulate report`: measures everything that has a target and writes the tables into the document.
struct Report: ParsableCommand {
  static let configuration = CommandConfiguration(
    abstract: "Measure everything that has a target, and write the tables into docs/internals/MEASUREMENTS.md.")

  @Option(parsing: .upToNextOption, help: "The sizes of the measured networks.")
  var nodes: [Int] = [10, 100, 1000]
  @Option(help: "Seconds to measure in each.")
  var seconds: Int64 = 20
  @Option(help: "The document. The part between its marks is replaced.")
  var document = "docs/internals/MEASUREMENTS.md"
  @Flag(help: "Print the tables instead.")
  var stdout = false
  @Option(parsing: .upToNextOption, help: "Measure only these parts, and print them.")
  var only: [Part] = []

  /// The parts that can be measured separately.
  enum Part: String, CaseIterable, ExpressibleByArgument {
    case broadcast, profiles, faults, reconciliation, healing, speed
  }

  /// The marks in the document between which the tables are written.
  static let marks = ("<!-- figures: simulate report -->", "<!-- end of figures -->")

  func validate() throws {
    guard nodes.allSatisfy({ (2...20_000).contains($0) }) else {
      throw ValidationError("--nodes is \(nodes); allowed: 2 to 20000")
    }
    try (2...3600).validate(seconds, of: "--seconds")
  }

  func run() throws {
    let parts = only.isEmpty ? Part.allCases : only
    let tables = parts.map(table).joined(separator: "\n\n")
    if stdout || !only.isEmpty { return print(tables) }
    let text = try String(contentsOfFile: document, encoding: .utf8)
    guard let begin = text.range(of: Self.marks.0), let end = text.range(of: Self.marks.1),
      begin.upperBound <= end.lowerBound
    else {
      throw ValidationError("\(document) lacks the marks \(Self.marks.0) and \(Self.marks.1)")
    }
    let new = text[..<begin.upperBound] + "\n\n" + tables + "\n\n" + text[end.lowerBound...]
    try String(new).write(toFile: document, atomically: true, encoding: .utf8)
  }

  private func table(of part: Part) -> String {
    switch part {
    case .broadcast: broadcast()
    case .profiles: profiles()
    case .faults: faults()
    case .reconciliation: reconciliation()
    case .healing: healing()
    case .speed: speed()
    }
  }

  private func broadcast() -> String {
    let measured = nodes.map { count in
      tell("\(count) nodes")
      var options = BroadcastFigures.Options()
      options.nodes = count
      options.seconds = seconds
      return BroadcastFigures(options)
    }
    var lines = [
      "| nodes | peers (min, median, max) | p50 | p99 | max | RMR | bytes per delivery | missing | trace |",
      "|---|---|---|---|---|---|---|---|---|",
    ]
    for figures in measured {
      let peers = figures.peers
      lines.append(
        "| \(figures.options.nodes) | \(peers.least), \(peers.median), \(peers.most) | \(figures.p50) ms "
          + "| \(figures.p99) ms | \(figures.longest) ms | \(twoDecimals(figures.redundancy)) "
          + "| \(Int(figures.bytesPerDelivery)) | \(figures.missing) of \(figures.deliveries) "
          + "| `\(String(figures.trace, radix: 16))` |")
    }
    lines += ["", "Bytes per delivery, by message type:", "", "| nodes | bytes |", "|---|---|"]
    for figures in measured {
      let needed = Double(max(1, figures.deliveries))
      let kinds = figures.messages.sorted { $0.bytes > $1.bytes }.map {
        "\($0.name) \(twoDecimals(Double($0.bytes) / needed))"
      }
      lines.append("| \(figures.options.nodes) | \(kinds.joined(separator: ", ")) |")
    }
    return lines.joined(separator: "\n")
  }

  private func profiles() -> String {
    tell("profiles")
    let count = min(1000, nodes.max() ?? 100)
    let figures = ProfileFigures(nodes: count, changeSeconds: 3600)
    return """
      When each of \(count) nodes changes its profile once an hour, profiles add \(twoDecimals(figures.addedPercent)) % to \
      the traffic. 5 s after the last change, \(figures.nodesBehind) nodes are missing a profile.
      """
  }

  private func faults() -> String {
    tell("a silent kill")
    var options = BroadcastFigures.Options()
    options.nodes = min(1000, nodes.max() ?? 100)
    options.seconds = 24
    options.killedPercent = 20
    let killed = BroadcastFigures(options)
    tell("hostile nodes")
    options = BroadcastFigures.Options()
    options.nodes = min(100, nodes.max() ?? 100)
    options.seconds = seconds
    let honest = BroadcastFigures(options)
    options.hostile = 4 * options.nodes
    let hostile = BroadcastFigures(options)
    return """
      | fault | result |
      |---|---|
      | 20 % of \(killed.options.nodes) nodes die without warning | \(killed.missing) of \(killed.deliveries) deliveries \
      missing; p99 in each following second \(killed.afterKill) ms |
      | \(options.nodes) honest nodes among \(options.hostile) that forward nothing | \(percent(hostile.promptShare)) within 2 s, \
      \(hostile.missing) of \(hostile.deliveries) missing after 70 s; p99 \(hostile.p99) ms, without them \
      \(honest.p99) ms |
      """
  }

  private func reconciliation() -> String {
    tell("reconciliation")
    var lines = [
      "| feeds | entries missing | total overhead | comparing | requesting | framing | round trips | in sync |",
      "|---|---|---|---|---|---|---|---|",
    ]
    for (feeds, missing, behind) in [(10_000, 0, 0), (10_000, 10, 10), (10_000, 10_000, 1000)] {
      let figures = ReconciliationFigures(feeds: feeds, missing: missing, behind: behind)
      lines.append(
        "| \(feeds) | \(missing) in \(behind) feeds | \(figures.overheadBytes) bytes | \(figures.comparingBytes) "
          + "| \(figures.askingBytes) | \(figures.framingBytes) "
          + "| \(missing == 0 ? "–" : twoDecimals(figures.roundTrips)) | \(figures.isEqual ? "yes" : "no") |")
    }
    return lines.joined(separator: "\n")
  }

  private func healing() -> String {
    tell("healing")
    var lines = ["| nodes | length of the partition | time until all books agree again |", "|---|---|---|"]
    for (count, apart) in [(10, 60), (min(100, nodes.max() ?? 100), 600)] as [(Int, Int64)] {
      let figures = HealingFigures(nodes: count, apartSeconds: apart)
      let healed = figures.healedAfterMilliseconds.map { "\($0) ms" } ?? "not within 300 s"
      lines.append("| \(count) | \(apart) s | \(healed) |")
    }
    return lines.joined(separator: "\n")
  }

  /// Measures the speed of a simulated market of ten nodes without faults.
  private func speed() -> String {
    tell("speed")
    var cut = PlanCut()
    cut.nodes = 10
    cut.seconds = 3600
    let begin = ContinuousClock.now
    let result = SimulationRun(cut.applied(to: Plan(.calm, seed: 1))).run()
    let seconds = (ContinuousClock.now - begin) / .seconds(1)
    return """
      Simulating ten nodes for \(result.duration.seconds) s, with \(result.entries) entries, takes \
      \(twoDecimals(seconds)) s on one core: \(Int(Double(result.duration) / 1000 / seconds)) times faster than real time.
      """
  }

  private func tell(_ text: String) {
    FileHandle.standardError.write(Data("measuring: \(text)\n".utf8))
  }

  private func percent(_ share: Double) -> String { "\((share * 100_000).rounded() / 1000) %" }
}
