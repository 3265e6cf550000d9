import GPUChecks
import Leases
import Market
import NIOCore
import NodeAPI
import WorkerProtocol

/// The renter's side of the service `check`.
struct MachineInspection {
  /// How long the answer may take, and then the products.
  static let seconds: Int64 = 150

  let sale: Sale
  let ready: Ready
  /// When the check began, which decides how many GPUs a partly resold lease has.
  let time: Timestamp
  /// All classes of the market.
  let classes: [NetworkDocument.GPUClassDocument]

  /// Has the GPUs named and, if it `computes`, lets them do the capacity check.
  ///
  /// - Throws: when the stream breaks, which says nothing about the machine.
  func run(on stream: any Channel, computes: Bool) async throws -> CheckResult {
    let seed = computes ? UInt64.random(in: CapacityCheck.seeds) : nil
    let start = ContinuousClock.now
    let found = try await stream.line(GPUCheckDocument.self, within: Self.seconds, after: GPUCheckRequest(seed: seed))
    let gpus = found.gpus.map(LeasedGPU.init)
    if let problem = found.problem ?? sale.fault(of: gpus, against: ready, at: time) { return .broken(problem) }
    let wrongGPU = found.gpus.first {
      GPUClassMatching.gpuClass(name: $0.name, memoryMiB: $0.memoryMib, among: classes) != sale.terms.gpuClass
    }
    // The conversion shortens the provider's text and keeps only ASCII.
    if let gpu = wrongGPU.map(LeasedGPU.init) {
      return .broken("\(gpu.name) with \(gpu.memoryMiB) MiB; bought: \(sale.terms.gpuClass)")
    }
    let resources = found.resources.map(LeaseResources.init) ?? LeaseResources()
    guard let seed else { return .found(gpus, resources: resources) }
    // As many as were bought: the provider does not get to choose how much this node holds in memory.
    let count = Int(sale.stage(at: time).gpus)
    let products = try await stream.bytes(count * CapacityCheck.productBytes, within: Self.seconds)
    let milliseconds = UInt32(((.now - start) / .milliseconds(1)).rounded(.up))
    let wrong = CapacityCheck.wrongProducts(
      in: products[...], gpus: count, seed: seed, secret: .random(in: .min ... .max))
    guard wrong == 0 else { return .broken("wrong results from \(wrong) of \(count) GPUs") }
    return .found(gpus, milliseconds: milliseconds, resources: resources)
  }
}
