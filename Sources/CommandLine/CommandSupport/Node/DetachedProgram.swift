import Files
import Foundation
import NodeCrypto
import NodeFiles
import Programs
import SystemPackage

/// Another `p2pnode` process, which belongs to no terminal and outlives this one.
package struct DetachedProgram {
  private let process: pid_t

  /// - Parameters:
  ///   - log: the file that gets its output. It is emptied first.
  ///   - secret: what it reads from standard input. It goes through a pipe, so it is in no file and no environment.
  ///   - owner: the user that it runs as; nil for this process's own.
  package init(_ arguments: [String], log: String, secret: SecretBytes? = nil, as owner: SystemAccount? = nil) throws {
    guard let setsid = Program.find("setsid") else {
      throw CommandFailure("setsid is not installed. Install it with: sudo apt install util-linux")
    }
    let otherUser = owner.flatMap { $0.userID == geteuid() ? nil : $0 }
    // The other user has to own the pipe, to open it again as /dev/stdin.
    let (input, output) = try otherUser?.acting { try Self.streams(log: log) } ?? Self.streams(log: log)
    defer { close(output) }
    try secret?.withBytes { try input.fileHandleForWriting.write(contentsOf: $0) }
    try input.fileHandleForWriting.close()

    let becoming = otherUser.map {
      ["setpriv", "--reuid", "\($0.userID)", "--regid", "\($0.groupID)", "--init-groups", "--reset-env"]
    }
    let words = (becoming ?? []) + [Program.ownPath] + arguments
    let streams = [input.fileHandleForReading.fileDescriptor, output, output]
    // The leader of a process group would make setsid fork, and the program would no longer be this process's child.
    process = try withExtendedLifetime(input) {
      try Program.spawn(setsid, words, streams: streams, inOwnGroup: false).get()
    }
  }

  package var hasEnded: Bool {
    var status: Int32 = 0
    return waitpid(process, &status, WNOHANG) != 0
  }

  /// Why a program with that log has ended.
  package static func lastLine(of log: String) -> String {
    let tail = (try? JobFolder.read(log, from: -4096)) ?? Data()
    guard let line = String(decoding: tail, as: UTF8.self).split(separator: "\n").last else { return "see \(log)" }
    return String(line.trimmingPrefix("error: "))
  }

  private static func streams(log: String) throws -> (input: Pipe, output: Int32) {
    return (Pipe(), try FileDescriptor(opening: log, .writeOnly, [.create, .truncate, .append]).rawValue)
  }
}
