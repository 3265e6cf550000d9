import GPUChecks
import Market
import NIOCore
import NodeAPI

/// The renter's side of the service `speed`: it sends what ``SpeedAttempt`` asks for, and times the answers.
struct SpeedInspection: Sendable {
  private static let tickMs: TimeSpan = 20
  /// Without it, one short disturbance of an honest machine would cause both misses.
  private static let pauseBeforeRetry: Duration = .seconds(5)

  let promised: MachineSpeed
  let gpus: Int
  let onlyIfIdle: Bool
  let open: @Sendable () async throws -> any Channel

  /// - Parameter mayBegin: answers once nothing else needs the GPUs. The stream is open meanwhile, so that the machine
  ///   compiles its kernels.
  /// - Returns: nil if there was no test: it may not begin, or the GPUs are not idle although they should be.
  func run(if mayBegin: @Sendable () async -> Bool = { true }) async -> SpeedReport? {
    guard gpus > 0 else { return nil }
    var attempts: [SpeedAttempt] = []
    while attempts.conclusion == nil {
      if !attempts.isEmpty { try? await Task.sleep(for: Self.pauseBeforeRetry) }
      let stream = try? await open()
      defer { stream?.close(promise: nil) }
      var generator = SystemRandomNumberGenerator()
      var attempt = SpeedAttempt(promised: promised, gpus: gpus, onlyIfIdle: onlyIfIdle, using: &generator)
      guard await mayBegin() else { return nil }
      if let stream { await Self.carryOut(&attempt, on: stream) }
      attempts.append(attempt)
    }
    return attempts.contains(where: \.isBusy) ? nil : attempts.conclusion
  }

  private static func carryOut(_ attempt: inout SpeedAttempt, on stream: any Channel) async {
    while let request = attempt.request {
      let start = ContinuousClock.now
      let listener = Task { await listeningMs(on: stream.eventLoop) }
      let outcome = await reply(to: request, on: stream, within: attempt.timeoutSeconds)
      let elapsedMs = TimeSpan(.now - start)
      listener.cancel()
      attempt.receive(outcome, afterMs: elapsedMs, stalledMs: max(0, elapsedMs - (await listener.value)))
    }
  }

  private static func reply(to request: SpeedRequest, on stream: any Channel, within seconds: Int64) async
    -> SpeedAttempt.Reply
  {
    do {
      return .answer(try await stream.line(SpeedAnswer.self, within: seconds, after: request))
    } catch StreamError.silent {
      return .silence
    } catch {
      return .broken
    }
  }

  /// Adds up short waits until it is cancelled. On a busy or sleeping computer, fewer of them fit into the same time.
  private static func listeningMs(on loop: any EventLoop) async -> TimeSpan {
    var totalMs: TimeSpan = 0
    while !Task.isCancelled {
      try? await loop.scheduleTask(in: .milliseconds(Int64(tickMs))) {}.futureResult.get()
      totalMs += tickMs
    }
    return totalMs
  }
}

extension LeaseCheckDocument {
  /// Adds what a repeated speed test has shown; nil means that the GPUs were in use.
  mutating func add(_ report: SpeedReport?, promised: MachineSpeed) {
    guard let report else {
      speedNote = "The speed was not tested, because a program is using the GPUs."
      return
    }
    speed = report
    if report.isFailure {
      problem = "the machine " + report.text(promised: promised)
      speedNote =
        "If you end the lease while its GPUs are idle, the provider repeats the test. If that fails too, "
        + "you owe nothing for the rest."
    } else {
      speedNote = "The machine \(report.text(promised: promised))."
    }
  }
}
