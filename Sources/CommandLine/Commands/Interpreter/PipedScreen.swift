import CommandSupport

/// Standard output as a ``LiveScreen``, where it is no terminal. It gets each answer that differs from the one before.
struct PipedScreen: LiveScreen {
  private static let pause: Duration = .milliseconds(100)

  func show(
    title: String, changes: @escaping @Sendable (@escaping @Sendable () -> Void) async -> Void,
    frame: @escaping @Sendable (_ rows: Int) async -> String
  ) async {
    let (wakes, waker) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
    // A stream of events begins with a reset, which brings the first answer.
    let listener = Task { await changes { waker.yield() } }
    defer { listener.cancel() }
    var shown: String?
    for await _ in wakes {
      let text = await frame(.max)
      guard text == shown || Terminal.show(text, to: .output) else { return }
      shown = text
      try? await Task.sleep(for: Self.pause)
    }
  }
}
