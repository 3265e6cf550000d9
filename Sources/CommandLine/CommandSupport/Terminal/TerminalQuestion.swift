import Dispatch
import Foundation

/// Asks the person at the terminal a question.
package enum TerminalQuestion {
  private static let queue = DispatchQueue(label: "p2pnode.question")

  /// Shows `text` and waits for a line. Everything but `y` and `yes` means no, also ^D, and ^C where it cancels a command.
  /// Pasted lines are no answer.
  package static func ask(_ text: String) async -> Bool {
    BracketedPaste.set(isOn: true)
    defer { BracketedPaste.set(isOn: false) }
    var answer = await line("\(text) [y/N]")
    guard answer?.contains(BracketedPaste.start) == true else { return isYes(answer ?? "") }
    var prompt: String? = "The pasted text is no answer, and was discarded. Type y or n:"
    while answer?.contains(BracketedPaste.end) == false { answer = await read(after: prompt.take()) }
    return isYes(answer?.components(separatedBy: BracketedPaste.end).last ?? "")
  }

  /// Shows `prompt` and waits for a line that is typed after that; nil for ^D, and for ^C where it cancels a command.
  package static func line(_ prompt: String) async -> String? {
    if User.computer.discardInput() {
      Terminal.write("What was typed or pasted before this question has been discarded.", to: .output)
    }
    return await read(after: prompt)
  }

  private static func read(after prompt: String?) async -> String? {
    let wake = WakePipe()
    return await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        queue.async {
          let text = prompt.map { Terminal.wrapped($0, for: .output) + " " } ?? ""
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
