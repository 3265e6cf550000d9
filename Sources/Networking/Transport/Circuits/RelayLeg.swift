import NIOCore
import NodeCrypto
import Wire

/// A connection with the purpose "relay". Each side sends at most one encrypted message. The connection then closes, or
/// carries a circuit: plain bytes, in which the two ends run a handshake of their own.
///
/// The relay's encryption ends with that message, so a relay only copies bytes and the ends encrypt once.
public final class RelayLeg: Sendable {
  /// The node at the other end, which has proved this id.
  public let node: NodeID

  let id: ConnectionID
  let channel: any Channel
  private let message: EventLoopFuture<[UInt8]>
  private let handler: NIOLoopBound<RelayLegHandler>

  init(id: ConnectionID, node: NodeID, channel: any Channel, handler: RelayLegHandler) {
    self.id = id
    self.node = node
    self.channel = channel
    message = handler.message.futureResult
    self.handler = NIOLoopBound(handler, eventLoop: channel.eventLoop)
  }

  /// The subscriber that the other end probably belongs to: its IPv4 address or its IPv6 /64 network.
  public var origin: AddressGroup { AddressGroup(channel.remoteAddress) }

  /// The other end's address and port, as this node sees them.
  public var remote: Endpoint? {
    guard let endpoint = channel.remoteAddress.flatMap(Endpoint.init) else { return nil }
    // A socket that listens for both versions reports IPv4 addresses in this form.
    return Endpoint(host: String(endpoint.host.trimmingPrefix("::ffff:")), port: endpoint.port)
  }

  /// Waits for the other side's message.
  ///
  /// - Throws: why the connection ended before the message arrived.
  public func receive() async throws(DisconnectReason) -> [UInt8] {
    try await message.valueOrDisconnectReason()
  }

  /// Sends this side's message.
  public func send(_ message: [UInt8]) {
    channel.eventLoop.execute { self.write(message, promise: nil) }
  }

  /// Sends this side's message, and closes the connection.
  public func finish(with message: [UInt8]) {
    let written = channel.eventLoop.makePromise(of: Void.self)
    written.futureResult.whenComplete { _ in self.close() }
    channel.eventLoop.execute { self.write(message, promise: written) }
  }

  /// Closes the connection, with the circuit on it.
  public func close() { channel.close(promise: nil) }

  /// Calls `body` once the connection has closed.
  public func onClose(_ body: @escaping @Sendable () -> Void) { channel.closeFuture.whenComplete { _ in body() } }

  /// Ends the encryption, so that the channel carries plain bytes. On the event loop only.
  ///
  /// - Returns: the frame of `lastMessage`, which the caller has to write first.
  func detach(sealing lastMessage: [UInt8]?) throws -> ByteBuffer? {
    guard channel.isActive else { throw DisconnectReason.closedByPeer }
    let frame = try lastMessage.map { try handler.value.seal($0) }
    channel.pipeline.syncOperations.removeHandler(handler.value, promise: nil)
    return frame
  }

  private func write(_ message: [UInt8], promise: EventLoopPromise<Void>?) {
    do {
      channel.writeAndFlush(try handler.value.seal(message), promise: promise)
    } catch {
      promise?.fail(error)
      close()
    }
  }
}
