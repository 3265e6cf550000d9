import GPUChecks
import Market
import WorkerCore
import WorkerProtocol

/// A GPU as OpenCL names it, and its figures.
struct MeasuredGPU: Codable, Sendable {
  let name: String
  let speed: MachineSpeed
  /// How the figures were found, for a report.
  var runs: [String] = []

  /// The runs, the result, and any rule that keeps it from being promised.
  var record: [String] {
    let cap = speed.isMemoryCapped ? ["is too slow to prove more than \(speed.lessMargin[.memory]) MB"] : []
    return (runs + ["has measured \(speed.text())"] + cap).map { "\(name) \($0)" }
  }
}

/// What ``InsideTrial`` has found.
struct TrialMeasurement: Codable, Sendable {
  /// Whether nothing was opened, because another program was using the GPUs.
  var wereInUse: Bool = false
  /// For each model, the figures with which its GPUs have passed a renter's test.
  var promises: [MeasuredGPU] = []
  /// Whether they have missed higher ones first.
  var isLowered: Bool = false
  /// Why nothing can be promised.
  var problem: String?
  /// The steps and their results.
  var record: [String] = []
}

extension CheckFinding {
  private static let speedName: String = trialPrefix + "speed"

  /// The finding with what each GPU can promise.
  ///
  /// - Parameter answer: that of ``InsideTrial/measure()``.
  static func speeds(of gpus: [LeasedGPUDocument], in answer: [UInt8]) throws -> CheckFinding {
    let measurement: TrialMeasurement = try WorkerJSON.decode(from: answer)
    guard !measurement.wereInUse else { return .sparedGPUs }
    var finding = measurement.problem.map { unmeasured(because: StorageError($0)) } ?? promising(measurement, for: gpus)
    finding.record = measurement.record
    return finding
  }

  private static func promising(_ measurement: TrialMeasurement, for gpus: [LeasedGPUDocument]) -> CheckFinding {
    // OpenCL has no ids, and AMD's names differ from its driver's.
    let isOneModel = Set(gpus.map(\.name)).count == 1
    var promises: [String: MachineSpeed] = [:]
    for gpu in gpus {
      guard let promise = measurement.promises.filter({ isOneModel || $0.name == gpu.name }).map(\.speed).slowest else {
        return unmeasured(because: StorageError("OpenCL has no usable result for \(gpu.name)"))
      }
      promises[gpu.id] = promise
    }
    var detail = "it passes a renter's start and speed test at the promised figures"
    if measurement.isLowered { detail += ", after missing higher ones. If the machine was busy, check again later" }
    var finding = CheckFinding(speedName, .ok, detail)
    finding.speeds = promises
    return finding
  }

  static func unmeasured(because error: any Error) -> CheckFinding {
    CheckFinding(speedName, .ok, "the machine sells as not measured (\(error))")
  }
}
