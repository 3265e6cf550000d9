import Glibc
import ServiceLifecycle
import UnixSignals

/// Reloads the configuration when the process gets SIGHUP, unless the signal means that its terminal was closed.
struct HangupListener: Service {
  let reloader: ConfigurationReloader
  let hangups: UnixSignalsSequence
  let terminalIsGone: @Sendable () -> Void

  private let hadTerminal = Self.hasTerminal

  func run() async throws {
    for await _ in hangups.cancelOnGracefulShutdown() {
      if hadTerminal, !Self.hasTerminal {
        terminalIsGone()
      } else {
        await reloader.reload()
      }
    }
  }

  /// Whether standard error is a terminal that is still open.
  private static var hasTerminal: Bool {
    var attributes = termios()
    return tcgetattr(STDERR_FILENO, &attributes) == 0
  }
}
