/// What `--only` can name on its own: a workload, or a section that has none.
struct Benchmark: Hashable, Sendable {
  let name: String
  let isDefault: Bool
  private let fixedSeconds: Int
  private let secondsPerRun: Int

  private init(_ name: String, seconds: Int, perRun: Int = 0, isDefault: Bool = true) {
    self.name = name
    self.isDefault = isDefault
    fixedSeconds = seconds
    secondsPerRun = perRun
  }

  /// In the order of the report, with their durations on two cores of an AMD EPYC.
  static let all: [Benchmark] = [
    Benchmark("book/plain", seconds: 1, perRun: 3),
    Benchmark("book/rectangle", seconds: 1, perRun: 1),
    Benchmark("book/split", seconds: 1, perRun: 1),
    Benchmark("book/mixed", seconds: 1, perRun: 1),
    Benchmark("book/rebuild", seconds: 1, perRun: 1),
    Benchmark("book/growth", seconds: 1, perRun: 1),
    Benchmark("book/expiry", seconds: 1, perRun: 1),
    Benchmark("book/curve", seconds: 1, perRun: 1),
    Benchmark("book/digest", seconds: 1, perRun: 1),
    Benchmark("replay", seconds: 30, isDefault: false),
    Benchmark("verify", seconds: 10, perRun: 10, isDefault: false),
    Benchmark("rival/receipt", seconds: 5, perRun: 42),
    Benchmark("rival/disk", seconds: 5, perRun: 255),
    Benchmark("rival/eight", seconds: 10, perRun: 62),
    Benchmark("rival/three", seconds: 5, perRun: 60),
    Benchmark("rival/catch-up", seconds: 90, perRun: 70),
    Benchmark("year", seconds: 600),
    Benchmark("node/desk", seconds: 160),
    Benchmark("node/backlog", seconds: 3),
    Benchmark("node/growth", seconds: 25),
    Benchmark("node/history", seconds: 45, perRun: 10),
    Benchmark("node/idle", seconds: 245),
    Benchmark("node/cluster", seconds: 215),
    Benchmark("node/few-renters", seconds: 600, isDefault: false),
    Benchmark("market/reference", seconds: 230),
    Benchmark("market/rest", seconds: 220),
    Benchmark("market/traffic", seconds: 300, isDefault: false),
    Benchmark("market/unusable", seconds: 40),
    Benchmark("market/race", seconds: 115),
    Benchmark("market/server", seconds: 125),
    Benchmark("streams", seconds: 40, perRun: 90),
    Benchmark("resume", seconds: 10, perRun: 15),
    Benchmark("serve", seconds: 10, perRun: 40),
    Benchmark("speed/stand-ins", seconds: 20, perRun: 80, isDefault: false),
    Benchmark("speed/near", seconds: 40, perRun: 70, isDefault: false),
    Benchmark("speed/far", seconds: 50, perRun: 110, isDefault: false),
    Benchmark("team", seconds: 15, perRun: 15),
  ]

  var section: String { String(name.prefix { $0 != "/" }) }

  func seconds(forRuns runs: Int) -> Int { fixedSeconds + runs * secondsPerRun }
}

/// The benchmarks to run.
struct Selection: Hashable, Sendable {
  /// In the order of the report.
  let benchmarks: [Benchmark]

  /// The names that can be selected, for an error.
  static var allowed: String { names.joined(separator: ", ") }

  private static var names: [String] {
    var seen: Set<String> = []
    return Benchmark.all.flatMap { [$0.section, $0.name] }.filter { seen.insert($0).inserted }
  }

  /// What is measured when nothing is selected.
  init() { benchmarks = Benchmark.all.filter(\.isDefault) }

  private init(only benchmarks: [Benchmark]) { self.benchmarks = benchmarks }

  /// The names in `list`, which commas separate.
  init(_ list: String) throws(OptionsError) {
    let names = list.split(separator: ",").map(String.init)
    guard !names.isEmpty, names.allSatisfy(Self.names.contains) else {
      throw OptionsError(option: "--only", value: list, allowed: Self.allowed)
    }
    benchmarks = Benchmark.all.filter { names.contains($0.name) || names.contains($0.section) }
  }

  /// Parts that can fail without the others. The book's workloads stay together, because they take turns.
  var parts: [Selection] {
    let book = benchmarks.filter { $0.section == "book" }
    let others = benchmarks.filter { $0.section != "book" }.map { [$0] }
    return ([book] + others).filter { !$0.isEmpty }.map(Selection.init(only:))
  }

  /// Whether anything of `section` is selected.
  func includes(section: String) -> Bool { benchmarks.contains { $0.section == section } }

  /// Whether `workload` of `section` is selected.
  func includes(_ workload: String, of section: String) -> Bool {
    benchmarks.contains { $0.name == "\(section)/\(workload)" }
  }
}
