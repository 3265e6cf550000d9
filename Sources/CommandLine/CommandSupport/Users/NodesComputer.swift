import Foundation
import NodeFiles

/// The computer of a user who has the node.
package struct NodesComputer: UsersComputer {
  /// The longest line that a terminal delivers.
  private static let maximumLineBytes: Int = 4096

  package init() {}

  package var words: [String] { Array(CommandLine.arguments.dropFirst()) }
  package var session: RemoteSession? { nil }
  package var isInteractive: Bool { isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1 }

  package func columns(of stream: Terminal.Stream) -> Int? {
    isatty(stream.descriptor) == 1 ? Terminal.size(of: stream).columns : nil
  }

  package func discardInput() -> Bool {
    guard isInteractive else { return false }
    defer { tcflush(STDIN_FILENO, TCIFLUSH) }
    return Terminal.hasInput()
  }

  /// Bytes are read one by one, so that what follows the line is left to the console.
  package func readLine(until wake: WakePipe) -> String? {
    var line: [UInt8] = []
    while let byte = wake.nextInputByte() {
      if byte == 0x0A { return String(decoding: line, as: UTF8.self) }
      if line.count < Self.maximumLineBytes { line.append(byte) }
    }
    return nil
  }

  package func environment(for words: [String]) -> [String: String] {
    ProcessInfo.processInfo.environment.merging(InheritedToken.asVariable) { own, _ in own }
  }

  package func download(resultsOf id: String, from source: ResultSource) {}
}
