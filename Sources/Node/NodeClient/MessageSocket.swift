import Foundation
import NodeAPI

/// Sends and receives lines of JSON on a connected socket, whose descriptor its creator keeps open.
package struct MessageSocket: Sendable {
  private let descriptor: Int32

  package init(descriptor: Int32) { self.descriptor = descriptor }

  /// If the other side has gone, the next `receive` says so.
  package func send(_ message: some Encodable) throws {
    let line = Array(try NodeJSON.encode(message)) + [UInt8(ascii: "\n")]
    Glibc.send(descriptor, line, line.count, Int32(MSG_NOSIGNAL))
  }

  /// The next message; nil once the other side has gone.
  package func receive<Message: Decodable>(_ type: Message.Type) async throws -> Message? {
    let line = await withCheckedContinuation { continuation in
      Thread.detachNewThread { continuation.resume(returning: readLine()) }
    }
    return try line.map { try NodeJSON.decode(type, from: $0) }
  }

  /// Messages are few and short, so reading byte by byte saves keeping a buffer.
  private func readLine() -> Data? {
    var line = Data()
    var byte: UInt8 = 0
    while byte != UInt8(ascii: "\n") {
      let count = read(descriptor, &byte, 1)
      if count < 0, errno == EINTR { continue }
      guard count == 1 else { return nil }
      line.append(byte)
    }
    return line
  }
}
