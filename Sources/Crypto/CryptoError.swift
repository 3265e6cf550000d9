/// What the cryptographic module refuses.
public enum CryptoError: Error, Equatable, Sendable {
  /// A public key that is not the canonical encoding of a point of prime order.
  case invalidPublicKey(NodeID)
  /// The linked libsodium failed the named check of the self-test.
  case selfTestFailed(check: String, libraryVersion: String)
  /// The operating system refused to switch core dumps off.
  case coreDumpsStayEnabled(errno: Int32)
}

extension CryptoError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .invalidPublicKey(let id):
      "the public key \(id) is invalid: it must be the canonical encoding of an Ed25519 point of prime order"
    case .selfTestFailed(let check, let version):
      "libsodium \(version) failed the self-test \"\(check)\". Install a released libsodium 1.0.18 or later that is "
        + "built without ED25519_COMPAT and uses cofactorless signature verification"
    case .coreDumpsStayEnabled(let errno):
      "could not disable core dumps (errno \(errno)), so secret keys could be written to disk"
    }
  }
}
