import NIOCore
import NIOPosix

/// A condition was not fulfilled in time.
struct TimeoutError: Error, CustomStringConvertible {
  let description: String
}

/// The fewest attempts, even after the time limit: when other tests use all processors, the time may be over before
/// this process has run.
private let fewestQuestions = 50

/// Calls `probe` until it returns a value.
///
/// - Parameters:
///   - what: a description for the error.
///   - limit: the time until this fails, far more than a busy machine needs.
/// - Returns: the first value; an error of `probe` counts as nil.
func eventually<Value: Sendable>(
  _ what: String, within limit: Duration = .seconds(60), _ probe: () async throws -> Value?
) async throws -> Value {
  let start = ContinuousClock.now
  var lastError: (any Error)?
  var questions = 0
  repeat {
    questions += 1
    do {
      if let value = try await probe() { return value }
      lastError = nil
    } catch {
      lastError = error
    }
    try await pause(afterWaiting: .now - start)
  } while .now < start + limit || questions < fewestQuestions
  throw TimeoutError(description: "within \(limit): \(what)\(lastError.map { "; the last error: \($0)" } ?? "")")
}

/// Calls `condition` until it is true; an error counts as false.
func eventually(
  _ what: String, within limit: Duration = .seconds(60), _ condition: () async throws -> Bool
) async throws {
  let _: Bool = try await eventually(what, within: limit) { try await condition() ? true : nil }
}

/// Waits between two attempts, to leave the processor to the nodes. What takes long is asked for less often.
private func pause(afterWaiting waited: Duration) async throws {
  let pause = TimeAmount(min(.milliseconds(20) + waited / 10, .milliseconds(500)))
  try await MultiThreadedEventLoopGroup.singleton.any().scheduleTask(in: pause) {}.futureResult.get()
}
