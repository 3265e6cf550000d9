import Foundation
import GPUChecks
import Programs
import WorkerProtocol

/// The service `speed` as a child process, for a trial that plays the renter.
struct SpeedProcess {
  private let connection: NodeConnection
  private let child: pid_t

  init(_ command: [String]) throws {
    var ends: [Int32] = [0, 0]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0 else {
      throw StorageError(errno: errno, "a socket for the speed test")
    }
    connection = NodeConnection(ends[0])
    defer { close(ends[1]) }
    child = try Program.spawn(command[0], Array(command.dropFirst()), streams: [ends[1], ends[1], STDERR_FILENO]).get()
  }

  func reply(to request: SpeedRequest, withinSeconds seconds: Int64) -> SpeedAttempt.Reply {
    connection.put(request)
    var waiting = pollfd(fd: connection.descriptor, events: Int16(POLLIN), revents: 0)
    guard poll(&waiting, 1, Int32(seconds * 1000)) != 0 else { return .silence }
    var buffer: [UInt8] = []
    let line = connection.line(isLast: true, from: &buffer)
    return line.flatMap { try? .answer(WorkerJSON.decode(from: $0)) } ?? .broken
  }

  /// Returns when the GPUs are free again.
  func end() {
    kill(child, SIGKILL)
    _ = ProcessExit.reap(child)
  }
}
