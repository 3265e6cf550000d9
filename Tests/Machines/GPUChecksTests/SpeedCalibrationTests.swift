import Market
import Testing

@testable import GPUChecks

/// A card with made-up speeds and a real one's habits. It computes nothing, and takes the right answers from the attempt.
private struct ModelCard {
  struct OutOfMemory: Error {}

  let totalMb: Int64
  var computeMops: Double
  var mbPerSecond: Double
  /// Random reads slow down beyond so much memory.
  var reachMb: Double
  /// How many times slower they would be on an endless memory.
  var collapse: Double
  var usedMb: Int64 = 0
  var drivesDisplay = false
  /// The driver refuses more, whatever it reports as free.
  var allocatableMb: Int64
  var generator: SplitMix64
  private(set) var largestAllocationMb: Int64 = 0

  init(mebibytes: Int64, seed: UInt64) {
    generator = SplitMix64(seed: seed)
    totalMb = (mebibytes << 20) / 1_000_000
    mbPerSecond = max(100_000, Double(totalMb) * .random(in: 12...45, using: &generator))
    computeMops = min(mbPerSecond * .random(in: 6...30, using: &generator), 60_000_000)
    reachMb = Bool.random(using: &generator) ? 64_000 : Double(totalMb) * .random(in: 0.3...1, using: &generator)
    collapse = .random(in: 4...25, using: &generator)
    allocatableMb = totalMb * .random(in: 75...100, using: &generator) / 100
    if totalMb < 35_000, Bool.random(using: &generator) {
      drivesDisplay = true
      usedMb = totalMb * .random(in: 2...9, using: &generator) / 100
    }
  }

  mutating func seconds(of phase: SpeedWork.Phase, in work: SpeedWork) -> Double {
    let slowdown = 1 + collapse * max(0, 1 - reachMb / Double(Self.megabytes(of: work)))
    let millionsPerSecond = phase == .fill ? computeMops : mbPerSecond / slowdown
    let disturbance = Double.random(in: 1...1.15, using: &generator)
    return 0.0005 + Double(work.amount(of: phase)) / 1e6 / millionsPerSecond * disturbance
  }

  private static func megabytes(of work: SpeedWork) -> Int64 { Int64(work.items(in: .fill)) * 16 / 1_000_000 }

  mutating func measure() throws -> MachineSpeed {
    let usableMb = SpeedCalibration.usableMb(totalMb: totalMb, usedMb: usedMb, drivesDisplay: drivesDisplay)
    let measured = try SpeedCalibration.measure(usableMb: usableMb) { guess in
      let work = SpeedWork(for: guess)
      guard Self.megabytes(of: work) <= allocatableMb else { throw OutOfMemory() }
      largestAllocationMb = max(largestAllocationMb, Self.megabytes(of: work))
      var result = guess
      for phase in SpeedWork.Phase.allCases {
        result[phase.figure] = Int64(Double(work.amount(of: phase)) / 1e6 / seconds(of: phase, in: work))
      }
      return result
    }
    return try #require(measured)
  }

  /// It takes 25 seconds to start.
  mutating func attempt(_ promise: MachineSpeed) -> SpeedAttempt {
    var attempt = SpeedAttempt(promised: promise, gpus: 1, using: &generator)
    while let request = attempt.request {
      switch request {
      case .prepare:
        let answer: SpeedAnswer = promise[.memory] <= allocatableMb ? .done : .failed(reason: "no memory")
        attempt.receive(.answer(answer), afterMs: 25_000, stalledMs: 0)
      case .ping, .disk: attempt.receive(.answer(.done), afterMs: 1, stalledMs: 0)
      case .run(let phase, _):
        let elapsedMs = TimeSpan(Int64(seconds(of: phase, in: SpeedWork(for: promise)) * 1000))
        let answer = SpeedAnswer.found(items: attempt.secrets[phase] ?? [], throttling: 0)
        attempt.receive(elapsedMs > 8000 ? .silence : .answer(answer), afterMs: min(elapsedMs, 8000), stalledMs: 0)
      }
    }
    return attempt
  }

  mutating func verdict(on promise: MachineSpeed) -> SpeedReport.Verdict? {
    var attempts: [SpeedAttempt] = []
    while attempts.conclusion == nil { attempts.append(attempt(promise)) }
    return attempts.conclusion?.verdict
  }
}

@Suite("Finding a promise that a card keeps")
struct SpeedCalibrationTests {
  @Test("in every class, an honest card passes, one at half speed misses, and a display keeps its memory")
  func classes() throws {
    for (number, gpuClass) in GPUCatalogue.classes.enumerated() {
      for seed in 0..<3 {
        var card = ModelCard(mebibytes: gpuClass.vramMiB, seed: UInt64(number * 100 + seed))
        let comment: Comment = "\(gpuClass.id), seed \(seed)"
        let rehearsal = PromiseRehearsal(measured: try card.measure()) { card.attempt($0) }
        let promise = try #require(rehearsal.keptPromise, comment)
        #expect(rehearsal.tests.count == 1, comment)
        #expect(card.verdict(on: promise) == .passed, comment)
        #expect(!card.drivesDisplay || card.totalMb - card.usedMb - card.largestAllocationMb >= 1500, comment)
        card.computeMops /= 2
        card.mbPerSecond /= 2
        #expect(card.verdict(on: promise) == .missed, comment)
      }
    }
  }

  @Test("a card whose reads collapse on all of its memory promises the part that is fast", arguments: [100.0, 400])
  func beyondReach(collapse: Double) throws {
    var card = ModelCard(mebibytes: 183_359, seed: 1)
    (card.mbPerSecond, card.reachMb, card.collapse, card.allocatableMb) = (7_000_000, 64_000, collapse, .max)
    let promise = try card.measure().lessMargin
    #expect((45_000...64_000).contains(promise[.memory]) && card.verdict(on: promise) == .passed, "\(promise)")
  }

  @Test("figures that a renter's test does not confirm are lowered until it does")
  func lowered() throws {
    var honest = ModelCard(mebibytes: 81_559, seed: 2)
    (honest.reachMb, honest.allocatableMb) = (90_000, .max)
    let measured = try honest.measure()
    let changes: [(MachineSpeed.Figure, (inout ModelCard) -> Void)] = [
      (.compute, { $0.computeMops /= 3 }), (.bandwidth, { $0.mbPerSecond /= 4 }),
      (.memory, { $0.allocatableMb = 45_000 }),
    ]
    for (figure, change) in changes {
      var card = honest
      change(&card)
      let promise = try #require(PromiseRehearsal(measured: measured) { card.attempt($0) }.keptPromise)
      #expect(promise[figure] < measured.lessMargin[figure] && card.verdict(on: promise) == .passed, "\(figure)")
    }
    honest.allocatableMb = 100
    #expect(PromiseRehearsal(measured: measured) { honest.attempt($0) }.keptPromise == nil)
  }

  @Test("a small card that drives a display is not measured")
  func noRoom() throws {
    let usableMb = SpeedCalibration.usableMb(totalMb: 1500, usedMb: 100, drivesDisplay: true)
    #expect(try SpeedCalibration.measure(usableMb: usableMb) { _ in throw ModelCard.OutOfMemory() } == nil)
  }
}
