extension Task where Failure == Never {
  /// The task's result; nil if that takes longer. The task continues either way.
  func value(within limit: Duration) async -> Success? {
    let (results, continuation) = AsyncStream<Success>.makeStream()
    Task<Void, Never> { continuation.yield(await value) }
    let timeout = Task<Void, any Error> {
      try await Task<Never, Never>.sleep(for: limit)
      continuation.finish()
    }
    defer { timeout.cancel() }
    for await result in results { return result }
    return nil
  }
}
