import Foundation
import NodeAPI
import NodeFiles
import TaskFiles

/// The computer of a user who has the node.
struct NodesComputer: UsersComputer {
  /// The longest line that a terminal delivers.
  private static let maximumLineBytes: Int = 4096

  var words: [String] { Array(CommandLine.arguments.dropFirst()) }
  var session: RemoteSession? { nil }
  var isInteractive: Bool { isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1 }

  func columns(of stream: Terminal.Stream) -> Int? {
    isatty(stream.descriptor) == 1 ? Terminal.size(of: stream).columns : nil
  }

  /// Bytes are read one by one, so that what follows the line is left to the console.
  func readLine(until wake: WakePipe) -> String? {
    var line: [UInt8] = []
    while let byte = wake.nextInputByte() {
      if byte == 0x0A { return String(decoding: line, as: UTF8.self) }
      if line.count < Self.maximumLineBytes { line.append(byte) }
    }
    return nil
  }

  func environment(for words: [String]) -> [String: String] {
    ProcessInfo.processInfo.environment.merging(InheritedToken.asVariable) { own, _ in own }
  }

  func upload(_ file: inout TaskFile, variables: [String: String], to directory: DataDirectory) -> Upload? { nil }

  func download(resultsOf job: String) {}

  func logIn(to lease: LeaseDocument, _ words: [String], advice: String?, _ hosts: SSHHosts) async throws -> Never {
    try await hosts.logIn(to: lease, words, advice: advice)
  }

  func open(_ tunnel: ToolTunnel) async throws { try await tunnel.run() }
}
