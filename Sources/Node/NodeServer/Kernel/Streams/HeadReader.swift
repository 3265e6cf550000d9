import Foundation
import NIOCore
import NodeAPI
import Transport

/// Reads what the other side of a channel says first, and leaves what follows to whoever reads next.
///
/// | state | event | next |
/// |---|---|---|
/// | reading | the head is complete | waiting: nothing is read |
/// | reading | end, error, deadline, too many bytes | failed |
/// | waiting | `read` of the next handler | gone: what came behind the head is delivered |
final class HeadReader<Head: Sendable>: ChannelDuplexHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer
  typealias OutboundIn = ByteBuffer

  private let parse: (inout ByteBuffer) throws -> Head?
  private var promise: EventLoopPromise<Head>?
  private let seconds: Int64
  private var deadline: Scheduled<Void>?
  private var held = ByteBuffer()
  private var hasReceivedAll = false
  private var isLeaving = false

  init(seconds: Int64, promise: EventLoopPromise<Head>, parse: @escaping (inout ByteBuffer) throws -> Head?) {
    self.seconds = seconds
    self.promise = promise
    self.parse = parse
  }

  func handlerAdded(context: ChannelHandlerContext) {
    deadline = context.eventLoop.assumeIsolated().scheduleTask(in: .seconds(seconds)) {
      self.finish(.failure(StreamError.silent(seconds: self.seconds)))
    }
    if context.channel.isActive { context.read() }
  }

  func channelActive(context: ChannelHandlerContext) {
    context.read()
    context.fireChannelActive()
  }

  func handlerRemoved(context: ChannelHandlerContext) { finish(.failure(StreamError.closed)) }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    var bytes = unwrapInboundIn(data)
    held.writeBuffer(&bytes)
    guard promise != nil else { return }
    do {
      if let head = try parse(&held) { finish(.success(head)) }
    } catch {
      finish(.failure(error))
    }
  }

  func channelReadComplete(context: ChannelHandlerContext) { if promise != nil { context.read() } }

  func read(context: ChannelHandlerContext) {
    guard promise == nil else { return }
    // Whoever reads next may ask again while it takes what was held.
    guard !isLeaving else { return context.read() }
    deliver(context: context)
    context.read()
    context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
  }

  func channelInactive(context: ChannelHandlerContext) {
    // The other side may have said all before the next handler has asked for it.
    if promise == nil, !isLeaving { deliver(context: context) }
    context.fireChannelInactive()
  }

  private func deliver(context: ChannelHandlerContext) {
    isLeaving = true
    if held.readableBytes > 0 {
      let bytes = exchange(&held, with: ByteBuffer())
      context.fireChannelRead(wrapInboundOut(bytes))
      context.fireChannelReadComplete()
    }
    if exchange(&hasReceivedAll, with: false) { context.fireUserInboundEventTriggered(ChannelEvent.inputClosed) }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard let event = event as? ChannelEvent, event == .inputClosed else {
      return context.fireUserInboundEventTriggered(event)
    }
    hasReceivedAll = true
    finish(.failure(StreamError.closed))
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    finish(.failure(error as? DisconnectReason == .closedByPeer ? StreamError.closed : error))
    context.fireErrorCaught(error)
  }

  private func finish(_ result: Result<Head, any Error>) {
    deadline?.cancel()
    promise.take()?.completeWith(result)
  }
}

/// The longest line of JSON. What is found on a machine with hundreds of GPUs fits.
private let maximumLineBytes = 64 << 10

extension ByteBuffer {
  /// Reads a line and drops its line break; nil while the line is incomplete.
  mutating func readLine() -> [UInt8]? {
    guard let end = readableBytesView.firstIndex(of: UInt8(ascii: "\n")) else { return nil }
    defer { moveReaderIndex(forwardBy: 1) }
    return readBytes(length: end - readerIndex)
  }
}

extension Channel {
  /// Waits for a line of JSON.
  ///
  /// - Parameter question: a line that is sent before. An answer with the end of the connection right behind it would
  ///   be lost if it came while nobody reads.
  func line<Document: Decodable & Sendable>(
    _ type: Document.Type, within seconds: Int64, after question: (some Encodable)? = Never?.none
  ) async throws -> Document {
    let question = try question.map { ByteBuffer(bytes: try NodeJSON.encode($0) + [UInt8(ascii: "\n")]) }
    return try await head(within: seconds, after: question) { bytes in
      guard let line = bytes.readLine() else {
        if bytes.readableBytes > maximumLineBytes { throw StreamError.tooLong(maximum: maximumLineBytes) }
        return nil
      }
      return try NodeJSON.decode(type, from: line)
    }
  }

  /// Writes a line of JSON.
  func writeLine(_ document: some Encodable) async throws {
    try await writeAndFlush(ByteBuffer(bytes: try NodeJSON.encode(document) + [UInt8(ascii: "\n")]))
  }

  /// Waits for a message of at most `maximum` bytes behind its length.
  func message(maximum: Int, within seconds: Int64) async throws -> [UInt8] {
    try await head(within: seconds) { bytes in
      guard let length = bytes.getInteger(at: bytes.readerIndex, as: UInt16.self) else { return nil }
      guard length <= maximum else { throw StreamError.tooLong(maximum: maximum) }
      guard let message = bytes.getBytes(at: bytes.readerIndex + 2, length: Int(length)) else { return nil }
      bytes.moveReaderIndex(forwardBy: 2 + Int(length))
      return message
    }
  }

  /// Waits for so many bytes.
  func bytes(_ count: Int, within seconds: Int64) async throws -> [UInt8] {
    try await head(within: seconds) { $0.readBytes(length: count) }
  }

  /// Writes a message behind its length.
  func writeMessage(_ message: [UInt8]) async throws {
    var bytes = ByteBuffer(integer: UInt16(message.count))
    bytes.writeBytes(message)
    try await writeAndFlush(bytes)
  }

  /// Ends what this side says, and closes when the other side has done so too, or after a while.
  func finish() async throws {
    let deadline = eventLoop.scheduleTask(in: StreamJoint.linger) { self.close(promise: nil) }
    closeFuture.whenComplete { _ in deadline.cancel() }
    try await close(mode: .output)
  }

  /// Waits until `parse` finds what it needs in the bytes so far.
  func head<Head: Sendable>(
    within seconds: Int64, after question: ByteBuffer? = nil,
    parse: @escaping @Sendable (inout ByteBuffer) throws -> Head?
  ) async throws -> Head {
    let promise = eventLoop.makePromise(of: Head.self)
    eventLoop.execute {
      do {
        try self.pipeline.syncOperations.addHandler(HeadReader(seconds: seconds, promise: promise, parse: parse))
        if let question { self.writeAndFlush(question, promise: nil) }
      } catch {
        promise.fail(StreamError.closed)
      }
    }
    return try await promise.futureResult.get()
  }
}
