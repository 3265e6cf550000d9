import Foundation

/// The process that listens at a worker's socket.
public struct WorkerListener {
  /// Linux's `struct ucred`, which Swift's Glibc module does not export.
  private struct PeerCredentials {
    var processID: pid_t = 0
    var userID: uid_t = 0
    var groupID: gid_t = 0
  }

  private static let longestStop = Duration.seconds(60)

  private let socket: String

  /// Whichever process listens at the path `socket`, now or later.
  public init(socket: String) { self.socket = socket }

  /// Nil if nothing listens. The kernel gives the id, so it is never that of a process from before a reboot.
  public var processID: pid_t? {
    get throws {
      guard let connection = try SocketFile.connection(to: socket) else { return nil }
      defer { close(connection) }
      var peer = PeerCredentials()
      var size = socklen_t(MemoryLayout<PeerCredentials>.size)
      guard getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 else {
        throw StorageError(errno: errno, socket)
      }
      // The kernel says 0 for a process in another PID namespace.
      guard peer.processID > 0 else { throw StorageError("the worker at \(socket) runs in another container") }
      return peer.processID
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
