import Foundation
import NodeProcesses

/// The packaged program beside etcd, which replicates durable writes. The floor of each row is etcd's figure.
struct RivalSection: Section {
  private struct Comparison {
    let name: String
    let unit: String
    let goal: Row.Goal?
    /// Trades or orders in one run.
    let count: Int
  }

  private static let script: String = URL(fileURLWithPath: #filePath + "/../../Rival/compare.py").standardized.path
  /// Three nodes take turns, and a new key may have only 4,096 GPUs in open orders.
  private static let mostRuns: Int = 3

  let name: String = "rival"
  let options: Options

  private var comparisons: [Comparison] {
    let scale = options.scale
    return [
      Comparison(name: "receipt", unit: "ms", goal: .atMost(1), count: scale.settledTrades),
      Comparison(name: "disk", unit: "bytes", goal: nil, count: scale.watchedTrades),
      Comparison(name: "eight", unit: "us", goal: .atMost(0.5), count: scale.tradedBids),
      Comparison(name: "three", unit: "us", goal: .atMost(1), count: scale.tradedBids),
      Comparison(name: "catch-up", unit: "s", goal: .atMost(0.5), count: scale.caughtUpOrders),
    ]
  }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    guard FileManager.default.isExecutableFile(atPath: "/usr/bin/etcd") else {
      progress("\(name): left out, since the package etcd-server is not installed")
      return []
    }
    var rows: [Row] = []
    for comparison in comparisons where options.selection.includes(comparison.name, of: name) {
      progress("\(name)/\(comparison.name)")
      rows += try await measure(comparison)
    }
    return rows
  }

  private func measure(_ comparison: Comparison) async throws -> [Row] {
    let arguments = [
      options.nodeProgram, comparison.name, "\(min(options.runs, Self.mostRuns))", "\(comparison.count)",
    ]
    let output = try await ChildProcess.run(
      ["/usr/bin/python3", "-B", Self.script] + arguments, within: .seconds(1200))
    var figures: [Substring: (ours: Series, theirs: Series)] = [:]
    for words in output.split(separator: "\n").map({ $0.split(separator: " ") }) {
      guard words.count == 3, let ours = Double(words[1]), let theirs = Double(words[2]) else {
        throw NodeBenchmarkError.wrong(what: "the comparison has printed \(output)")
      }
      figures[words[0], default: (Series(), Series())].ours.append(ours)
      figures[words[0]]?.theirs.append(theirs)
    }
    return figures.sorted { $0.key < $1.key }.map { figure, series in
      Row(
        "\(name)/\(comparison.name)/\(figure)", series.ours, comparison.unit, floor: series.theirs,
        goal: comparison.goal)
    }
  }
}
