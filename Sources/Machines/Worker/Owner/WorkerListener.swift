import Foundation

/// The process that listens at a worker's socket.
public struct WorkerListener {
  private static let longestStop = Duration.seconds(60)

  private let socket: String

  /// Whichever process listens at the path `socket`, now or later.
  public init(socket: String) { self.socket = socket }

  /// Nil if nothing listens. The kernel gives the id, so it is never that of a process from before a reboot.
  public var processID: pid_t? {
    get throws {
      guard let connection = try SocketFile.connection(to: socket) else { return nil }
      defer { close(connection) }
      guard let process = SocketFile.peerProcess(of: connection) else { throw StorageError(errno: errno, socket) }
      guard process > 0 else { throw StorageError("the worker at \(socket) runs in another container") }
      return process
    }
  }

  /// Stops the worker if one runs, and waits until it has gone. Its leases keep running.
  public func stop() async throws {
    guard let process = try processID else { return }
    kill(process, SIGTERM)
    let deadline = ContinuousClock.now + Self.longestStop
    while try processID == process {
      guard ContinuousClock.now < deadline else { throw StorageError("the worker at \(socket) does not stop") }
      try await Task.sleep(for: .milliseconds(100))
    }
  }
}
