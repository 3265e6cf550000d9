import Foundation
import NodeProcesses

/// What everything that a user can ask costs after a busy year. The floor of each row is its cost after a tenth of it.
struct YearSection: Section {
  /// A line of the script: processor time and bytes shown, after the tenth and after the whole year.
  private struct Figures: Decodable {
    let name: String
    let milliseconds: [Double]
    let shownBytes: [Double]
  }

  /// What shows at most so many times as much may cost as many times as much.
  private static let sameRatio: Double = 1.5
  private static let root: String = URL(fileURLWithPath: #filePath + "/../../../..").standardized.path

  let name: String = "year"
  let options: Options

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    let laboratory = try Laboratory(binary: options.nodeProgram, seed: options.seed) { progress("\(name): \($0)") }
    return try await laboratory.closing { laboratory in
      let size = options.scale.year
      let years = [try await BusyYear(size.tenth, in: laboratory), try await BusyYear(size, in: laboratory)]
      let rows = try await start(years) + use(years, in: laboratory)
      for year in years { try await year.worker.stop() }
      return rows
    }
  }

  private func start(_ years: [BusyYear]) async throws -> [Row] {
    for year in years {
      try await year.start()
      try await Subject.waitUntilIdle([year.provider, year.renter])
    }
    return try [("provider", years.map(\.provider)), ("renter", years.map(\.renter))].map { role, nodes in
      let costs = try nodes.map { try 1000 * ProcessUse($0.identifier).processorSeconds }
      return Row("\(name)/\(role)/start", costs[1], "ms", floor: costs[0], goal: .atMost(Double(YearSize.growth)))
    }
  }

  private func use(_ years: [BusyYear], in laboratory: Laboratory) async throws -> [Row] {
    laboratory.tell("timing the routes, commands, views, Python and MCP")
    let script = ["\(Self.root)/.build/python/bin/python3", "-B", "\(Self.root)/Benchmarks/Year/year.py"]
    let folders = years.flatMap { [$0.provider.directory, $0.renter.directory] }
    let output = try await ChildProcess.run(script + [laboratory.binary] + folders, within: .seconds(3600))
    return try output.split(separator: "\n").map { line in
      let figures = try JSONDecoder().decode(Figures.self, from: Data(line.utf8))
      let showsSame = figures.shownBytes[1] <= Self.sameRatio * figures.shownBytes[0]
      return Row(
        "\(name)/\(figures.name)", figures.milliseconds[1], "ms", floor: figures.milliseconds[0],
        goal: .atMost(showsSame ? Self.sameRatio : Double(YearSize.growth)))
    }
  }
}
