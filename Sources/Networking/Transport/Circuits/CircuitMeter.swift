import NIOCore

/// Counts the bytes that a relay reads from one end of a circuit, and pauses reading or closes as its owner decides.
final class CircuitMeter: ChannelDuplexHandler {
  typealias InboundIn = ByteBuffer
  typealias OutboundIn = ByteBuffer

  private let charge: CircuitCharge
  private var pause: Scheduled<Void>?
  private var withholdsRead = false

  init(charge: @escaping CircuitCharge) { self.charge = charge }

  func handlerRemoved(context: ChannelHandlerContext) { pause.take()?.cancel() }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard let delay = charge(unwrapInboundIn(data).readableBytes) else { return context.close(promise: nil) }
    if delay > .zero {
      pause?.cancel()
      pause = context.eventLoop.assumeIsolated().scheduleTask(in: delay) { self.resume(context: context) }
    }
    context.fireChannelRead(data)
  }

  func read(context: ChannelHandlerContext) {
    if pause == nil { context.read() } else { withholdsRead = true }
  }

  private func resume(context: ChannelHandlerContext) {
    pause = nil
    guard withholdsRead else { return }
    withholdsRead = false
    context.read()
  }
}
