import NIOCore
import NIOPosix
import NodeAPI
import Testing
import WorkerProtocol

/// A worker that has one lease. Its ssh server sends back what it gets, and its log says one line.
final class TestWorker: Sendable {
  /// What the log says.
  static let log = Array("started\n".utf8)

  /// What it does with a greeting.
  enum Manner: Sendable {
    case answers
    case refuses(String)
    case hangsUp
  }

  private let listener: any Channel

  init(path: String, lease: String, _ manner: Manner) async throws {
    listener = try await ServerBootstrap(group: MultiThreadedEventLoopGroup.singleton)
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(Service(lease: lease, manner))
        }
      }
      .bind(unixDomainSocketPath: path).get()
  }

  func stop() async throws { try await listener.close() }

  private final class Service: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private let lease: String
    private let manner: Manner
    private var line = ByteBuffer()
    private var service: WorkerStream.Service?

    init(lease: String, _ manner: Manner) {
      self.lease = lease
      self.manner = manner
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      var bytes = unwrapInboundIn(data)
      guard service == nil else { return context.writeAndFlush(wrapOutboundOut(bytes), promise: nil) }
      line.writeBuffer(&bytes)
      guard let length = line.readableBytesView.firstIndex(of: UInt8(ascii: "\n")).map({ $0 - line.readerIndex }),
        case .stream(let stream)? = try? NodeJSON.decode(
          WorkerGreeting.self, from: line.readBytes(length: length) ?? [])
      else { return }
      #expect(line.readableBytes == 1, "nothing is sent before the answer")
      #expect(stream.lease.text == lease)
      service = stream.service
      switch manner {
      case .answers: answer(nil, context: context)
      case .refuses(let reason): answer(reason, context: context)
      case .hangsUp: context.close(promise: nil)
      }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
      if event as? ChannelEvent == .inputClosed { close(context: context) }
    }

    private func answer(_ error: String?, context: ChannelHandlerContext) {
      guard let answer = try? NodeJSON.encode(WorkerAnswer(error: error)) else { return }
      context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: answer + [UInt8(ascii: "\n")])), promise: nil)
      if service == .log { context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: TestWorker.log)), promise: nil) }
      if service != .ssh || error != nil { close(context: context) }
    }

    /// Ends the output when everything is sent. The node closes the connection.
    private func close(context: ChannelHandlerContext) {
      let channel = context.channel
      channel.writeAndFlush(ByteBuffer()).whenComplete { _ in channel.close(mode: .output, promise: nil) }
    }
  }
}
