import CSodium

/// Encrypts a secret so that only one identity can read it. Sealing needs only the node's id.
public enum SealedBox {
  /// How many bytes a box is longer than its secret.
  package static let overhead = crypto_box_sealbytes()

  /// The secret in a box for `node`; nil if `node` is not a public key.
  public static func seal(_ secret: SecretBytes, for node: NodeID) -> [UInt8]? {
    guard let recipient = boxKey(of: node) else { return nil }
    var box = [UInt8](repeating: 0, count: secret.byteCount + overhead)
    let status = secret.withBytes { crypto_box_seal(&box, $0.octets, UInt64($0.count), recipient) }
    return status == 0 ? box : nil
  }

  /// The secret in a box; nil if the box is damaged or was sealed for another identity.
  public static func open(_ box: [UInt8], with identity: Identity) -> SecretBytes? {
    guard box.count > overhead, let recipient = boxKey(of: identity.nodeID) else { return nil }
    let boxSecret = SecretBytes(byteCount: crypto_box_secretkeybytes()) { output in
      // The conversion reads only the seed, which is the first half of libsodium's secret key.
      identity.withSeed { _ = crypto_sign_ed25519_sk_to_curve25519(output.octets, $0.octets) }
    }
    var status: Int32 = -1
    let secret = SecretBytes(byteCount: box.count - overhead) { output in
      status = boxSecret.withBytes { crypto_box_seal_open(output.octets, box, UInt64(box.count), recipient, $0.octets) }
    }
    return status == 0 ? secret : nil
  }

  private static func boxKey(of node: NodeID) -> [UInt8]? {
    Sodium.initialize()
    var key = [UInt8](repeating: 0, count: crypto_box_publickeybytes())
    return crypto_sign_ed25519_pk_to_curve25519(&key, node.bytes) == 0 ? key : nil
  }
}
