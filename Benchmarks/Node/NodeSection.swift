import Foundation

/// The whole node, as a process of its own.
struct NodeSection: Section {
  let name = "node"
  private let options: Options

  /// A section of the workloads that `options` select.
  init(options: Options) { self.options = options }

  nonisolated func measure(progress: Progress) async throws -> [Row] {
    let scale = options.scale
    let usual = Laboratory.Timing()
    let workloads: [LaboratoryWorkload] = [
      ("desk", DeskWorkload.timing, { try await DeskWorkload(scale).measure(in: $0) }),
      ("backlog", usual, { try await BacklogWorkload(scale).measure(in: $0) }),
      ("growth", usual, { try await GrowingWorkload(scale).measure(in: $0) }),
      ("history", HistoryWorkload.timing, { try await HistoryWorkload(scale, runs: options.runs).measure(in: $0) }),
      ("idle", usual, { try await IdleWorkload(scale).measure(in: $0) }),
      ("idle", HistoryWorkload.timing, { try await OpenPageWorkload(scale).measure(in: $0) }),
      ("cluster", usual, { try await ClusterWorkload(scale).measure(in: $0) }),
      ("few-renters", usual, { try await FewRentersWorkload(scale).measure(in: $0, baseline: baseline(for: $0)) }),
    ]
    return try await measure(workloads, with: options) { workload, step in progress("\(name)/\(workload): \(step)") }
  }

  private func baseline(for laboratory: Laboratory) throws -> Laboratory? {
    try options.baselineBinary.map { binary in
      try Laboratory(binary: binary, seed: options.seed, timing: Laboratory.Timing()) {
        laboratory.tell("baseline: \($0)")
      }
    }
  }
}

/// Why the node was not measured.
enum NodeBenchmarkError: Error, CustomStringConvertible {
  /// The node's program is not beside the benchmarks.
  case noBinary(path: String)
  /// Something did not happen in time.
  case timeout(what: String, log: String)
  /// The node did something unexpected.
  case wrong(what: String)
  /// A program of the system is missing.
  case noProgram(name: String, package: String)
  /// A call to the system failed.
  case system(call: String, reason: String)

  /// The result of a call to the system, unless that has failed.
  @discardableResult
  static func check<Value: SignedInteger>(_ call: String, _ result: Value) throws -> Value {
    guard result >= 0 else { throw system(call: call, reason: String(cString: strerror(errno))) }
    return result
  }

  /// What was wrong, and what to do about it.
  var description: String {
    switch self {
    case .noBinary(let path):
      "there is no node at \(path); build it the same way: swift build -c release --product p2pnode"
    case .timeout(let what, let log): "\(what): that did not happen in time; the end of the node's log:\n\(log)"
    case .wrong(let what): what
    case .noProgram(let name, let package): "\(name) is not there; install the package \(package)"
    case .system(let call, let reason): "\(call) failed: \(reason)"
    }
  }
}

extension Duration {
  /// As a number of seconds.
  var seconds: Double { Double(components.seconds) + Double(components.attoseconds) * 1e-18 }
}

extension Options {
  /// The path of the node's program: the one that was named, or the one beside this program.
  var nodeProgram: String { nodeBinary ?? Self.sibling("p2pnode") }

  /// The path of something that was built with this program.
  static func sibling(_ name: String) -> String {
    let own = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
    return URL(fileURLWithPath: own).deletingLastPathComponent().appendingPathComponent(name).path
  }
}
