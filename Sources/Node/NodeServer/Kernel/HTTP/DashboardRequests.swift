import NodeFiles

/// Connects the requests for the dashboard's link with the ``HTTPService`` that can provide it.
actor DashboardRequests {
  private enum State {
    case idle(waiting: [CheckedContinuation<AccessFile, any Error>])
    case serving(AccessFile)
    case stopped
  }

  /// Has an element whenever somebody begins to wait for the listener.
  nonisolated let starts: AsyncStream<Void>
  private let start: AsyncStream<Void>.Continuation
  private var state = State.idle(waiting: [])

  init() { (starts, start) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1)) }

  /// The listener's address and token. The listener is started if it does not run yet.
  func access() async throws -> AccessFile {
    switch state {
    case .serving(let access): return access
    case .stopped: throw Self.stopping
    case .idle(let waiting):
      if waiting.isEmpty { start.yield() }
      return try await withCheckedThrowingContinuation { state = .idle(waiting: waiting + [$0]) }
    }
  }

  func didStart(_ access: AccessFile) { enter(.serving(access), answering: .success(access)) }

  /// The next request tries again.
  func didFail(_ error: any Error) {
    enter(.idle(waiting: []), answering: .failure(Problem.notNow("The dashboard did not start", "\(error)")))
  }

  func didStop() { enter(.stopped, answering: .failure(Self.stopping)) }

  private static var stopping: Problem { .notNow("The dashboard did not start", "The node is stopping.") }

  private func enter(_ next: State, answering result: Result<AccessFile, any Error>) {
    if case .idle(let waiting) = state {
      for request in waiting { request.resume(with: result) }
    }
    state = next
  }
}
