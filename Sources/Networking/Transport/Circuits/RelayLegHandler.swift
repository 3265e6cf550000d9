import NIOCore
import NodeCrypto

/// Reads the one message of a ``RelayLeg``. Anything after it closes the connection: in a circuit, neither end sends
/// before the other one is ready for plain bytes.
final class RelayLegHandler: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = ByteBuffer

  /// The longest frame body in bytes. A request with a receipt fits.
  static let maximumBodyByteCount = 4096

  let message: EventLoopPromise<[UInt8]>

  private var cipher: FrameCipher
  private var decoder: FrameDecoder
  private let timeout: TimeAmount
  private var deadline: Scheduled<Void>?
  private var hasReceived = false

  /// - Parameters:
  ///   - decoder: what the handshake has read and not used.
  ///   - timeout: how long the connection may stay open without becoming a circuit.
  init(cipher: consuming FrameCipher, decoder: consuming FrameDecoder, timeout: TimeAmount, on eventLoop: any EventLoop)
  {
    self.cipher = cipher
    self.decoder = decoder
    self.timeout = timeout
    message = eventLoop.makePromise()
    self.decoder.maximumBodyByteCount = Self.maximumBodyByteCount
  }

  func seal(_ message: [UInt8]) throws -> ByteBuffer { try cipher.seal([ByteBuffer(bytes: message)]) }

  func handlerAdded(context: ChannelHandlerContext) {
    deadline = context.eventLoop.assumeIsolated().scheduleTask(in: timeout) {
      self.fail(.idle(limitMilliseconds: self.timeout.milliseconds), context: context)
    }
    readMessage(context: context)
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    deadline?.cancel()
    message.fail(DisconnectReason.closedByPeer)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard !hasReceived else { return context.close(promise: nil) }
    decoder.append(unwrapInboundIn(data))
    readMessage(context: context)
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { fail(DisconnectReason(error), context: context) }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event is HandshakeHandler.Shutdown { fail(.shutdown, context: context) }
  }

  private func readMessage(context: ChannelHandlerContext) {
    do throws(DisconnectReason) {
      guard let opened = try cipher.nextMessage(from: &decoder) else { return }
      hasReceived = true
      guard decoder.heldByteCount == 0 else { throw .truncatedFrame(byteCount: decoder.heldByteCount) }
      message.succeed([UInt8](buffer: opened))
    } catch {
      fail(error, context: context)
    }
  }

  private func fail(_ reason: DisconnectReason, context: ChannelHandlerContext) {
    decoder.removeAll()
    message.fail(reason)
    context.close(promise: nil)
  }
}
