import ArgumentParser
import NodeAPI
import NodeClient

/// Decides for how long a command waits for a node that is catching up: for as long as the node makes progress.
package struct CatchUpWait {
  /// What to do after a refusal.
  enum Step: Equatable {
    case reportAndRetry, retry, giveUp
  }

  /// Progress counts whole feeds, and a long one can take this long on a slow line.
  private static let longestStall = Duration.seconds(120)
  private static let pause = Duration.milliseconds(500)

  /// How long to wait for a node that has no peers.
  private let dialingTime: Duration
  private var latest: CatchUpDocument?
  private var lastProgress = Duration.zero

  init(dialingTime: Duration = .zero) { self.dialingTime = dialingTime }

  /// - Parameter elapsed: the time since the first attempt.
  mutating func step(after progress: CatchUpDocument, elapsed: Duration) -> Step {
    if progress.isolated { return elapsed < dialingTime ? .retry : .giveUp }
    guard progress != latest else { return elapsed - lastProgress < Self.longestStall ? .retry : .giveUp }
    latest = progress
    lastProgress = elapsed
    return .reportAndRetry
  }

  /// Repeats a request that the node refuses while it catches up, and reports the progress on standard error.
  package static func retrying<Answer>(dialingTime: Duration = .zero, _ request: () async throws -> Answer) async throws
    -> Answer
  {
    let start = ContinuousClock.now
    var wait = CatchUpWait(dialingTime: dialingTime)
    while true {
      do {
        return try await request()
      } catch let error as NodeClientError {
        guard let progress = error.catchUp else { throw error }
        switch wait.step(after: progress, elapsed: .now - start) {
        case .giveUp: throw error
        case .reportAndRetry: Terminal.write("Your node is \(progress.summary).", to: .error)
        case .retry: break
        }
      }
      try await Task.sleep(for: pause)
    }
  }
}

extension ArgumentHelp {
  /// The help of `--partial-market`.
  package static var partialMarket: ArgumentHelp {
    "Do not wait until your node has caught up with the market. You may miss a cheaper machine."
  }
}
