import Foundation

/// Wakes a thread that waits in `poll`, by writing to a pipe.
package final class WakePipe: Sendable {
  /// The descriptor to poll; -1, which `poll` ignores, when the process has no descriptor left.
  package let descriptor: Int32
  private let writer: Int32

  package init() {
    var ends: [Int32] = [-1, -1]
    if pipe(&ends) == 0 {
      for end in ends {
        _ = fcntl(end, F_SETFD, FD_CLOEXEC)
        _ = fcntl(end, F_SETFL, O_NONBLOCK)
      }
    }
    (descriptor, writer) = (ends[0], ends[1])
  }

  deinit {
    guard descriptor >= 0 else { return }
    close(descriptor)
    close(writer)
  }

  /// Makes the descriptor readable.
  package func wake() {
    var byte: UInt8 = 0
    // A full pipe is already readable.
    _ = write(writer, &byte, 1)
  }

  /// Waits for the next byte of standard input; nil when the input ends, or once ``wake()`` has been called.
  package func nextInputByte() -> UInt8? {
    while true {
      var polled = [STDIN_FILENO, descriptor].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
      guard poll(&polled, 2, -1) >= 0 || errno == EINTR else { return nil }
      if polled[1].revents != 0 { return nil }
      guard polled[0].revents != 0 else { continue }
      var byte: UInt8 = 0
      let count = read(STDIN_FILENO, &byte, 1)
      if count < 0, errno == EINTR { continue }
      return count == 1 ? byte : nil
    }
  }

  /// Makes the descriptor unreadable again.
  package func clear() {
    var bytes = [UInt8](repeating: 0, count: 64)
    while read(descriptor, &bytes, bytes.count) > 0 {}
  }
}
