import GPUChecks
import Market
import WorkerCore
import WorkerProtocol

/// A GPU as OpenCL names it, and what a trial has measured on it.
struct MeasuredGPU: Codable, Sendable {
  let name: String
  let speed: MachineSpeed
}

extension CheckFinding {
  private static let speedName: String = trialPrefix + "speed"

  /// The finding with what each GPU can promise.
  ///
  /// - Parameter answer: that of ``InsideSpeed/measure()``.
  static func speeds(of gpus: [LeasedGPUDocument], in answer: [UInt8]) throws -> CheckFinding {
    let measured: [MeasuredGPU] = try WorkerJSON.decode(from: answer)
    // OpenCL has its own order and no ids, so the slowest GPU of a model speaks for all of them.
    let isOneModel = Set(gpus.map(\.name)).count == 1
    var promises: [String: MachineSpeed] = [:]
    for gpu in gpus {
      let slowest = measured.filter { isOneModel || $0.name == gpu.name }.map(\.speed).slowest
      guard let promise = slowest?.lessMargin, promise.isProvable else {
        throw StorageError("OpenCL has no usable result for \(gpu.name)")
      }
      promises[gpu.id] = promise
    }
    var finding = CheckFinding(speedName, .ok, "it is measured; `p2pnode profile` shows what renters are promised")
    finding.speeds = promises
    return finding
  }

  static func unmeasured(because error: any Error) -> CheckFinding {
    CheckFinding(speedName, .ok, "the machine sells as not measured (\(error))")
  }
}
