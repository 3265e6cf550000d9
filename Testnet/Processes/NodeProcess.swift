/// One `p2pnode run`: the process and the log file of its output.
public final class NodeProcess: Sendable {
  /// The path of the log.
  public let log: String
  private let child: ChildProcess

  /// Starts the node of a data directory.
  ///
  /// - Parameters:
  ///   - listen: where it accepts peers.
  ///   - peers: addresses that it dials first.
  ///   - log: the log file, to which the output is appended; it is created when missing.
  ///   - launcher: a command that becomes the node, such as one that enters a namespace.
  public init(
    executable: String, directory: String, listen: String, peers: [String], environment: [String: String], log: String,
    launcher: [String] = []
  ) throws(ProcessError) {
    self.log = log
    let output = try ProcessLog(path: log).open()
    let arguments =
      ["run", "--data", directory, "--listen", listen, "--log-format", "human", "--stop-with-stdin"]
      + peers.flatMap { ["--peer", $0] }
    let command = launcher + [executable] + arguments
    child = try ChildProcess(
      executable: command[0], arguments: Array(command.dropFirst()), environment: environment, output: output)
  }

  /// The process's id.
  public var identifier: Int32 { child.identifier }

  /// How the process ended; nil while it runs.
  public var exit: ChildProcess.Exit? { child.exit }

  /// Ends the process's standard input, which tells the node to stop.
  public func closeInput() { child.closeInput() }

  /// Sends `signal`, unless the process has ended.
  public func send(_ signal: Int32) { child.send(signal) }

  /// Waits until the process ends, at most for `limit`. Cancellation does not end the wait.
  public func waitForExit(atMost limit: Duration) async -> ChildProcess.Exit? {
    await child.waitForExit(atMost: limit)
  }

  /// The last lines of the log.
  public func logTail(lines: Int = 20) -> String { ProcessLog(path: log).tail(lines: lines) }
}
