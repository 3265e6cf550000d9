import Gossip
import NIOCore
import NIOPosix
import Synchronization

import var Glibc.TCP_MAXSEG

/// A slow line on loopback: forwards connections to a node at a fixed rate in each direction, and counts their bytes.
final class PacedProxy: Sendable {
  /// 20 Mbit/s.
  static let bytesPerSecond = 2_500_000.0
  /// With loopback's large segments the kernel buffers megabytes, which would hide the line's rate from the sender.
  private static let segmentBytes: SocketOptionValue = 1448
  private static let receiveBufferBytes: SocketOptionValue = 65_536
  private static let readBytes = 16_384

  /// What the connections share.
  private final class Line: Sendable {
    let target = Mutex<PeerAddress?>(nil)
    let byteCount = Atomic(0)
  }

  /// Where the proxy listens.
  let address: PeerAddress
  private let listener: any Channel
  private let line: Line

  /// A proxy on a free port. It refuses connections until it has a target.
  init() async throws {
    let line = Line()
    self.line = line
    listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelOption(.autoRead, value: false)
      .childChannelOption(.maxMessagesPerRead, value: 1)
      .childChannelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: Self.readBytes))
      .childChannelInitializer { Self.connect($0, over: line) }
      .bind(host: "127.0.0.1", port: 0).get()
    address = PeerAddress(host: "127.0.0.1", port: UInt16(listener.localAddress?.port ?? 0))
  }

  /// The bytes that have passed so far, in both directions.
  var byteCount: Int { line.byteCount.load(ordering: .relaxed) }

  /// Forwards new connections to this address, or with nil refuses them.
  func forward(to target: PeerAddress?) { line.target.withLock { $0 = target } }

  /// Stops listening. The connections end with the nodes.
  func close() async { try? await listener.close() }

  private static func connect(_ near: any Channel, over line: Line) -> EventLoopFuture<Void> {
    guard let target = line.target.withLock({ $0 }) else { return near.close() }
    return ClientBootstrap(group: near.eventLoop)
      .channelOption(.autoRead, value: false)
      .channelOption(.maxMessagesPerRead, value: 1)
      .channelOption(.recvAllocator, value: FixedSizeRecvByteBufferAllocator(capacity: readBytes))
      .channelOption(.socketOption(.so_rcvbuf), value: receiveBufferBytes)
      .channelOption(.tcpOption(NIOBSDSocket.Option(rawValue: TCP_MAXSEG)), value: segmentBytes)
      .connect(host: target.host, port: Int(target.port))
      .flatMapThrowing { far in
        try near.pipeline.syncOperations.addHandler(Direction(to: far, over: line))
        try far.pipeline.syncOperations.addHandler(Direction(to: near, over: line))
      }
  }

  /// Passes on what one channel reads when the line would have carried it, and only then reads more.
  private final class Direction: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    /// How much lateness of the event loop is made up for, so that it does not lower the rate.
    private static let slack = TimeAmount.milliseconds(50)

    private let sink: any Channel
    private let line: Line
    private var due = NIODeadline.now()

    init(to sink: any Channel, over line: Line) {
      self.sink = sink
      self.line = line
    }

    func handlerAdded(context: ChannelHandlerContext) {
      if context.channel.isActive { context.read() }
    }

    func channelActive(context: ChannelHandlerContext) { context.read() }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      let bytes = unwrapInboundIn(data)
      let nanoseconds = Double(bytes.readableBytes) / PacedProxy.bytesPerSecond * 1e9
      due = max(due, .now() - Self.slack) + .nanoseconds(Int64(nanoseconds))
      context.eventLoop.scheduleTask(deadline: due) { [source = context.channel, sink, line] in
        line.byteCount.add(bytes.readableBytes, ordering: .relaxed)
        sink.writeAndFlush(bytes).whenSuccess { source.read() }
      }
    }

    func channelInactive(context: ChannelHandlerContext) { sink.close(promise: nil) }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
  }
}
