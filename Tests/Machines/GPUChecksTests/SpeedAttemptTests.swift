import GPUChecks
import Market
import Testing

/// A machine that really searches for the samples, with made-up times.
private struct VirtualMachine {
  static let promised = MachineSpeed(computeMops: 13, vramMb: 1, vramMbPerSecond: 6, diskMbPerSecond: 80)

  var phaseMs: [SpeedWork.Phase: TimeSpan] = [.fill: 800, .walk: 800]
  var roundTripMs: TimeSpan = 1
  var pingDelayMs: TimeSpan = 0
  var stalledMs: TimeSpan = 0
  var searchedPercent: UInt64 = 100
  var preparation = SpeedAttempt.Reply.answer(.done)

  private static func search(_ phase: SpeedWork.Phase, _ challenge: SpeedChallenge, fillSeed: UInt64, percent: UInt64)
    -> [UInt64]
  {
    let work = SpeedWork(for: promised)
    let targets = Set(challenge.targets)
    var found: [UInt64: UInt64] = [:]
    for item in 0..<work.items(in: phase) * percent / 100 {
      let result = work.result(of: item, in: phase, seed: challenge.seed, fillSeed: fillSeed)
      if targets.contains(result) { found[result] = item }
    }
    return challenge.targets.map { found[$0] ?? 0 }
  }

  func attempt(gpus: Int = 1, onlyIfIdle: Bool = false) -> SpeedAttempt {
    var generator = SplitMix64(seed: 1)
    var attempt = SpeedAttempt(promised: Self.promised, gpus: gpus, onlyIfIdle: onlyIfIdle, using: &generator)
    var fillSeed: UInt64 = 0
    while let request = attempt.request {
      switch request {
      case .prepare: attempt.receive(preparation, afterMs: 20_000, stalledMs: 0)
      case .ping: attempt.receive(.answer(.done), afterMs: roundTripMs + pingDelayMs, stalledMs: 0)
      case .disk: attempt.receive(.answer(.done), afterMs: 1900, stalledMs: 0)
      case .run(let phase, let challenges):
        if phase == .fill { fillSeed = challenges[0].seed }
        let items = Self.search(phase, challenges[0], fillSeed: fillSeed, percent: searchedPercent)
        let answer = SpeedAnswer.found(items: challenges.map { _ in items }, throttling: 0x20)
        let elapsedMs = phaseMs[phase, default: 0] + roundTripMs + stalledMs
        let isSilent = elapsedMs > attempt.timeoutSeconds * 1000
        attempt.receive(isSilent ? .silence : .answer(answer), afterMs: elapsedMs, stalledMs: stalledMs)
      }
    }
    return attempt
  }

  var conclusion: SpeedReport? { [attempt()].conclusion ?? [attempt(), attempt()].conclusion }
}

@Suite("Timing a machine")
struct SpeedAttemptTests {
  private let slow = VirtualMachine(phaseMs: [.fill: 1600, .walk: 1600])

  @Test("an honest machine passes at once, whatever its disk does", arguments: [1, 300])
  func honest(roundTripMs: TimeSpan) throws {
    let report = try #require([VirtualMachine(roundTripMs: roundTripMs).attempt()].conclusion)
    #expect(report.verdict == .passed && report.found.vramMb == 1 && report.found.diskMbPerSecond < 20)
    #expect((report.found.diskMbPerSecond == 0) == (roundTripMs == 300), "a slow path hides the disk's time")
    #expect((13...16).contains(report.found.computeMops))
  }

  @Test("a slow line, a busy or sleeping laptop and a broken stream condemn nobody")
  func excused() {
    let machines = [
      VirtualMachine(roundTripMs: 900), VirtualMachine(roundTripMs: 7500), VirtualMachine(stalledMs: 2000),
      VirtualMachine(stalledMs: 600_000), VirtualMachine(preparation: .broken), VirtualMachine(preparation: .silence),
    ]
    for machine in machines { #expect(machine.conclusion?.verdict == .inconclusive, "\(machine)") }
  }

  @Test("a machine that is slow, derives its cells again or lacks the memory misses")
  func missed() {
    let machines = [
      slow, VirtualMachine(phaseMs: slow.phaseMs, roundTripMs: 300),
      VirtualMachine(phaseMs: [.fill: 800, .walk: 3000]), VirtualMachine(phaseMs: [.fill: 800, .walk: 30_000]),
      VirtualMachine(preparation: .answer(.failed(reason: "no memory"))), VirtualMachine(preparation: .answer(.busy)),
    ]
    for machine in machines {
      let report = machine.conclusion
      #expect(report?.verdict == .missed && report?.found.vramMb == 0, "\(machine)")
    }
    #expect(slow.conclusion?.throttlingText == "heat")
    let slowMemory = machines[2].conclusion?.text(promised: VirtualMachine.promised)
    #expect(slowMemory == "missed its promised speed twice: 0.001 GB/s VRAM speed (promised 0.006)")
  }

  @Test("one miss is not enough")
  func oneMiss() {
    let broken = VirtualMachine(preparation: .broken).attempt()
    #expect([slow.attempt()].conclusion == nil)
    #expect([slow.attempt(), VirtualMachine().attempt()].conclusion?.verdict == .passed)
    #expect([slow.attempt(), broken].conclusion?.verdict == .inconclusive)
    #expect([broken, slow.attempt()].conclusion?.verdict == .inconclusive)
  }

  @Test("skipping a tenth, and giving one GPU's answers for two, are wrong at once")
  func wrong() {
    #expect([VirtualMachine(searchedPercent: 90).attempt()].conclusion?.verdict == .wrong)
    #expect([VirtualMachine().attempt(gpus: 2)].conclusion?.verdict == .wrong)
  }

  @Test("delayed pings neither pass a slow machine nor raise a fast one's figures")
  func delayedPings() {
    #expect(VirtualMachine(phaseMs: slow.phaseMs, pingDelayMs: 2000).conclusion?.verdict == .inconclusive)
    let found = [VirtualMachine(pingDelayMs: 340), VirtualMachine()].map(\.conclusion?.found.computeMops)
    #expect(found == [16, 16])
  }

  @Test("the renter's own programs are no miss")
  func busy() {
    let attempt = VirtualMachine(preparation: .answer(.busy)).attempt(onlyIfIdle: true)
    #expect(attempt.isBusy && [attempt].conclusion?.verdict == .inconclusive)
  }

  @Test("a promise has a margin, and one that would prove nothing or exhaust the renter counts as none")
  func promises() {
    let measured = MachineSpeed(
      computeMops: 25_000_000, vramMb: 76_000, vramMbPerSecond: 2_900_000, diskMbPerSecond: 900)
    #expect(
      measured.lessMargin.text()
        == "17500 Gop/s compute, 68.4 GB usable VRAM, 1450 GB/s VRAM speed, 0.45 GB/s disk speed")
    for (figure, value) in [(MachineSpeed.Figure.memory, 1), (.memory, 0), (.bandwidth, 76_000), (.compute, 1000)] {
      var odd = measured
      odd[figure] = Int64(value)
      #expect(!odd.isProvable)
    }
    let largest = SpeedWork(for: MachineSpeed { _ in .max }.provable)
    #expect(largest.rounds <= 8192 && largest.amount(of: .fill) > 0)
  }
}
