import Foundation
import NodeAPI
import NodeClient
import NodeCrypto
import NodeServer
import Programs

/// Starts a node that belongs to no terminal, for a command that needs one.
struct BackgroundNode {
  private static let pause = Duration.milliseconds(100)
  /// A node with a long history needs a while to read it.
  private static let longestStart = Duration.seconds(300)

  let directory: DataDirectory

  private var client: NodeClient { NodeClient(dataDirectory: directory.path) }
  private var log: String { directory.path + "/node.log" }

  /// Starts the node unless it runs, and waits until it can trade. The passphrase is read only for a start.
  ///
  /// - Returns: whether it had to be started.
  func ensureRunning(passphrase: PassphraseSource) async throws -> Bool {
    if try await status() != nil { return false }
    guard access(directory.identityFile, F_OK) == 0 else {
      throw JobError("there is no node in \(directory.path). Join a market first: p2pnode join INVITATION")
    }
    let process = try start(with: try passphrase.read(opening: directory))
    let deadline = ContinuousClock.now + Self.longestStart
    while try await status()?.state != "running" {
      var exit: Int32 = 0
      guard waitpid(process, &exit, WNOHANG) == 0 else { throw JobError("the node did not start: \(lastLogLine)") }
      guard ContinuousClock.now < deadline else {
        throw JobError("the node has started, but cannot trade yet. `p2pnode status` says why.")
      }
      try await Task.sleep(for: Self.pause)
    }
    Terminal.write("Your node now runs in the background, and logs to \(log). To stop it: p2pnode stop", to: .error)
    return true
  }

  /// Nil if no node runs.
  private func status() async throws -> StatusDocument? {
    do { return try await client.status() } catch .noNode { return nil }
  }

  /// The passphrase goes through a pipe, so that it is in no file and no environment.
  private func start(with passphrase: SecretBytes) throws -> pid_t {
    guard let setsid = Program.find("setsid") else {
      throw JobError("setsid is not installed; get it with: apt install util-linux")
    }
    let output = open(log, O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0o600)
    guard output >= 0 else { throw JobError("\(log) cannot be written: \(String(cString: strerror(errno)))") }
    defer { close(output) }
    let input = Pipe()
    try passphrase.withBytes { try input.fileHandleForWriting.write(contentsOf: $0) }
    try input.fileHandleForWriting.close()

    let path = URL(fileURLWithPath: directory.path).path
    let arguments = [
      SSHHosts.program, "run", "--data", path, "--passphrase-file", "/dev/stdin", "--log-format", "human",
    ]
    let streams = [input.fileHandleForReading.fileDescriptor, output, output]
    // The leader of a process group would make setsid fork, and the node would no longer be this process's child.
    return try withExtendedLifetime(input) {
      try Program.spawn(setsid, arguments, streams: streams, inOwnGroup: false).get()
    }
  }

  private var lastLogLine: String {
    let tail = (try? JobFolder.read(log, from: -4096)) ?? Data()
    let line = String(decoding: tail, as: UTF8.self).split(separator: "\n").last ?? "see \(log)"[...]
    return String(line.trimmingPrefix("error: "))
  }
}
