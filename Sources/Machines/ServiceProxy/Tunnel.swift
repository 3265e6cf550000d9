import NIOCore

/// The handlers that make a connection speak HTTP.
struct HTTPCodec {
  let encoder: any RemovableChannelHandler
  let decoder: any RemovableChannelHandler
}

/// Copies what one connection receives to another.
final class Tunnel: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  /// A connection that still speaks HTTP.
  struct End {
    let channel: any Channel
    let codec: HTTPCodec
    let handler: any RemovableChannelHandler
  }

  /// How long the other side may take to read the rest, after this one has closed.
  private static let linger = TimeAmount.seconds(10)

  private let peer: any Channel
  private let startsReading: Bool
  private let onData: () -> Void

  /// - Parameter startsReading: whether the peer waits to be read until this connection can be written to.
  init(to peer: any Channel, startsReading: Bool = false, onData: @escaping () -> Void = {}) {
    self.peer = peer
    self.startsReading = startsReading
    self.onData = onData
  }

  /// Joins two connections that have switched to a WebSocket.
  static func join(client: End, replica: End, onReplicaData: @escaping () -> Void) {
    let clientPipeline = client.channel.pipeline.syncOperations
    let replicaPipeline = replica.channel.pipeline.syncOperations
    guard (try? replicaPipeline.addHandler(Tunnel(to: client.channel, onData: onReplicaData))) != nil else {
      return client.channel.close(promise: nil)
    }
    clientPipeline.removeHandler(client.codec.encoder, promise: nil)
    for handler in [replica.handler, replica.codec.encoder] { replicaPipeline.removeHandler(handler, promise: nil) }
    // The replica's decoder also looks at what is written, so it has to be gone before the client's bytes flow.
    replicaPipeline.removeHandler(replica.codec.decoder).assumeIsolated().whenComplete { _ in
      guard (try? clientPipeline.addHandler(Tunnel(to: replica.channel))) != nil else {
        return replica.channel.close(promise: nil)
      }
      for handler in [client.handler, client.codec.decoder] { clientPipeline.removeHandler(handler, promise: nil) }
    }
  }

  func channelActive(context: ChannelHandlerContext) {
    if startsReading { _ = peer.setOption(.autoRead, value: true) }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    guard event as? ChannelEvent == .inputClosed else { return }
    peer.writeAndFlush(ByteBuffer()).whenComplete { [peer] _ in peer.close(mode: .output, promise: nil) }
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    onData()
    peer.writeAndFlush(Self.unwrapInboundIn(data), promise: nil)
  }

  func channelWritabilityChanged(context: ChannelHandlerContext) {
    _ = peer.setOption(.autoRead, value: context.channel.isWritable)
  }

  func channelInactive(context: ChannelHandlerContext) {
    let peer = peer
    let deadline = context.eventLoop.scheduleTask(in: Self.linger) { peer.close(promise: nil) }
    peer.writeAndFlush(ByteBuffer()).whenComplete { _ in
      deadline.cancel()
      peer.close(promise: nil)
    }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
