import CommandSupport
import Foundation
import NodeAPI
import TaskFiles

/// A `.env` file: lines of `NAME=VALUE`, with comments, quotes and an optional `export`.
enum EnvironmentFile {
  static func read(_ path: UserPath) throws -> [String: String] {
    let bytes = try User.computer.read(path, limit: TaskFile.maximumBytes)
    let text = PlainText.string(bytes)
    var variables: [String: String] = [:]
    for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
      guard line.wholeMatch(of: /\s*(?:#.*)?/) == nil else { continue }
      // The line is not shown, since it may have a secret.
      guard let match = line.wholeMatch(of: /\s*(?:export\s+)?(\w+)\s*=\s*(.*?)\s*/), let value = unquoted(match.2)
      else {
        throw CommandFailure("line \(index + 1) of \(path.quoted) is not of the form NAME=VALUE")
      }
      variables[String(match.1)] = value
    }
    return variables
  }

  /// Nil if a quote is not closed.
  private static func unquoted(_ text: Substring) -> String? {
    if let match = text.wholeMatch(of: /'([^']*)'\s*(?:#.*)?/) { return String(match.1) }
    if let match = text.wholeMatch(of: /"((?:[^"\\]|\\.)*)"\s*(?:#.*)?/) {
      return String(match.1.replacing(/\\([n"\\])/) { $0.1 == "n" ? "\n" : $0.1 })
    }
    guard !text.hasPrefix("\""), !text.hasPrefix("'") else { return nil }
    return String(text.replacing(/\s+#.*/, with: ""))
  }
}
