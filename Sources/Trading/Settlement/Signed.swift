import NodeCrypto

/// A statement that nodes sign besides their entries: terms, an acceptance, a confirmation or a handover.
public protocol Signable: Hashable, Sendable {
  /// The purpose of its signatures.
  static var domain: SigningDomain { get }

  /// The canonical encoding, which is what is signed.
  func encoded() -> [UInt8]
}

extension Signable {
  /// Signs the statement.
  @inlinable
  public func signed(by signer: Identity, network: NetworkID) -> Signed<Self> {
    let bytes = encoded()
    return Signed(
      self, signer: signer.nodeID, bytes: bytes, signature: signer.sign(bytes, domain: Self.domain, network: network))
  }
}

/// A statement with the bytes that were signed and the signature. The bytes are kept and passed on as they came.
@frozen
public struct Signed<Statement: Signable>: Hashable, Sendable {
  /// What it says.
  public let statement: Statement
  /// Who is said to have signed it.
  public let signer: NodeID
  /// The signed bytes and the signature, without what they say.
  public let raw: SignedBytes

  /// A statement that `signer` is said to have signed; nothing is checked.
  @inlinable
  public init(_ statement: Statement, signer: NodeID, bytes: [UInt8], signature: Signature) {
    self.statement = statement
    self.signer = signer
    raw = SignedBytes(bytes: bytes, signature: signature)
  }

  /// What was signed.
  @inlinable public var bytes: [UInt8] { raw.bytes }
  @inlinable public var signature: Signature { raw.signature }
}

extension Signature {
  /// Whether `node` has made it. False, too, if the node's id is not a usable key.
  package func isValid(over bytes: [UInt8], by node: NodeID, domain: SigningDomain, _ network: NetworkID) -> Bool {
    guard let key = try? VerifyingKey(node) else { return false }
    return key.isValid(self, over: bytes, domain: domain, network: network)
  }
}
