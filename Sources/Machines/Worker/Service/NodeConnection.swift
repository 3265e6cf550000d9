import Foundation
import WorkerProtocol

/// A connection from the node: lines of JSON, and for a stream bytes after them.
final class NodeConnection: Sendable {
  let descriptor: Int32
  /// The process at the other end; nil if the kernel does not say, as for one in another namespace.
  private let peerProcess: pid_t?
  private let writer = DispatchQueue(label: "p2pnode.worker.reports")

  /// The longest line that the node may send; a setup has at most half of it.
  static let longestLine = 262_144

  init(_ descriptor: Int32) {
    self.descriptor = descriptor
    peerProcess = SocketFile.peerProcess(of: descriptor).flatMap { $0 > 0 ? $0 : nil }
    // A node that does not read its reports loses the connection, and asks again.
    setTimeout(SO_SNDTIMEO, of: descriptor, seconds: 10)
  }

  deinit { close(descriptor) }

  /// Two processes that the kernel does not name may be different ones.
  func hasSamePeer(as other: NodeConnection) -> Bool { peerProcess != nil && peerProcess == other.peerProcess }

  /// Lets a program that writes here wait for as long as the node does not read.
  func waitForReader() { setTimeout(SO_SNDTIMEO, of: descriptor, seconds: 0) }

  /// The next line; nil at the end, and when it is too long.
  ///
  /// - Parameter isLast: whether other bytes may follow the line, which are then left in the socket.
  func line(isLast: Bool, from buffer: inout [UInt8]) -> [UInt8]? {
    while true {
      if let end = buffer.firstIndex(of: 0x0A) {
        defer { buffer.removeFirst(end + 1) }
        return Array(buffer[..<end])
      }
      guard buffer.count < Self.longestLine else { return nil }
      var part = [UInt8](repeating: 0, count: 16_384)
      var count = recv(descriptor, &part, part.count, isLast ? Int32(MSG_PEEK) : 0)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return nil }
      if isLast {
        let length = part[..<count].firstIndex(of: 0x0A).map { $0 + 1 } ?? count
        count = recv(descriptor, &part, length, 0)
        guard count == length else { return nil }
      }
      buffer += part[..<count]
    }
  }

  /// Sends a document without waiting for the node to read it.
  func send(_ document: some Encodable & Sendable) { writer.async { self.put(document) } }

  /// Sends a document before it returns.
  func put(_ document: some Encodable) {
    guard let line = try? WorkerJSON.line(document) else { return }
    put(bytes: line)
  }

  /// Sends bytes before it returns.
  func put(bytes: [UInt8]) {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return end() }
      rest = rest.dropFirst(count)
    }
  }

  /// Ends what this side says, and waits until the node has closed: it may lose what it has not read by then.
  func finish() {
    shutdown(descriptor, Int32(SHUT_WR))
    setTimeout(SO_RCVTIMEO, of: descriptor, seconds: 600)
    var rest = [UInt8](repeating: 0, count: 16_384)
    while true {
      let count = recv(descriptor, &rest, rest.count, 0)
      guard count > 0 || count < 0 && errno == EINTR else { return }
    }
  }

  /// Ends the connection; a thread that reads from it returns.
  func end() { shutdown(descriptor, Int32(SHUT_RDWR)) }
}

/// Sets a socket's `SO_SNDTIMEO` or `SO_RCVTIMEO`. Zero seconds mean no limit.
func setTimeout(_ option: Int32, of socket: Int32, seconds: Int) {
  var limit = timeval(tv_sec: seconds, tv_usec: 0)
  setsockopt(socket, SOL_SOCKET, option, &limit, socklen_t(MemoryLayout<timeval>.size))
}
