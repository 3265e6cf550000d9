import Logging
import NIOCore
import SystemPackage

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Lets a listener rest while the system has no file descriptor or memory for another connection. Otherwise the event
/// loop would try to accept the waiting ones again and again, and do nothing else.
package final class ListenerRest: ChannelInboundHandler {
  package typealias InboundIn = any Channel

  /// How long a rest takes. The connections wait in the kernel meanwhile.
  static let pause = TimeAmount.milliseconds(250)
  private static let shortages: Set<CInt> = [EMFILE, ENFILE, ENOBUFS, ENOMEM]

  private let logger: Logger
  private var end: Scheduled<Void>?
  private var budget = LogBudget(lineLimit: 1, period: .minutes(1))

  package init(logger: Logger) { self.logger = logger }

  package func errorCaught(context: ChannelHandlerContext, error: any Error) {
    guard let failure = error as? IOError else { return context.fireErrorCaught(error) }
    // A client that has gone before it was accepted concerns nobody else.
    guard failure.errnoCode != ECONNABORTED else { return }
    guard Self.shortages.contains(failure.errnoCode) else { return context.fireErrorCaught(error) }
    report(failure, now: context.eventLoop.now)
    guard end == nil else { return }
    try? context.channel.syncOptions?.setOption(.autoRead, value: false)
    end = context.eventLoop.assumeIsolated().scheduleTask(in: Self.pause) {
      self.end = nil
      try? context.channel.syncOptions?.setOption(.autoRead, value: true)
    }
  }

  package func handlerRemoved(context: ChannelHandlerContext) {
    end?.cancel()
    end = nil
  }

  private func report(_ failure: IOError, now: NIODeadline) {
    guard budget.admit(at: now).isAllowed else { return }
    logger.warning(
      "cannot accept new connections: out of file descriptors (ulimit -n) or memory",
      metadata: ["why": "\(Errno(rawValue: failure.errnoCode))"])
  }
}
