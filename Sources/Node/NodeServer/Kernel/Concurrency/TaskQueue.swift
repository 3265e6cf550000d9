/// Runs asynchronous work one piece at a time. An actor alone would start the next piece at the first `await`.
actor TaskQueue {
  private var last: Task<Void, Never>?

  func run<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
    let task = Task { [last] in
      await last?.value
      return try await work()
    }
    last = Task { _ = await task.result }
    return try await task.value
  }
}
