import NIOCore
import NodeCrypto

/// Everything after the handshake on a stream: seals the bytes that are written, and opens those that arrive.
///
/// | direction | state | event | next |
/// |---|---|---|---|
/// | in | waiting | `read` | open: what has arrived meanwhile is delivered |
/// | in | open | an empty message | ended: `ChannelEvent.inputClosed` |
/// | in | waiting, open | the TCP stream ends without one, or a frame does not decrypt | the channel is closed |
/// | out | open | `close(mode: .output)` | ended: an empty message is sent, then the end of the TCP stream |
///
/// The empty message is what nobody on the way can forge or leave out: half of a file never looks like a whole one.
///
/// Reading and writing have NIO's own backpressure, with one exception: at the peer's end of stream NIO reads all that
/// the kernel holds, even during a pause.
final class StreamHandler: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer
  typealias OutboundIn = ByteBuffer
  typealias OutboundOut = ByteBuffer

  /// Grows up to what fills the frames of a fast copy. Other connections of the event loop wait while that is decrypted,
  /// some 0.1 ms.
  private static let readAllocator = AdaptiveRecvByteBufferAllocator(
    minimum: 2 << 10, initial: 4 << 10, maximum: 128 << 10)
  /// Enough for a turn of the event loop to find something to send.
  private static let writeWindow = ChannelOptions.Types.WriteBufferWaterMark(low: 256 << 10, high: 512 << 10)

  private enum Input {
    case waiting
    case open
    case ended
  }

  private var cipher: FrameCipher
  private var decoder: FrameDecoder
  private var input = Input.waiting
  private var hasEndedOutput = false
  /// Whether the peer's TCP stream has ended.
  private var isAtEnd = false
  /// Whether something was delivered since the last `read`.
  private var hasDelivered = false

  /// - Parameter decoder: what the handshake has read and not used.
  init(cipher: consuming FrameCipher, decoder: consuming FrameDecoder) {
    self.cipher = cipher
    self.decoder = decoder
    self.decoder.maximumBodyByteCount = FrameFormat.maximumBodyByteCount
  }

  func handlerAdded(context: ChannelHandlerContext) {
    guard let options = context.channel.syncOptions else { return }
    // A socket that refuses one of them has broken, and reports that itself.
    try? options.setOption(.autoRead, value: false)
    try? options.setOption(.allowRemoteHalfClosure, value: true)
    try? options.setOption(.recvAllocator, value: Self.readAllocator)
    try? options.setOption(.writeBufferWaterMark, value: Self.writeWindow)
    context.channel.enableKeepalive()
  }

  func read(context: ChannelHandlerContext) {
    hasDelivered = false
    if input == .waiting {
      input = .open
      deliver(context: context)
      if hasDelivered { context.fireChannelReadComplete() }
      if isAtEnd { finishInput(context: context) }
    }
    context.read()
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard input != .ended else { return }
    decoder.append(unwrapInboundIn(data))
    if input == .open { deliver(context: context) }
  }

  func channelReadComplete(context: ChannelHandlerContext) {
    // Half a frame is no answer to whoever has asked to read.
    if input == .open, !hasDelivered, !isAtEnd { context.read() }
    context.fireChannelReadComplete()
  }

  func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
    guard !hasEndedOutput else {
      promise?.fail(ChannelError.outputClosed)
      return
    }
    var bytes = unwrapOutboundIn(data)
    var messages: [ByteBuffer] = []
    while bytes.readableBytes > 0,
      let message = bytes.readSlice(length: min(bytes.readableBytes, FrameFormat.maximumMessageByteCount))
    {
      messages.append(message)
    }
    send(messages, context: context, promise: promise)
  }

  func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
    guard mode == .output, !hasEndedOutput else {
      if mode == .all { input = .ended }
      return context.close(mode: mode, promise: promise)
    }
    hasEndedOutput = true
    let sent = context.eventLoop.makePromise(of: Void.self)
    send([ByteBuffer()], context: context, promise: sent)
    context.flush()
    // NIO drops what is unsent when the peer has ended its side already.
    let isolated = sent.futureResult.assumeIsolated()
    isolated.whenSuccess { context.close(mode: .output, promise: promise) }
    isolated.whenFailure { promise?.fail($0) }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard let event = event as? ChannelEvent, event == .inputClosed else {
      return context.fireUserInboundEventTriggered(event)
    }
    isAtEnd = true
    if input == .open { finishInput(context: context) }
  }

  func channelInactive(context: ChannelHandlerContext) {
    // NIO closes a channel whose output has ended without a word when its input ends.
    if input == .waiting {
      input = .open
      deliver(context: context)
    }
    finishInput(context: context)
    decoder.removeAll()
    context.fireChannelInactive()
  }
}

extension StreamHandler {
  /// Delivers all messages that have arrived whole.
  private func deliver(context: ChannelHandlerContext) {
    do throws(DisconnectReason) {
      while input == .open, let message = try cipher.nextMessage(from: &decoder) {
        hasDelivered = true
        guard message.readableBytes > 0 else {
          input = .ended
          decoder.removeAll()
          return context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        }
        context.fireChannelRead(wrapInboundOut(message))
      }
    } catch {
      fail(error, context: context)
    }
  }

  private func send(_ messages: [ByteBuffer], context: ChannelHandlerContext, promise: EventLoopPromise<Void>?) {
    do throws(NoiseError) {
      context.write(wrapOutboundOut(try cipher.seal(messages)), promise: promise)
    } catch {
      promise?.fail(error)
      fail(.sessionFailed(error), context: context)
    }
  }

  /// The peer's TCP stream has ended, and all of it was delivered.
  private func finishInput(context: ChannelHandlerContext) {
    guard input == .open else { return }
    fail(decoder.endOfStream, context: context)
  }

  private func fail(_ reason: DisconnectReason, context: ChannelHandlerContext) {
    guard input != .ended || !hasEndedOutput else { return }
    input = .ended
    hasEndedOutput = true
    decoder.removeAll()
    context.fireErrorCaught(reason)
    context.close(promise: nil)
  }
}
