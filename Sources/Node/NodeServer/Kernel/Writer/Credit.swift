import Synchronization
import Transport

/// The part of its connection's window that one received message uses. It is returned when all work that the message
/// caused is done, so a node that verifies or writes more slowly than a peer sends slows that peer down.
final class Credit: Sendable {
  /// The connection over which the message came.
  let connection: Connection
  private let byteCount: Int
  private let holders: Atomic<Int>

  /// The credit of a message that the writer takes in `pieces` pieces; each of them releases it once.
  init(connection: Connection, byteCount: Int, pieces: Int) {
    self.connection = connection
    self.byteCount = byteCount
    holders = Atomic(pieces)
  }

  /// Notes one more piece of work that the message has caused.
  func hold() { holders.add(1, ordering: .sequentiallyConsistent) }

  /// Notes that one piece of work is done; the last one returns the credit to the connection.
  func release() {
    let isLast = holders.subtract(1, ordering: .sequentiallyConsistent).newValue == 0
    if isLast { connection.consumed(byteCount) }
  }
}
