import Leases
import NIOCore
import Records
import Synchronization

/// Sends the network file to nodes that are joining. Anyone who knows the network's id can ask, so the bytes per second
/// and the time per stream are limited.
final class NetworkFileServer: Sendable {
  /// How long a stream may take to receive the file.
  static let transferSeconds: Int64 = 20

  private let clock: NodeClock
  private let answer: ByteBuffer
  private let budget = Mutex(NetworkFileBudget())

  init(file: [UInt8], clock: NodeClock) {
    self.clock = clock
    var answer = ByteBuffer(integer: UInt32(file.count))
    answer.writeBytes(file)
    self.answer = answer
  }

  /// Answers a stream whose opening asked for the file, and closes it.
  ///
  /// - Throws: ``StreamError/refused(_:)`` if the budget is used up. Nothing has been sent then.
  func serve(on stream: any Channel) async throws {
    let now = clock.now
    guard budget.withLock({ $0.spend(bytes: answer.readableBytes, now: now) }) else {
      throw StreamError.refused("too many nodes are joining; try again in a minute, or ask another member")
    }
    let deadline = stream.eventLoop.scheduleTask(in: .seconds(Self.transferSeconds)) { stream.close(promise: nil) }
    stream.closeFuture.whenComplete { _ in deadline.cancel() }
    try await stream.writeMessage(StreamAnswer().encoded())
    try await stream.writeAndFlush(answer)
    // Waiting for the other side to close would hold one of the streams that leases need.
    try await stream.close(mode: .output)
    stream.close(promise: nil)
  }
}
