/// Why a Noise handshake or session ends. Every case is final for the connection: there is nothing to retry.
public enum NoiseError: Error, Equatable, Sendable {
  /// More bytes than a Noise message may have.
  case messageTooLong(byteCount: Int, limit: Int)
  /// Fewer bytes than the message's fixed part.
  case messageTooShort(byteCount: Int, minimum: Int)
  /// The authentication tag is wrong: altered, replayed, reordered or keyed otherwise, or another prologue.
  case authenticationFailed
  /// The peer's X25519 key is of small order, so the shared secret would be the same for everyone.
  case weakPublicKey(NoisePublicKey)
  /// 2^64 - 1 messages were sent under one key.
  case nonceExhausted
  /// The handshake's next message goes in the other direction, or there is none.
  case outOfTurn
  /// An earlier error ended this handshake.
  case handshakeFailed
  /// The handshake's message carries a payload of the wrong length.
  case unexpectedPayload(byteCount: Int, expected: Int)
  /// The initiator wants the connection for something that this program does not know.
  case unknownPurpose(UInt8)
  /// The peer's node id is not an acceptable Ed25519 key.
  case invalidIdentity(NodeID)
  /// The signature that should bind the peer's Noise key to this node id does not.
  case invalidIdentityProof(NodeID)
  /// The peer proved that it is another node than the one that was called.
  case unexpectedPeer(found: NodeID, expected: NodeID)
}

extension NoiseError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .messageTooLong(let byteCount, let limit):
      "a Noise message has \(byteCount) bytes; allowed: at most \(limit)"
    case .messageTooShort(let byteCount, let minimum):
      "a Noise message has \(byteCount) bytes; allowed: at least \(minimum)"
    case .authenticationFailed:
      "a Noise message failed authentication: it was altered, or the peer is on another network"
    case .weakPublicKey(let key):
      "the X25519 key \(key) has small order and cannot produce a shared secret"
    case .nonceExhausted:
      "no nonce is left under this key: a session carries at most 2^64 - 1 messages in each direction"
    case .outOfTurn:
      "a handshake message arrived out of turn"
    case .handshakeFailed:
      "the handshake has already failed and cannot continue"
    case .unexpectedPayload(let byteCount, let expected):
      "a handshake payload has \(byteCount) bytes; allowed: exactly \(expected)"
    case .unknownPurpose(let byte):
      "the connection's purpose is \(byte); allowed: 1 for a stream, or none for a peer"
    case .invalidIdentity(let id):
      "the peer's node id \(id) is not an Ed25519 point of prime order"
    case .invalidIdentityProof(let id):
      "the peer did not prove that it is node \(id): its signature over its Noise key is not valid"
    case .unexpectedPeer(let found, let expected):
      "the peer is node \(found), but node \(expected) was expected"
    }
  }
}
