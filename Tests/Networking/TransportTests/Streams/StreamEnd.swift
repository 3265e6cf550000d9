import Foundation
import NIOCore
import NodeCrypto
import Testing

@testable import Transport

/// One end of a stream, which reads only when a test takes something.
struct StreamEnd: Sendable {
  let channel: any Channel
  private let reader: NIOLoopBound<Reader>

  private final class Reader: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private var bytes = ByteBuffer()
    private var isOver = false
    private var error: (any Error)?
    private var wanted: (byteCount: Int, promise: EventLoopPromise<[UInt8]>)?

    func take(_ byteCount: Int, _ promise: EventLoopPromise<[UInt8]>, on channel: any Channel) {
      wanted = (byteCount, promise)
      answer(on: channel)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      var piece = unwrapInboundIn(data)
      bytes.writeBuffer(&piece)
    }

    func channelReadComplete(context: ChannelHandlerContext) { answer(on: context.channel) }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
      guard event as? ChannelEvent == .inputClosed else { return }
      isOver = true
      answer(on: context.channel)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { self.error = self.error ?? error }

    func channelInactive(context: ChannelHandlerContext) {
      if !isOver { error = error ?? ChannelError.eof }
      answer(on: context.channel)
    }

    private func answer(on channel: any Channel) {
      guard let (byteCount, promise) = wanted else { return }
      if bytes.readableBytes >= byteCount || isOver {
        wanted = nil
        promise.succeed(bytes.readBytes(length: min(byteCount, bytes.readableBytes)) ?? [])
        bytes.discardReadBytes()
      } else if let error {
        wanted = nil
        promise.fail(error)
      } else {
        channel.read()
      }
    }
  }

  init(_ channel: any Channel) async throws {
    self.channel = channel
    reader = try await channel.eventLoop.submit {
      let reader = Reader()
      try channel.pipeline.syncOperations.addHandler(reader)
      return NIOLoopBound(reader, eventLoop: channel.eventLoop)
    }.get()
  }

  /// The next `byteCount` bytes, or those that were left before the other side ended its output.
  ///
  /// - Throws: why the connection broke before.
  func take(_ byteCount: Int) async throws -> [UInt8] {
    let promise = channel.eventLoop.makePromise(of: [UInt8].self)
    channel.eventLoop.execute { reader.value.take(byteCount, promise, on: channel) }
    return try await promise.futureResult.get()
  }

  /// Whether the next bytes are these. Arrays compare byte by byte in a debug build, which takes longer than sending them.
  func brings(_ bytes: [UInt8]) async throws -> Bool { try await Data(take(bytes.count)) == Data(bytes) }

  /// Sends `bytes`, and returns when the kernel has them.
  func send(_ bytes: [UInt8]) async throws { try await channel.writeAndFlush(ByteBuffer(bytes: bytes)) }

  /// Ends this side's output.
  func end() async throws { try await channel.close(mode: .output) }
}

extension StreamEnd {
  /// Whether the channel wants more to send, after it has sent what it can.
  func isWritable() async throws -> Bool { try await channel.eventLoop.submit { channel.isWritable }.get() }

  /// Sends pieces of 64 KiB, of which `other` takes one only when no more can be sent, and in the end all.
  func fill(_ other: StreamEnd, pieces count: Int) async throws {
    let piece = message(7, byteCount: 64 << 10)
    var (taken, mostWaiting) = (0, 0)
    for sent in 1...count {
      channel.writeAndFlush(ByteBuffer(bytes: piece), promise: nil)
      while try await !isWritable() {
        #expect(try await other.brings(piece))
        taken += 1
      }
      mostWaiting = max(mostWaiting, sent - taken)
    }
    #expect(taken > 0 && mostWaiting < count / 2, "\(mostWaiting) pieces waited")
    // It is done when everything before it is sent, for which the other side has to read.
    async let ended: Void = end()
    for _ in taken..<count { #expect(try await other.brings(piece)) }
    #expect(try await other.take(1) == [])
    try await ended
  }
}

/// Two nodes, and both ends of the streams that one opens to the other.
struct StreamPair {
  let opener: TestNode
  let acceptor: TestNode
  let port: Int

  init(configure: (inout TransportConfiguration) -> Void = { _ in }) async throws {
    opener = TestNode(1)
    acceptor = TestNode(2, configure: configure)
    port = try await acceptor.listen()
  }

  /// Opens the stream with this number, counted from 1.
  func open(_ number: Int = 1) async throws -> (opened: StreamEnd, accepted: StreamEnd) {
    let opened = try await openOneEnd()
    let channel = try await acceptor.recorder.first { events in
      events.streams.count >= number ? events.streams[number - 1].channel : nil
    }
    return (opened, try await StreamEnd(channel))
  }

  func openOneEnd() async throws -> StreamEnd {
    try await StreamEnd(
      opener.transport.openStream(host: "127.0.0.1", port: port, expecting: acceptor.nodeID))
  }

  func shutdown() async {
    await opener.transport.shutdown()
    await acceptor.transport.shutdown()
  }
}
