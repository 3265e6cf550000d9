import Market
import Testing
import WorkerProtocol

@testable import Worker
@testable import WorkerCore

@Suite("The worker's meters")
struct LeaseMetersTests {
  private func entry(_ id: WorkerLeaseID, _ phase: WorkerCore.Phase = .running, after: WorkerLeaseID? = nil)
    -> WorkerCore.Entry
  {
    let lease = WorkerLease(
      lease: id, gpus: 1, among: [], endMs: after == nil ? 100_000 : 200_000, setup: LeaseSetupDocument(), after: after)
    return WorkerCore.Entry(
      held: HeldLease(lease: lease, gpus: [LeasedGPUDocument(id: "GPU", name: "", memoryMib: 1)]), phase: phase)
  }

  @Test("a meter runs from the first start, through restarts, to the end, where an extension takes over")
  func course() throws {
    var meters = LeaseMeters()
    let samples = ["GPU": GPUSample(source: "nvml", loadPercent: 80, watts: 300, usedMiB: 7)]
    let starting = entry("a", .starting(notBefore: nil))
    for (now, entry) in [(0, starting), (1000, entry("a")), (11_000, starting), (100_700, entry("b", after: "a"))] {
      _ = meters.advance([entry], samples: samples, now: Timestamp(milliseconds: Int64(now)))
    }
    let meter = try #require(meters.meters["a"])
    #expect(
      [meter.sinceMs.milliseconds, meter.untilMs.milliseconds, meter.millijoules, meter.loadSum / meter.samples] == [
        1000, 100_000, 3_000_000, 80,
      ])
    #expect(meters.meters["b"]?.sinceMs == 100_000)
  }

  @Test("the time without a worker counts only if the container has outlived it")
  func restart() {
    var meters = LeaseMeters()
    _ = meters.advance([entry("a"), entry("b")], samples: [:], now: 0)
    meters.stop(except: ["a"])
    #expect(
      meters.advance([entry("a"), entry("b")], samples: [:], now: 50_000).changed.mapValues(\.sinceMs) == [
        "a": 0, "b": 50_000,
      ])
  }
}
