import Foundation

/// What a large, old market costs a node. The benchmark plays all other members.
struct MarketSection: Section {
  let name = "market"
  private let options: Options

  /// A section of the workloads that `options` select.
  init(options: Options) { self.options = options }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    let binary = options.nodeProgram
    guard FileManager.default.isExecutableFile(atPath: binary) else {
      throw NodeBenchmarkError.noBinary(path: binary)
    }
    let workloads: [(name: String, run: (Laboratory) async throws -> [Row])] = [
      ("reference", { try await ReferenceWorkload(options.market, runs: options.runs).measure(in: $0) }),
      ("released", { try await ReleasedWorkload(options.market).measure(in: $0) }),
    ]
    let timing = Laboratory.Timing(tickMilliseconds: Int(PlayedFeed.tickMilliseconds))
    let start = ContinuousClock.now
    var rows: [Row] = []
    for workload in workloads where options.selection.includes(workload.name, of: name) {
      let laboratory = try Laboratory(binary: binary, seed: options.seed, timing: timing) {
        progress("\(name)/\(workload.name), \(Int((ContinuousClock.now - start).seconds)) s: \($0)")
      }
      rows += try await laboratory.closing(after: workload.run)
    }
    return rows.map { row in
      var row = row
      row.name = "\(name)/\(row.name)"
      return row
    }
  }
}
