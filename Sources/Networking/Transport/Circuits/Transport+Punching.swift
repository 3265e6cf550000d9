import NIOCore
import NodeCrypto

extension Transport {
  /// Opens a stream by TCP simultaneous open: both nodes dial each other at once, each from the port of its leg to a
  /// relay. Each router then takes the other side's SYN for the answer to its own.
  ///
  /// - Parameters:
  ///   - remote: where the relay sees the other node's leg coming from.
  ///   - direction: both sides dial, so this decides which one starts the handshake.
  public func punchStream(
    to node: NodeID, at remote: Endpoint, beside leg: RelayLeg, direction: ConnectionDirection
  ) async throws -> any Channel {
    guard let source = leg.channel.localAddress else { throw DisconnectReason.closedByPeer }
    // A name could resolve to any address.
    _ = try SocketAddress(ipAddress: remote.host, port: remote.port)
    return try await connect(
      host: remote.host, port: remote.port, expecting: node, direction: direction, from: source,
      on: leg.channel.eventLoop, goal: HandshakeGoal.stream
    ).channel
  }
}
