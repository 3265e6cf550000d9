import Foundation

/// A benchmark of real nodes, with the timing of its market.
typealias LaboratoryWorkload = (name: String, timing: Laboratory.Timing, run: (Laboratory) async throws -> [Row])

extension Section {
  /// Runs the selected workloads, each in a laboratory of its own, and names their rows after the section.
  nonisolated func measure(
    _ workloads: [LaboratoryWorkload], with options: Options,
    tell: @escaping @Sendable (_ workload: String, _ step: String) -> Void
  ) async throws -> [Row] {
    let binary = options.nodeProgram
    guard FileManager.default.isExecutableFile(atPath: binary) else {
      throw NodeBenchmarkError.noBinary(path: binary)
    }
    var rows: [Row] = []
    for (workload, timing, run) in workloads where options.selection.includes(workload, of: name) {
      let laboratory = try Laboratory(binary: binary, seed: options.seed, timing: timing) { tell(workload, $0) }
      rows += try await laboratory.closing(after: run)
    }
    for index in rows.indices { rows[index].name = "\(name)/\(rows[index].name)" }
    return rows
  }
}
