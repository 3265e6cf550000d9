import Foundation

/// Carries bytes between two sockets until both directions have ended.
enum StreamRelay {
  /// One direction.
  private struct Direction {
    let source: Int32
    let target: Int32
    var buffer = [UInt8](repeating: 0, count: 131_072)
    var waiting = 0..<0
    var isOver = false

    var wantsToRead: Bool { !isOver && waiting.isEmpty }
    var wantsToWrite: Bool { !waiting.isEmpty }

    /// Moves what can be moved without waiting; false when a socket has failed.
    mutating func move() -> Bool {
      if wantsToRead {
        let count = recv(source, &buffer, buffer.count, Int32(MSG_DONTWAIT))
        if count < 0 { return errno == EAGAIN || errno == EINTR }
        waiting = 0..<count
        if count == 0 {
          isOver = true
          shutdown(target, Int32(SHUT_WR))
        }
      }
      if wantsToWrite {
        let flags = Int32(MSG_DONTWAIT) | Int32(MSG_NOSIGNAL)
        let count = buffer.withUnsafeBytes { send(target, $0.baseAddress! + waiting.lowerBound, waiting.count, flags) }
        if count < 0 { return errno == EAGAIN || errno == EINTR }
        waiting = waiting.dropFirst(count)
      }
      return true
    }
  }

  /// What to wait for. A socket of which nothing is wanted is left out, since it would report its end again and again.
  private static func wanted(_ socket: Int32, reading: Bool, writing: Bool) -> pollfd {
    let events = (reading ? POLLIN : 0) | (writing ? POLLOUT : 0)
    return pollfd(fd: events == 0 ? -1 : socket, events: Int16(events), revents: 0)
  }

  /// Blocks the calling thread until the end.
  static func run(between first: Int32, and second: Int32) {
    var there = Direction(source: first, target: second)
    var back = Direction(source: second, target: first)
    while !(there.isOver && back.isOver) {
      var sockets = [
        wanted(first, reading: there.wantsToRead, writing: back.wantsToWrite),
        wanted(second, reading: back.wantsToRead, writing: there.wantsToWrite),
      ]
      guard poll(&sockets, 2, -1) > 0 || errno == EINTR else { return }
      guard there.move(), back.move() else { return }
    }
  }
}
