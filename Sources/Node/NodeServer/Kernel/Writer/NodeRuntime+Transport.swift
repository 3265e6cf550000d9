import Gossip
import Logging
import NIOCore
import NodeCore
import NodeCrypto
import Transport

nonisolated extension NodeRuntime: TransportDelegate {
  func connected(_ connection: Connection) {
    instruments.connectionsOpened[connection.direction.rawValue].increment()
    post([.connected(connection)])
  }

  /// Entries in one piece of a message. Between two pieces the writer serves other connections.
  private static let entriesPerPiece = 16

  /// Decodes the message on the connection's event loop, to keep that work off the writer.
  func received(_ message: ByteBuffer, from connection: Connection) {
    let pieces = PeerMessage(Array(buffer: message)).pieces(of: Self.entriesPerPiece)
    let credit = Credit(connection: connection, byteCount: message.readableBytes, pieces: pieces.count)
    post(pieces.map { .message($0, byteCount: message.readableBytes / pieces.count, credit) })
  }

  func writable(_ connection: Connection) {
    server.writable(connection.id)
    post([.writable(connection)])
  }

  func disconnected(_ connection: Connection, reason: DisconnectReason) {
    logger.debug(
      "disconnected", metadata: ["peer": "\(connection.remoteNode.short())", "reason": "\(reason)"])
    instruments.connectionsClosed[reason.label].increment()
    post([.disconnected(connection)])
  }

  func accepted(_ stream: any Channel, from node: NodeID) { acceptStream((stream, node)) }

  func accepted(_ leg: RelayLeg) { acceptRelayLeg(leg) }

  func handshakeFailed(_ failure: HandshakeFailure) {
    instruments.handshakeFailures[failure.reason.label].increment()
    logger.debug("handshake failed", metadata: ["reason": "\(failure.reason)"])
  }
}

extension NodeRuntime {
  /// Opens a connection, and tells the core whether it succeeded.
  func dial(_ address: PeerAddress) {
    guard let transport else { preconditionFailure("a node dials before it has begun") }
    Task.detached { [weak self] in
      do throws(TransportError) {
        let connection = try await transport.dial(host: address.host, port: Int(address.port))
        self?.instruments.dials["connected"].increment()
        self?.unreached.reached(address)
        self?.post([.dialed(connection, address)])
      } catch {
        var isOwn = false
        if case .handshakeFailed(_, .selfConnection) = error { isOwn = true }
        self?.instruments.dials[isOwn ? "own_address" : "failed"].increment()
        let isNews = !isOwn && self?.unreached.failed(address, error) == true
        self?.logger.log(
          level: isNews ? .notice : .debug, "could not reach a node",
          metadata: ["address": "\(address)", "error": "\(error)"])
        self?.post(.dialFailed(address, isOwn: isOwn))
      }
    }
  }
}

extension Connection {
  /// How the core hears of the connection; nil if its port is invalid.
  var openingEvent: NodeEvent? {
    guard let port = UInt16(exactly: remote.port) else { return nil }
    let address = PeerAddress(host: remote.host, port: port)
    let side: Direction = direction == .inbound ? .inbound : .outbound
    guard let relay else { return .connected(id, node: remoteNode, address: address, direction: side) }
    return .relayed(id, node: remoteNode, relay: NodeAddress(node: relay, address: address), direction: side)
  }
}

extension SendPriority {
  /// The transport's priority for it.
  var transport: MessagePriority {
    switch self {
    case .urgent: .urgent
    case .entry: .entry
    case .answer: .answer
    case .announcement: .announcement
    case .bulk: .bulk
    }
  }
}
