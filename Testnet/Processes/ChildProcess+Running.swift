import Foundation

extension ChildProcess {
  /// Runs a program of the path to its end, without input.
  ///
  /// - Returns: what it wrote, without blanks and line breaks at the ends.
  @discardableResult
  public static func run(_ words: [String], within limit: Duration = .seconds(60)) async throws(ProcessError) -> String
  {
    let log = ProcessLog(path: NSTemporaryDirectory() + "p2pnode-output-\(UUID())")
    defer { unlink(log.path) }
    let child = try ChildProcess(
      executable: "/usr/bin/env", arguments: words, environment: ProcessInfo.processInfo.environment,
      output: try log.open())
    child.closeInput()
    let exit = await child.waitForExit(atMost: limit)
    child.send(SIGKILL)
    guard exit == .status(0) else { throw .failed(words.joined(separator: " "), exit: exit, tail: log.tail(lines: 3)) }
    let bytes = FileManager.default.contents(atPath: log.path) ?? Data()
    return String(decoding: bytes, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
  }
}
