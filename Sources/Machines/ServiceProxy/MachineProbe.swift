import NIOCore
import NIOPosix

/// Finds out whether a replica's machine is alive, by waiting for the greeting of its ssh server.
///
/// To an HTTP probe, a server that is too busy to answer looks like one on a machine that has frozen.
final class MachineProbe: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private var hasGreeted = false

  static func send(
    to socket: String, on loop: any EventLoop, timeout: TimeAmount, then report: @escaping (Bool) -> Void
  ) {
    // The greeting must not be read before the handler is there.
    let bootstrap = ClientBootstrap(group: loop).channelOption(.autoRead, value: false)
    bootstrap.connect(unixDomainSocketPath: socket).assumeIsolated().whenComplete { result in
      guard case .success(let channel) = result else { return report(false) }
      let probe = MachineProbe()
      let deadline = loop.scheduleTask(in: timeout) { channel.close(promise: nil) }
      channel.closeFuture.assumeIsolated().whenComplete { _ in
        deadline.cancel()
        report(probe.hasGreeted)
      }
      do { try channel.pipeline.syncOperations.addHandler(probe) } catch { return channel.close(promise: nil) }
      channel.read()
    }
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    hasGreeted = true
    context.close(promise: nil)
  }
}
