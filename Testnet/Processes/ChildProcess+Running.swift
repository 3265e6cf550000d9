import Foundation
import Subprocess

extension ChildProcess {
  /// Runs a program from the path to its end, without input. Cancellation does not stop it, so cleanup can rely on it.
  ///
  /// - Returns: what it wrote, without blanks and line breaks at the ends.
  @discardableResult
  public static func run(_ words: [String], within limit: Duration = .seconds(60)) async throws(ProcessError) -> String
  {
    // A file rather than a pipe, since a daemon that the program starts may keep writing.
    let log = ProcessLog(path: NSTemporaryDirectory() + "p2pnode-output-\(UUID())")
    defer { unlink(log.path) }
    let file = try log.open()
    defer { try? file.close() }

    let running = Task { try await runToEnd(words, output: file.fileDescriptor) }
    let deadline = Task {
      try await Task.sleep(for: limit)
      running.cancel()
    }
    defer { deadline.cancel() }
    let command = words.joined(separator: " ")
    switch await running.result {
    case .success(.status(0)):
      let bytes = FileManager.default.contents(atPath: log.path) ?? Data()
      return String(decoding: bytes, as: UTF8.self).trimmingCharacters(in: .whitespacesAndNewlines)
    case _ where running.isCancelled: throw .failed(command, exit: nil, tail: log.tail(lines: 3))
    case .success(let exit): throw .failed(command, exit: exit, tail: log.tail(lines: 3))
    case .failure(let error): throw .spawn(executable: command, reason: "\(error)")
    }
  }

  private static func runToEnd(_ words: [String], output: Int32) async throws -> Exit {
    var options = PlatformOptions()
    // In a group of its own, ^C does not interrupt it.
    options.processGroupID = 0
    let stream = FileDescriptorOutput.fileDescriptor(.init(rawValue: output), closeAfterSpawningProcess: false)
    let result = try await Subprocess.run(
      .path("/usr/bin/env"), arguments: Arguments(words), platformOptions: options, output: stream, error: stream)
    return switch result.terminationStatus {
    case .exited(let status): .status(status)
    case .signaled(let signal): .signal(signal)
    }
  }
}
