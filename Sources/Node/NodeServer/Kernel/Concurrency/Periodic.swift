import ServiceLifecycle

/// Repeats a service's work.
enum Periodic {
  /// Runs `action` after each pause until the node stops.
  ///
  /// It does not wait for the action when the node stops: the action may be waiting for a command or a failing disk.
  static func run(every pause: Duration, _ action: @escaping @Sendable () async -> Void) async {
    let task = Task {
      while (try? await Task.sleep(for: pause)) != nil { await action() }
    }
    try? await gracefulShutdown()
    task.cancel()
  }
}
