import NIOCore
import NIOHTTP1
import NIOPosix

/// A connection to a replica's server. It carries one request at a time.
final class ReplicaConnection: ChannelInboundHandler, RemovableChannelHandler {
  typealias InboundIn = HTTPClientResponsePart

  let channel: any Channel
  let codec: HTTPCodec
  /// Nil while it is idle.
  var attempt: Attempt?

  private init(_ channel: any Channel) throws {
    let encoder = HTTPRequestEncoder()
    let decoder = ByteToMessageHandler(HTTPResponseDecoder(leftOverBytesStrategy: .forwardBytes))
    self.channel = channel
    codec = HTTPCodec(encoder: encoder, decoder: decoder)
    try channel.pipeline.syncOperations.addHandlers([encoder, decoder, self])
  }

  static func open(to socket: String, on loop: any EventLoop, then use: @escaping (ReplicaConnection?) -> Void) {
    ClientBootstrap(group: loop).connect(unixDomainSocketPath: socket).assumeIsolated().whenComplete { result in
      guard case .success(let channel) = result else { return use(nil) }
      let connection = try? ReplicaConnection(channel)
      if connection == nil { channel.close(promise: nil) }
      use(connection)
    }
  }

  func setReading(_ isReading: Bool) { _ = channel.setOption(.autoRead, value: isReading) }

  func close() {
    attempt = nil
    channel.close(promise: nil)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) { attempt?.receive(Self.unwrapInboundIn(data)) }

  func channelReadComplete(context: ChannelHandlerContext) { attempt?.flush() }

  func channelInactive(context: ChannelHandlerContext) { attempt?.connectionFailed() }

  func errorCaught(context: ChannelHandlerContext, error: any Error) {
    if let attempt { attempt.connectionFailed() } else { close() }
  }
}

/// The connections that are kept for a replica's next requests, since a new one costs a round trip to its machine.
struct IdleConnections {
  /// Common servers hang up after five seconds, and some tie up a thread until then.
  private static let idleTime = TimeAmount.seconds(3)

  /// The one that was used last comes last.
  private var entries: [(connection: ReplicaConnection, since: NIODeadline)] = []

  mutating func add(_ connection: ReplicaConnection, now: NIODeadline) { entries.append((connection, now)) }

  mutating func take() -> ReplicaConnection? {
    while let connection = entries.popLast()?.connection {
      if connection.channel.isActive { return connection }
    }
    return nil
  }

  mutating func closeUnused(now: NIODeadline) { closeOldest(entries.count { now - $0.since > Self.idleTime }) }

  mutating func closeAll() { closeOldest(entries.count) }

  private mutating func closeOldest(_ count: Int) {
    for entry in entries.prefix(count) { entry.connection.close() }
    entries.removeFirst(count)
  }
}
