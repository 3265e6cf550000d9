import NIOCore

/// Lets a listener accept a few connections in each ``interval``; further ones wait in the kernel. Each new connection
/// takes time on an event loop that it shares with others.
final class AcceptTurns: ChannelOutboundHandler {
  typealias OutboundIn = Never

  /// From one turn to the next.
  static let interval = TimeAmount.microseconds(500)
  /// How many connections a turn accepts.
  static let connectionsPerTurn: UInt = 2

  private var next = NIODeadline.uptimeNanoseconds(0)
  private var turn: Scheduled<Void>?

  func read(context: ChannelHandlerContext) {
    guard turn == nil else { return }
    let now = context.eventLoop.now
    guard now < next else {
      next = now + Self.interval
      return context.read()
    }
    turn = context.eventLoop.assumeIsolated().scheduleTask(deadline: next) {
      self.turn = nil
      self.next = context.eventLoop.now + Self.interval
      context.read()
    }
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    turn?.cancel()
    turn = nil
  }
}
