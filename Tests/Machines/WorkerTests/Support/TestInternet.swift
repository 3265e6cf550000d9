import Foundation
import NodeProcesses
import Testing

/// A network without a way out, in which a worker's leases find servers at 11.0.0.x.
final class TestInternet: Sendable {
  private let process: ChildProcess
  /// Stays open, because unbuffered Python writes the newline separately and would die of a closed pipe.
  private let pipe = Pipe()
  /// The words that run a program in it.
  let launcher: [String]

  init() async throws {
    process = try ChildProcess(
      executable: "/usr/bin/env", arguments: ["unshare", "--net", Containers.internet],
      environment: ProcessInfo.processInfo.environment, output: pipe.fileHandleForWriting)
    let line = try await blocking { [pipe] in String(decoding: pipe.fileHandleForReading.availableData, as: UTF8.self) }
    let id = try #require(Int(line.trimmingCharacters(in: .newlines)), "\(line)")
    launcher = ["nsenter", "--net=/proc/\(id)/ns/net"]
  }

  deinit { process.closeInput() }
}
