import Foundation

/// Runs a program that ends with its task, and with this process if that is killed.
package enum BackgroundProgram {
  private static let longestRun = Duration.seconds(7 * 86_400)

  /// - Parameter problem: called once a second. If it returns a reason, the program is killed.
  /// - Returns: what the program has written to standard output.
  package static func run(
    _ words: [String], input: [UInt8] = [], within limit: Duration? = nil,
    unless problem: (@Sendable () -> String?)? = nil
  ) async throws(Program.Failure) -> [UInt8] {
    let cancellation = Program.Cancellation()
    let result: Result<[UInt8], Program.Failure> = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        Thread.detachNewThread {
          let result = Result { () throws(Program.Failure) in
            try Program.output(
              of: "setpriv", ["--pdeathsig", "KILL"] + words, input: input, within: limit ?? longestRun,
              cancellation: cancellation,
              unless: problem)
          }
          continuation.resume(returning: result)
        }
      }
    } onCancel: {
      cancellation.cancel()
    }
    return try result.get()
  }
}

extension String {
  /// A script as the input of a shell, which reads all of it first. So no command can take the rest for its own input.
  package var asShellInput: [UInt8] { Array("{\n\(self)\n} < /dev/null\n".utf8) }
}
