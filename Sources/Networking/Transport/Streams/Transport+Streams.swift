import NIOCore
import NodeCrypto

extension Transport {
  /// How many streams are open. O(1).
  public var streamCount: Int { services.registry.streamCount }

  /// Connects to a node for a stream: plain bytes in both directions with backpressure, on a TCP connection of its own,
  /// so that gossip never waits behind it.
  ///
  /// The channel takes and gives `ByteBuffer`s of any length. Either side ends its bytes with `close(mode: .output)`,
  /// which the other sees as `ChannelEvent.inputClosed`; then the other direction goes on. When the connection breaks
  /// before, the channel reports a `DisconnectReason` as an error and closes. It delivers nothing before the first
  /// `read`, so that its user can add a handler first. A silent stream stays open as long as the other node
  /// can be reached.
  ///
  /// - Parameters:
  ///   - host: an address or a name, which is looked up.
  ///   - expectedPeer: the only node to accept there; nil accepts any.
  ///   - eventLoop: runs the channel; nil for any.
  /// - Throws: as `dial`. A node that knows no streams, or wants no more of them, closes the connection a moment later.
  public func openStream(
    host: String, port: Int, expecting expectedPeer: NodeID? = nil, on eventLoop: (any EventLoop)? = nil
  ) async throws(TransportError) -> any Channel {
    try await connect(host: host, port: port, expecting: expectedPeer, on: eventLoop, goal: HandshakeGoal.stream)
      .channel
  }
}
