import NIOCore
import NIOEmbedded
import NIOPosix
import Testing

@testable import Transport

@Suite("A node between two streams", .timeLimit(.minutes(8))) struct StreamJointTests {
  /// A node that passes the bytes of a stream on to another node.
  private struct Relay {
    let before: StreamPair
    let after: StreamPair
    let renter: StreamEnd
    let service: StreamEnd

    init(sameLoop: Bool) async throws {
      before = try await StreamPair()
      after = try await StreamPair()
      renter = try await before.openOneEnd()
      let accepted = try await before.acceptor.recorder.first { $0.streams.first?.channel }
      let others = MultiThreadedEventLoopGroup.singleton.makeIterator().filter { $0 !== accepted.eventLoop }
      let onward = try await after.opener.transport.openStream(
        host: "127.0.0.1", port: after.port, on: sameLoop ? accepted.eventLoop : others.first)
      try await StreamJoint.join(accepted, onward).get()
      service = try await StreamEnd(after.acceptor.recorder.first { $0.streams.first?.channel })
    }

    func shutdown() async {
      await before.shutdown()
      await after.shutdown()
    }
  }

  @Test("bytes pass both ways with backpressure, and each direction ends by itself", arguments: [true, false])
  func passes(sameLoop: Bool) async throws {
    let relay = try await Relay(sameLoop: sameLoop)
    try await relay.renter.fill(relay.service, pieces: 1_024)
    try await relay.service.fill(relay.renter, pieces: 1_024)
    try await relay.renter.channel.closeFuture.get()
    try await relay.service.channel.closeFuture.get()
    await relay.shutdown()
  }

  @Test("where one side breaks, the other does too", arguments: [true, false])
  func breaks(sameLoop: Bool) async throws {
    let relay = try await Relay(sameLoop: sameLoop)
    try await relay.renter.channel.close()
    await #expect(throws: DisconnectReason.closedByPeer) { try await relay.service.take(1) }
    await relay.shutdown()
  }

  /// Lets an embedded channel end its output, which closes it otherwise.
  private final class HalfClosure: ChannelOutboundHandler {
    typealias OutboundIn = Never

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
      if mode == .output { promise?.succeed() } else { context.close(mode: mode, promise: promise) }
    }
  }

  @Test("a side whose counterpart has ended and gone is closed after a while, whatever it still receives")
  func abandoned() throws {
    let loop = EmbeddedEventLoop()
    let channels = try (0..<2).map { number in
      let channel = EmbeddedChannel(handler: HalfClosure(), loop: loop)
      try channel.connect(to: SocketAddress(ipAddress: "192.0.2.7", port: 4_000 + number)).wait()
      return channel
    }
    let joined = StreamJoint.join(channels[0], channels[1])
    loop.run()
    try joined.wait()
    channels[0].pipeline.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
    try channels[0].close().wait()
    try channels[1].writeInbound(ByteBuffer(bytes: [1]))
    loop.advanceTime(by: StreamJoint.linger - .milliseconds(1))
    #expect(channels[1].isActive)
    loop.advanceTime(by: .milliseconds(1))
    #expect(!channels[1].isActive)
  }
}
