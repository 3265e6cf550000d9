import GPUChecks
import Market
import NIOCore

/// The renter's side of the service `speed`: it sends what ``SpeedAttempt`` asks for, and times the answers.
struct SpeedInspection: Sendable {
  private static let tickMs: Int64 = 20
  /// Without it, one short disturbance of an honest machine would cause both misses.
  private static let pauseBeforeRetry: Duration = .seconds(5)

  let promised: MachineSpeed
  let gpus: Int
  let onlyIfIdle: Bool
  let open: @Sendable () async throws -> any Channel

  /// - Returns: nil if the GPUs are not idle although they should be.
  func run() async -> SpeedReport? {
    var attempts = [await attempt()]
    while attempts.conclusion == nil {
      try? await Task.sleep(for: Self.pauseBeforeRetry)
      attempts.append(await attempt())
    }
    return attempts.contains(where: \.isBusy) ? nil : attempts.conclusion
  }

  private func attempt() async -> SpeedAttempt {
    var generator = SystemRandomNumberGenerator()
    var attempt = SpeedAttempt(promised: promised, gpus: gpus, onlyIfIdle: onlyIfIdle, using: &generator)
    guard let stream = try? await open() else { return attempt }
    defer { stream.close(promise: nil) }
    while let request = attempt.request {
      let start = ContinuousClock.now
      let listener = Task { await Self.listeningMs(on: stream.eventLoop) }
      let reply = await Self.reply(to: request, on: stream, within: attempt.timeoutSeconds)
      let elapsedMs = Int64((.now - start) / .milliseconds(1))
      listener.cancel()
      attempt.receive(reply, afterMs: elapsedMs, stalledMs: max(0, elapsedMs - (await listener.value)))
    }
    return attempt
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
  private static func listeningMs(on loop: any EventLoop) async -> Int64 {
    var totalMs: Int64 = 0
    while !Task.isCancelled {
      try? await loop.scheduleTask(in: .milliseconds(tickMs)) {}.futureResult.get()
      totalMs += tickMs
    }
    return totalMs
  }
}
