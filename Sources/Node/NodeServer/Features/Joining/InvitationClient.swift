import Gossip
import Leases
import Logging
import Market
import NIOCore
import NIOPosix
import NodeCrypto
import NodeFiles
import Records
import Transport

/// Talks to the node that an invitation names, under a throwaway identity.
package struct InvitationClient {
  private let invitation: Invitation

  package init(_ invitation: Invitation) { self.invitation = invitation }

  /// Checks that a node of the invitation's market answers at its address.
  package func confirm() async throws(JoinError) {
    try await withStream { _ in }
  }

  /// Fetches the network file and checks it against the invitation's id.
  package func fetchNetwork() async throws(JoinError) -> Genesis {
    let file = try await withStream { try await Self.requestFile(on: $0) }
    let genesis: Genesis
    do { genesis = try Genesis(file: file) } catch { throw .wrongFile(invitation.address, why: error.description) }
    guard genesis.networkID == invitation.network else {
      throw .wrongFile(invitation.address, why: "its id is \(genesis.networkID.hex)")
    }
    return genesis
  }

  private static func requestFile(on stream: any Channel) async throws -> [UInt8] {
    try await stream.writeMessage(StreamOpening.networkFile.encoded())
    // One read for the whole reply: the node closes the stream right after it.
    return try await stream.head(within: NetworkFileServer.transferSeconds) { try file(in: $0) }
  }

  /// The file in a node's reply; nil while the reply is incomplete.
  private static func file(in reply: ByteBuffer) throws -> [UInt8]? {
    var rest = reply
    guard let answerLength = rest.readInteger(as: UInt16.self) else { return nil }
    guard answerLength <= StreamAnswer.maximumBytes else {
      throw StreamError.tooLong(maximum: StreamAnswer.maximumBytes)
    }
    guard let answer = rest.readBytes(length: Int(answerLength)) else { return nil }
    if let reason = try StreamAnswer(decoding: answer).refusal { throw StreamError.refused(reason) }
    guard let fileLength = rest.readInteger(as: UInt32.self) else { return nil }
    guard fileLength <= Genesis.maximumFileBytes else { throw StreamError.tooLong(maximum: Genesis.maximumFileBytes) }
    return rest.readBytes(length: Int(fileLength))
  }

  private func withStream<Value>(_ body: (any Channel) async throws -> Value) async throws(JoinError) -> Value {
    let address = invitation.address
    let transport = Transport(
      identity: .generate(), network: invitation.network, eventLoopGroup: MultiThreadedEventLoopGroup.singleton,
      logger: Logger(label: "join") { _ in SwiftLogNoOpLogHandler() }, delegate: NoPeers())
    let result: Result<Value, JoinError>
    do {
      let stream = try await transport.openStream(host: address.host, port: Int(address.port))
      result = .success(try await body(stream))
    } catch let error as TransportError {
      result = .failure(Self.failure(error, at: address))
    } catch {
      result = .failure(.noFile(address, why: "\(error)"))
    }
    await transport.shutdown()
    return try result.get()
  }

  private static func failure(_ error: TransportError, at address: PeerAddress) -> JoinError {
    if case .handshakeFailed(_, .handshakeRefused(.authenticationFailed)) = error { return .otherMarket(address) }
    return .unreachable(address, why: DialFailures.reason(error))
  }

  /// The delegate of a transport that only opens a stream.
  private final class NoPeers: TransportDelegate {
    func connected(_ connection: Connection) {}
    func received(_ message: ByteBuffer, from connection: Connection) {}
    func writable(_ connection: Connection) {}
    func disconnected(_ connection: Connection, reason: DisconnectReason) {}
    func handshakeFailed(_ failure: HandshakeFailure) {}
  }
}
