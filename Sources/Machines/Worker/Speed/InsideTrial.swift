import Foundation
import GPUChecks
import Market
import Programs
import WorkerProtocol

/// Measures the GPUs of a trial lease, and then starts them as a renter's node does. It runs in the lease's container.
///
/// Each step has a process of its own, as in a real lease. This one opens no GPU, since one in exclusive mode would then
/// refuse the others.
public struct InsideTrial {
  /// How long the worker waits. That is enough for GPUs that start slowly, and a promise that has to be lowered.
  static let timeLimit: Duration = .seconds(600)

  /// The words that start `p2pnode inside`, including the loader's.
  private let command: [String]
  private let gpuIDs: [String]
  private var result: TrialMeasurement = TrialMeasurement()

  /// - Returns: a ``TrialMeasurement`` as a line.
  public static func measure() async throws -> [UInt8] {
    let found: GPUCheckDocument = try WorkerJSON.decode(from: await InsideView.check(seed: nil))
    guard found.isInUse != true else { return try WorkerJSON.line(TrialMeasurement(wereInUse: true)) }
    let words = try String(contentsOfFile: "/proc/self/cmdline", encoding: .utf8).split(separator: "\0")
    var trial = InsideTrial(command: words.dropLast().map(String.init), gpuIDs: found.gpus.map(\.id))
    do { try trial.run() } catch { trial.result.problem = "\(error)" }
    return try WorkerJSON.line(trial.result)
  }

  private mutating func run() throws {
    let measured: [MeasuredGPU] = try WorkerJSON.decode(from: step("measuring", ["--calibrate"]))
    result.record += measured.flatMap(\.record)
    let models = Dictionary(grouping: measured, by: \.name).sorted { $0.key < $1.key }
    // A renter gets the GPUs of one model, and the slowest of them decides.
    for (model, gpus) in models {
      guard let slowest = gpus.map(\.speed).slowest else { continue }
      var isStart = true
      let rehearsal = try PromiseRehearsal(measured: slowest) { promise in
        try attempt(promise, on: gpus, isStart: exchange(&isStart, with: false))
      }
      let outcomes = rehearsal.tests.map { "\(model) \($0.report.text(promised: $0.promised))" }
      result.record += outcomes
      guard let promise = rehearsal.keptPromise else {
        throw StorageError(outcomes.last ?? "\(model) is too slow for the speed test")
      }
      result.promises.append(MeasuredGPU(name: model, speed: promise))
      if rehearsal.tests[0].promised != promise { result.isLowered = true }
    }
  }

  /// At a lease's start, the renter opens the speed test, checks the GPUs meanwhile, and only then asks for work.
  private mutating func attempt(_ promise: MachineSpeed, on gpus: [MeasuredGPU], isStart: Bool) throws -> SpeedAttempt {
    let service = try SpeedProcess(command + ["--speed", "--model", gpus[0].name])
    defer { service.end() }
    if isStart { try checkGPUs() }
    var generator = SystemRandomNumberGenerator()
    var attempt = SpeedAttempt(promised: promise, gpus: gpus.count, using: &generator)
    while let request = attempt.request {
      let start = ContinuousClock.now
      let reply = service.reply(to: request, withinSeconds: attempt.timeoutSeconds)
      let elapsedMs = TimeSpan(.now - start)
      if case .prepare = request { result.record.append("preparing the speed test took \(elapsedMs) ms") }
      if case .answer(.failed(let reason)) = reply { result.record.append("the speed test has failed: \(reason)") }
      attempt.receive(reply, afterMs: elapsedMs, stalledMs: 0)
    }
    return attempt
  }

  private mutating func checkGPUs() throws {
    let seed = UInt64.random(in: CapacityCheck.seeds)
    let answer = try step("the check beside the speed test", ["--seed", "\(seed)"])
    try TrialLease.verify(answer, of: gpuIDs, seed: seed)
  }

  private mutating func step(_ name: String, _ arguments: [String]) throws -> [UInt8] {
    let start = ContinuousClock.now
    defer { result.record.append("\(name) took \(TimeSpan(.now - start)) ms") }
    return try Program.output(
      of: command[0], command.dropFirst() + arguments, within: Self.timeLimit / 2,
      maximumBytes: (gpuIDs.count + 1) * CapacityCheck.productBytes)
  }
}
