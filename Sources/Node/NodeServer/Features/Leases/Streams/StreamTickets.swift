import Leases
import NIOCore
import NodeCrypto
import Synchronization

/// Streams that this node has asked others to open, because it cannot reach them: each waits for the one that names its
/// ticket.
final class StreamTickets: Sendable {
  /// How long the other node may take to open the stream.
  static let seconds: Int64 = 15
  /// How many streams may be waited for.
  static let maximum = 64

  private struct Waiting {
    let node: NodeID
    let promise: EventLoopPromise<any Channel>
  }

  private let ask: @Sendable (NodeID, StreamTicket) async -> Bool
  private let eventLoop: any EventLoop
  private let waiting = Mutex<[StreamTicket: Waiting]>([:])

  /// - Parameters:
  ///   - eventLoop: measures the time.
  ///   - ask: asks a node for a stream with a ticket; false when there is no way to ask it.
  init(eventLoop: any EventLoop, ask: @escaping @Sendable (NodeID, StreamTicket) async -> Bool) {
    self.eventLoop = eventLoop
    self.ask = ask
  }

  /// Asks a node for a stream, and waits for it.
  ///
  /// - Returns: the stream; nil when the node cannot be asked.
  func request(from node: NodeID) async throws -> (any Channel)? {
    guard let ticket = StreamTicket(bytes: Sodium.randomBytes(count: StreamTicket.byteCount)) else { return nil }
    let promise = eventLoop.makePromise(of: (any Channel).self)
    let isWaiting = waiting.withLock { waiting in
      guard waiting.count < Self.maximum else { return false }
      waiting[ticket] = Waiting(node: node, promise: promise)
      return true
    }
    guard isWaiting else {
      promise.fail(StreamError.closed)
      throw StreamError.refused("\(Self.maximum) streams are waited for already")
    }
    let deadline = eventLoop.scheduleTask(in: .seconds(Self.seconds)) {
      self.take(ticket)?.promise.fail(StreamError.silent(seconds: Self.seconds))
    }
    defer { deadline.cancel() }
    guard await ask(node, ticket) else {
      take(ticket)?.promise.fail(StreamError.closed)
      return nil
    }
    return try await promise.futureResult.get()
  }

  /// Gives a stream with a ticket to whoever waits for it, and closes one that nobody waits for.
  func arrived(_ stream: any Channel, from node: NodeID, with ticket: StreamTicket) {
    let found = waiting.withLock { waiting in
      waiting[ticket]?.node == node ? waiting.removeValue(forKey: ticket) : nil
    }
    if let found { found.promise.succeed(stream) } else { stream.close(promise: nil) }
  }

  private func take(_ ticket: StreamTicket) -> Waiting? { waiting.withLock { $0.removeValue(forKey: ticket) } }
}
