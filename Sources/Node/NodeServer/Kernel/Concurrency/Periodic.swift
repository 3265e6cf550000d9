import ServiceLifecycle

/// Repeats a service's work.
enum Periodic {
  /// The pace of the node whose services are running.
  @TaskLocal static var pace: Pace = Pace()

  /// Runs `action` after each pause until the node stops.
  ///
  /// It does not wait for the action when the node stops: the action may be waiting for a command or a failing disk.
  ///
  /// - Parameter startingNow: also runs it before the first pause.
  static func run(every pause: Duration, startingNow: Bool = false, _ action: @escaping @Sendable () async -> Void)
    async
  {
    let task = Task {
      if startingNow { await action() }
      while (try? await pace.pause(pause)) != nil { await action() }
    }
    try? await gracefulShutdown()
    task.cancel()
  }
}
