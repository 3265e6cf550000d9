import CSodium

/// Passing wallet keys on to the identity that takes over, so that it can move their money.
extension WalletKey {
  /// The length of a sealed key.
  public static let sealedByteCount = byteCount + crypto_box_sealbytes()

  /// The key in a sealed box that only the identity `node` can open; nil if `node` is not a public key.
  public func sealed(for node: NodeID) -> [UInt8]? {
    guard let recipient = Self.boxKey(of: node) else { return nil }
    var box = [UInt8](repeating: 0, count: Self.sealedByteCount)
    let status = secret.withBytes { crypto_box_seal(&box, $0.octets, UInt64($0.count), recipient) }
    return status == 0 ? box : nil
  }

  /// Opens a sealed key; nil if it is damaged or was sealed for another identity.
  public convenience init?(sealed box: [UInt8], for identity: Identity) {
    guard box.count == Self.sealedByteCount, let recipient = Self.boxKey(of: identity.nodeID) else { return nil }
    let boxSecret = SecretBytes(byteCount: crypto_box_secretkeybytes()) { output in
      // The conversion reads only the seed, which is the first half of libsodium's secret key.
      identity.withSeed { _ = crypto_sign_ed25519_sk_to_curve25519(output.octets, $0.octets) }
    }
    var status: Int32 = -1
    let secret = SecretBytes(byteCount: Self.byteCount) { output in
      status = boxSecret.withBytes { crypto_box_seal_open(output.octets, box, UInt64(box.count), recipient, $0.octets) }
    }
    guard status == 0 else { return nil }
    self.init(secret: secret)
  }

  private static func boxKey(of node: NodeID) -> [UInt8]? {
    var key = [UInt8](repeating: 0, count: crypto_box_publickeybytes())
    return crypto_sign_ed25519_pk_to_curve25519(&key, node.bytes) == 0 ? key : nil
  }
}
