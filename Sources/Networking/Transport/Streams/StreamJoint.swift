import NIOCore

/// Joins two channels of plain bytes: what one receives the other sends, with backpressure, and each direction ends by
/// itself.
///
/// | this side | the other side |
/// |---|---|
/// | receives bytes | sends them |
/// | wants to read | lets it when it can send more, and has sent what was received before |
/// | has received all | ends its output, when everything is sent |
/// | closed after it had received all | drops what it still receives, and closes a while after everything is sent |
/// | closed before | closes |
///
/// The two sides may run on different event loops, and then tell each other in tasks.
package final class StreamJoint: ChannelDuplexHandler {
  package typealias InboundIn = ByteBuffer
  package typealias OutboundIn = ByteBuffer
  package typealias OutboundOut = ByteBuffer

  /// How long a channel stays whose counterpart has closed: a close while bytes arrive would take back those that are on
  /// their way to the peer.
  package static let linger = TimeAmount.seconds(10)

  private var context: ChannelHandlerContext?
  private var other: NIOLoopBound<StreamJoint>?
  private var withholdsRead = false
  private var hasReceivedAll = false
  private var hasEndedOutput = false
  private var hasFailed = false
  private var isDropping = false
  /// Done when everything that this side had to send is sent.
  private var ending: EventLoopFuture<Void>?

  private init() {}

  /// Joins two channels, both of which read nothing yet and close when they are done. Both must have the option for
  /// remote half-closure. If one of them has closed meanwhile, both are closed.
  ///
  /// - Parameter name: the handler of `one` that delivers its bytes, if that is not the last.
  package static func join(_ one: any Channel, _ other: any Channel, behind name: String? = nil)
    -> EventLoopFuture<Void>
  {
    let joined = one.eventLoop.flatSubmit {
      let joint = NIOLoopBound(StreamJoint(), eventLoop: one.eventLoop)
      return other.eventLoop.submit {
        let counterpart = StreamJoint()
        counterpart.other = joint
        try other.pipeline.syncOperations.addHandler(counterpart)
        return NIOLoopBound(counterpart, eventLoop: other.eventLoop)
      }.hop(to: one.eventLoop).flatMapThrowing { counterpart in
        joint.value.other = counterpart
        let pipeline = one.pipeline.syncOperations
        let source = try name.map { try pipeline.context(name: $0).handler }
        try pipeline.addHandler(joint.value, position: source.map { .after($0) } ?? .last)
      }
    }.flatMap {
      one.setOption(.autoRead, value: true).and(other.setOption(.autoRead, value: true)).map { _ in
        // The option alone asks the socket, and no handler.
        one.read()
        other.read()
      }
    }
    joined.whenFailure { _ in
      one.close(promise: nil)
      other.close(promise: nil)
    }
    return joined
  }

  package func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  package func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    other = nil
  }

  package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard !isDropping else { return }
    let bytes = unwrapInboundIn(data)
    tellOther { $0.send(bytes) }
  }

  package func channelReadComplete(context: ChannelHandlerContext) { tellOther { $0.context?.flush() } }

  package func read(context: ChannelHandlerContext) {
    guard !isDropping else { return context.read() }
    withholdsRead = true
    tellOther { $0.allowReading() }
  }

  package func channelWritabilityChanged(context: ChannelHandlerContext) { allowReading() }

  package func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent == .inputClosed { endInput() }
  }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    hasFailed = true
    context.close(promise: nil)
  }

  package func channelInactive(context: ChannelHandlerContext) {
    // NIO closes a channel whose output has ended without a word when its input ends.
    if hasEndedOutput, !hasFailed { endInput() }
    if hasReceivedAll { tellOther { $0.finish() } } else { tellOther { $0.context?.close(promise: nil) } }
  }
}

// What one side tells the other.
extension StreamJoint {
  private func tellOther(_ message: @escaping @Sendable (StreamJoint) -> Void) {
    guard let other else { return }
    if other.eventLoop.inEventLoop { message(other.value) } else { other.eventLoop.execute { message(other.value) } }
  }

  private func send(_ bytes: ByteBuffer) { context?.write(wrapOutboundOut(bytes), promise: nil) }

  /// Lets the other side read if this one can send more.
  private func allowReading() {
    if context?.channel.isWritable == true { tellOther { $0.resumeReading() } }
  }

  private func resumeReading() {
    guard withholdsRead else { return }
    withholdsRead = false
    context?.read()
  }

  private func endInput() {
    guard !hasReceivedAll else { return }
    hasReceivedAll = true
    tellOther { $0.endOutput() }
  }

  private func endOutput() {
    guard let context else { return }
    // NIO drops what is unsent when the peer has ended its side already.
    let sent = context.eventLoop.makePromise(of: Void.self)
    context.writeAndFlush(wrapOutboundOut(ByteBuffer()), promise: sent)
    ending = sent.futureResult
    sent.futureResult.assumeIsolated().whenSuccess {
      self.hasEndedOutput = true
      self.context?.close(mode: .output, promise: nil)
    }
  }

  /// Nobody takes what this side receives.
  private func finish() {
    isDropping = true
    resumeReading()
    ending?.assumeIsolated().whenComplete { _ in
      guard let context = self.context else { return }
      context.eventLoop.assumeIsolated().scheduleTask(in: Self.linger) { self.context?.close(promise: nil) }
    }
  }
}
