import NodeCrypto
import Settlement
import Wire

/// Statements that only their author signs, such as conditions and waivers.
extension Signed where Statement: WireCoded {
  /// The statement's bytes with its author and signature.
  public var wire: WireAuthored {
    var wire = WireAuthored()
    wire.statement = .init(bytes)
    wire.author = .init(signer.bytes)
    wire.signature = .init(signature.bytes)
    return wire
  }

  /// Reads a statement. Its signature is not verified.
  public init(wire: WireAuthored) throws(DocumentError) {
    self.init(
      try Statement(decoding: wire.statement), signer: try Field.identifier(wire.author, "author"),
      bytes: Array(wire.statement), signature: try Field.signature(wire.signature, "signature"))
  }
}

extension Signed {
  /// Verifies the author's signature.
  public func verifySignature(network: NetworkID) throws(DocumentError) {
    guard signature.isValid(over: bytes, by: signer, domain: Statement.domain, network) else {
      throw .signature(role: "author", signer, purpose: Statement.domain)
    }
  }
}
