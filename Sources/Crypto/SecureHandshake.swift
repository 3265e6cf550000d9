/// The handshake between two nodes: Noise XX with the network id as prologue and an identity proof from each side. The
/// transport only moves its bytes.
///
/// | side | call | gives |
/// |---|---|---|
/// | initiator | `start()` | message 1, to send |
/// | responder | `receive(message 1)` | message 2, to send |
/// | initiator | `receive(message 2)` | message 3, to send; complete |
/// | responder | `receive(message 3)` | nothing to send; complete |
///
/// The responder names itself first, to anyone who calls; the initiator only to a responder that has proved its name,
/// and with `expectedPeer` only to that one. A node of another network fails at message 2. Any error is final.
///
/// The initiator says in message 3 what the connection is for, in one byte behind its proof. Without that byte it is a
/// peer's.
public struct SecureHandshake: ~Copyable, Sendable {
  /// What a connection is for.
  public enum Purpose: UInt8, Hashable, Sendable {
    /// Messages between two nodes; of these connections two nodes keep one. It has no byte in message 3.
    case peer = 0
    /// Plain bytes in both directions.
    case stream = 1
    /// One request to a relay, or a dial-back.
    case relay = 2
  }

  /// The peer's node id, once it is proved.
  public private(set) var peer: NodeID?
  /// What the connection is for: the initiator's choice, which the responder knows when the handshake is complete.
  public private(set) var purpose: Purpose

  private let identity: Identity
  private let network: NetworkID
  private let expectedPeer: NodeID?
  private let noiseKey: NoisePublicKey
  private var noise: NoiseHandshake
  private var hasFailed = false

  /// A handshake before its first message.
  ///
  /// - Parameters:
  ///   - staticKey: the node's Noise key pair, which may be new after each start of the process.
  ///   - ephemeralKey: a pair that is new for each handshake.
  ///   - expectedPeer: the only node to accept at the other end; nil accepts any.
  ///   - purpose: what an initiator wants the connection for; a responder leaves it out.
  public init(
    role: NoiseHandshake.Role, identity: Identity, network: NetworkID, staticKey: NoiseKeyPair,
    ephemeralKey: NoiseKeyPair, expectedPeer: NodeID? = nil, purpose: Purpose = .peer
  ) {
    self.identity = identity
    self.network = network
    self.expectedPeer = expectedPeer
    self.purpose = purpose
    noiseKey = staticKey.publicKey
    noise = NoiseHandshake(role: role, prologue: network, staticKey: staticKey, ephemeralKey: ephemeralKey)
  }

  /// Whether both sides have proved their names, so that `finish` may be called.
  public var isComplete: Bool { noise.isComplete && peer != nil && !hasFailed }

  /// The initiator's first message.
  ///
  /// - Throws: `outOfTurn` on the responder's side or when called twice.
  public mutating func start() throws(NoiseError) -> [UInt8] {
    guard !hasFailed else { throw .handshakeFailed }
    return try noise.writeMessage([])
  }

  /// Takes the peer's next message.
  ///
  /// - Returns: the answer to send; nil when there is none, because the handshake is complete.
  /// - Throws: why the connection must be closed.
  public mutating func receive(_ message: some ByteSource) throws(NoiseError) -> [UInt8]? {
    guard !hasFailed else { throw .handshakeFailed }
    hasFailed = true
    let answer = try answer(to: noise.readMessage(message))
    hasFailed = false
    return answer
  }

  /// The session with `peer`.
  ///
  /// - Precondition: `isComplete`.
  public consuming func finish() -> NoiseSession {
    precondition(isComplete, "a handshake was finished before it was complete")
    return noise.split()
  }

  private mutating func answer(to payload: [UInt8]) throws(NoiseError) -> [UInt8]? {
    guard let remoteStaticKey = noise.remoteStaticKey else {
      guard payload.isEmpty else { throw .unexpectedPayload(byteCount: payload.count, expected: 0) }
      return try noise.writeMessage(proof())
    }
    // Only message 3 says what the connection is for, and after it nothing is to be answered.
    let isLast = noise.isComplete
    let proofByteCount = HandshakeIdentityProof.byteCount
    let hasPurpose = isLast && payload.count == proofByteCount + 1
    let found = try HandshakeIdentityProof.check(
      hasPurpose ? payload[..<proofByteCount] : payload[...], noiseKey: remoteStaticKey, network: network)
    if let expectedPeer, found != expectedPeer { throw .unexpectedPeer(found: found, expected: expectedPeer) }
    if hasPurpose { purpose = try Self.purpose(payload[proofByteCount]) }
    let answer = isLast ? nil : try noise.writeMessage(purpose == .peer ? proof() : proof() + [purpose.rawValue])
    peer = found
    return answer
  }

  private static func purpose(_ byte: UInt8) throws(NoiseError) -> Purpose {
    guard let purpose = Purpose(rawValue: byte), purpose != .peer else { throw .unknownPurpose(byte) }
    return purpose
  }

  private func proof() -> [UInt8] {
    HandshakeIdentityProof.make(identity: identity, noiseKey: noiseKey, network: network)
  }
}
