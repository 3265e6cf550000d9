import Foundation
import Subprocess

/// `p2pnode console` as a child process on this process's terminal. It stays in the terminal's foreground group, since it
/// could not read from the terminal in another.
enum ConsoleProcess {
  /// Runs the console of the node in `directory` until it ends. Cancellation ends the console and restores the terminal.
  static func run(executable: String, directory: String) async throws(TestnetError) {
    var settings = termios()
    let hasSettings = tcgetattr(STDIN_FILENO, &settings) == 0
    defer { if hasSettings { tcsetattr(STDIN_FILENO, TCSADRAIN, &settings) } }
    var options = PlatformOptions()
    options.teardownSequence = [.gracefulShutDown(allowedDurationToNextStep: .seconds(5))]
    do {
      _ = try await Subprocess.run(
        .path(.init(executable)), arguments: ["console", "--data", directory], platformOptions: options,
        input: .currentStandardInput, output: .currentStandardOutput, error: .currentStandardError)
    } catch {
      if !Task.isCancelled { throw .console(reason: "\(error)") }
    }
  }
}
