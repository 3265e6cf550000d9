import CommandSupport
import Foundation

/// The questions of `provide`. With `--yes`, each gets its suggested answer without being asked.
struct SetupDialog {
  let acceptsDefaults: Bool

  func say(_ text: String) { Terminal.write(text, to: .output) }

  func confirm(_ question: String) async -> Bool {
    if acceptsDefaults { return true }
    return await TerminalQuestion.ask(question)
  }

  /// Asks until `read` accepts the answer, and shows why it has refused one.
  ///
  /// - Parameter suggestion: what an empty answer means.
  func ask<Value>(_ question: String, suggestion: String? = nil, read: (String) throws -> Value) async throws -> Value {
    if acceptsDefaults, let suggestion { return try read(suggestion) }
    let prompt = question + (suggestion.map { " [\($0)]" } ?? "") + ":"
    while true {
      guard let line = await TerminalQuestion.line(prompt) else { throw CommandFailure("the setup was cancelled") }
      let typed = line.trimmingCharacters(in: .whitespacesAndNewlines)
      guard let answer = typed.isEmpty ? suggestion : typed else { continue }
      do { return try read(answer) } catch { say("\(error)") }
    }
  }
}
