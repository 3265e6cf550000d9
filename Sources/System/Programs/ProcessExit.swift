import Foundation

/// How a child process ended.
public enum ProcessExit: Hashable, Sendable, CustomStringConvertible {
  /// It exited with this status.
  case status(Int32)
  /// This signal killed it.
  case signal(Int32)

  private static let signalNames: [Int32: String] = [
    SIGHUP: "SIGHUP", SIGINT: "SIGINT", SIGQUIT: "SIGQUIT", SIGILL: "SIGILL", SIGTRAP: "SIGTRAP", SIGABRT: "SIGABRT",
    SIGBUS: "SIGBUS", SIGFPE: "SIGFPE", SIGKILL: "SIGKILL", SIGUSR1: "SIGUSR1", SIGSEGV: "SIGSEGV", SIGUSR2: "SIGUSR2",
    SIGPIPE: "SIGPIPE", SIGALRM: "SIGALRM", SIGTERM: "SIGTERM", SIGSTKFLT: "SIGSTKFLT", SIGXCPU: "SIGXCPU",
    SIGXFSZ: "SIGXFSZ", SIGVTALRM: "SIGVTALRM", SIGPROF: "SIGPROF", SIGIO: "SIGIO", SIGPWR: "SIGPWR", SIGSYS: "SIGSYS",
  ]

  /// Waits for a child to end and reaps it, after which its process id may be reused.
  ///
  /// - Returns: nil if `child` is not a child of this process, or has already been reaped.
  package static func reap(_ child: pid_t) -> ProcessExit? {
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0 {
      guard errno == EINTR else { return nil }
    }
    let signal = status & 0x7F
    return signal == 0 ? .status(status >> 8 & 0xFF) : .signal(signal)
  }

  /// Like ``reap(_:)``, on a thread of its own. Cancellation does not end the wait.
  package static func of(_ child: pid_t) async -> ProcessExit? {
    await withCheckedContinuation { continuation in
      Thread.detachNewThread { continuation.resume(returning: reap(child)) }
    }
  }

  /// `status 3` or `signal SIGKILL`, to follow "ended with".
  public var description: String {
    switch self {
    case .status(let status): "status \(status)"
    case .signal(let signal): "signal \(Self.signalNames[signal] ?? String(signal))"
    }
  }
}
