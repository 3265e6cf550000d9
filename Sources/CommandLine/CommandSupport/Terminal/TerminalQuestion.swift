import Dispatch
import Foundation
import NodeAPI

/// Asks the person at the terminal a question.
package enum TerminalQuestion {
  private static let queue = DispatchQueue(label: "p2pnode.question")

  /// Shows `text` and waits for a line. Everything but `y` and `yes` means no, also ^D, and ^C where it cancels a command.
  package static func ask(_ text: String) async -> Bool { isYes(await line("\(text) [y/N]") ?? "") }

  /// Shows `prompt` and waits for a line; nil for ^D, and for ^C where it cancels a command.
  package static func line(_ prompt: String) async -> String? {
    let wake = WakePipe()
    return await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        queue.async {
          let text = Terminal.wrapped(prompt, for: .output) + " "
          try? FileHandle.standardOutput.write(contentsOf: Data(text.utf8))
          let answer = User.computer.readLine(until: wake)
          // The cursor is still behind the question.
          if answer == nil { Terminal.write("", to: .output) }
          continuation.resume(returning: answer)
        }
      }
    } onCancel: {
      wake.wake()
    }
  }

  /// Whether a typed line says yes.
  package static func isYes(_ answer: String) -> Bool {
    ["y", "yes"].contains(answer.trimmingCharacters(in: .whitespacesAndNewlines).lowercased())
  }
}
