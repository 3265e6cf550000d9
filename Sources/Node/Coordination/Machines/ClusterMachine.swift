import Market
import NodeAPI
import NodeCore
import WorkerProtocol

/// One machine of a cluster, as its worker describes it.
package struct ClusterMachine: Sendable {
  package let status: MachineStatus
  /// The ids of its GPUs that have a class, by the id of the class.
  package var idsByClass: [String: [String]] = [:]

  /// Whether it sells. A machine keeps its offers during a trial, but they do not trade.
  package func state(named name: MachineName) -> MachineAvailability.State {
    switch status.condition {
    case .ready: .selling
    case .testing: .interrupted(reason: "machine \(name) is running its trial lease.")
    case .broken, .drained: .down(reason: "machine \(name) is not selling: \(reason ?? "")")
    }
  }

  /// Whether it is out of service against its owner's will.
  package var isBroken: Bool {
    if case .broken = status.condition { true } else { false }
  }

  /// Why it is out of service; nil if it is not.
  package var reason: String? {
    switch status.condition {
    case .ready, .testing: nil
    case .broken(let cause, let fix): "\(cause.asSentence) Fix: \(fix)"
    case .drained(let reason): reason.asSentence
    }
  }

  /// - Parameter uses: what its GPUs do.
  package func document(named name: MachineName, uses: [GPUUseDocument]) -> ClusterMachineDocument {
    let state: ClusterMachineDocument.State =
      switch status.condition {
      case .ready: .selling
      case .testing: .testing
      case .drained: .drained
      case .broken: .down
      }
    var document = ClusterMachineDocument(name: name.description, state: state)
    document.reason = reason
    document.gpuClass = idsByClass.keys.min()
    document.gpus = Int64(idsByClass.values.joined().count)
    document.leased = Int64(uses.count { $0.use == .lease })
    document.idle = Int64(uses.count { $0.use == .idle })
    document.withheld = Int64(status.withheld.count)
    return document
  }
}

extension MachineSpecification {
  /// What both machines can promise.
  func common(with other: MachineSpecification) -> MachineSpecification {
    func lower<Value: Comparable>(_ left: Value?, _ right: Value?) -> Value? {
      guard let left, let right else { return nil }
      return min(left, right)
    }
    func older(_ left: String?, _ right: String?) -> String? {
      guard let left, let right else { return nil }
      let numbers = [left, right].map { $0.split(separator: ".").compactMap { Int($0) } }
      return numbers[1].lexicographicallyPrecedes(numbers[0]) ? right : left
    }
    let perGPU = ResourcesDocument(
      milliCpus: lower(perGpu.milliCpus, other.perGpu.milliCpus),
      memoryBytes: lower(perGpu.memoryBytes, other.perGpu.memoryBytes),
      diskBytes: lower(perGpu.diskBytes, other.perGpu.diskBytes),
      driver: older(perGpu.driver, other.perGpu.driver), cuda: older(perGpu.cuda, other.perGpu.cuda))
    var both = MachineSpecification(
      perGpu: perGPU, maximumDiskBytes: min(maximumDiskBytes, other.maximumDiskBytes),
      images: images.filter(other.images.contains))
    // They are settings of the whole cluster.
    both.limits = limits
    both.architecture = architecture == other.architecture ? architecture : .other
    both.fitsPackages = fitsPackages == true && other.fitsPackages == true
    return both
  }
}
