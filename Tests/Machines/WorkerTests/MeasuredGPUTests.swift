import GPUChecks
import Market
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore

@Suite("What a trial's measurement promises")
struct MeasuredGPUTests {
  private func finding(_ models: [String], measured: [(String, UInt32)]) throws -> CheckFinding {
    let gpus = models.enumerated().map { LeasedGPUDocument(id: "\($1)\($0)", name: $1, memoryMib: 24_000) }
    let results = measured.map {
      MeasuredGPU(name: $0, speed: MachineSpeed(computeMops: $1, vramMb: 10, vramMbPerSecond: 1000))
    }
    return try .speeds(of: gpus, in: WorkerJSON.line(TrialMeasurement(promises: results)))
  }

  @Test("each GPU gets the promise of its model")
  func models() throws {
    let speeds = try finding(["a", "b", "a"], measured: [("b", 1000), ("a", 3000)]).speeds
    #expect(speeds?.mapValues(\.computeMops) == ["a0": 3000, "b1": 1000, "a2": 3000])
    #expect(try finding(["a", "b"], measured: [("gfx1", 1000), ("gfx2", 4000)]).speeds == nil)
  }

  @Test("GPUs in leases keep their figures, until a trial cannot measure")
  func kept() throws {
    var machine = MachineState()
    func promised(after findings: [CheckFinding], on gpus: [String]?) -> [String]? {
      let specification = MachineSpecification(perGpu: ResourcesDocument(), maximumDiskBytes: 1)
      machine.noteMeasured(.init(findings: findings, fingerprint: "", triedGPUs: gpus, specification: specification))
      return machine.status(held: [], now: 0).specification?.speeds?.keys.sorted()
    }
    #expect(promised(after: [try finding(["a"], measured: [("a", 1000)])], on: ["a0"]) == ["a0"])
    #expect(promised(after: [try finding(["b"], measured: [("b", 1000)])], on: ["b0"]) == ["a0", "b0"])
    #expect(promised(after: [], on: nil) == ["a0", "b0"] && promised(after: [], on: []) == ["a0", "b0"])
    #expect(promised(after: [.sparedGPUs], on: ["a0"]) == ["a0", "b0"])
    #expect(promised(after: [.unmeasured(because: StorageError("no"))], on: ["a0"]) == nil)
  }
}
