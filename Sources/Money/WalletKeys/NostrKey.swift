import CSecp256k1
import NodeCrypto

/// Marks a public key of Nostr.
public enum NostrKeyTag {}
/// The x coordinate of a point on secp256k1 (BIP 340).
public typealias NostrPublicKey = Identifier<NostrKeyTag>

/// The secret key with which the node speaks to a Lightning wallet over Nostr.
public final class NostrKey: Sendable {
  private static let byteCount = 32

  /// The key that its signatures are checked with.
  public let publicKey: NostrPublicKey
  private let secret: SecretBytes

  /// The key with this secret; nil unless it is a valid scalar of 32 bytes.
  public init?(secret: SecretBytes) {
    let coordinate: [UInt8]? = Self.withPair(of: secret) { pair in
      var point = secp256k1_xonly_pubkey()
      _ = secp256k1_keypair_xonly_pub(Secp256k1.context, &point, nil, &pair)
      var bytes = [UInt8](repeating: 0, count: Self.byteCount)
      secp256k1_xonly_pubkey_serialize(Secp256k1.context, &bytes, &point)
      return bytes
    }
    guard let publicKey = coordinate.flatMap({ NostrPublicKey(bytes: $0) }) else { return nil }
    self.publicKey = publicKey
    self.secret = secret
  }

  /// The Schnorr signature of a digest (BIP 340). Signing is deterministic.
  public func sign(digest: [UInt8]) -> [UInt8] {
    var signature = [UInt8](repeating: 0, count: 64)
    let status = Self.withPair(of: secret) { pair in
      secp256k1_schnorrsig_sign_custom(Secp256k1.context, &signature, digest, digest.count, &pair, nil)
    }
    precondition(status == 1, "libsecp256k1 refused a valid key")
    return signature
  }

  /// Whether `signer` has signed a digest.
  public static func isValid(_ signature: [UInt8], of digest: [UInt8], by signer: NostrPublicKey) -> Bool {
    var point = secp256k1_xonly_pubkey()
    guard signature.count == 64, secp256k1_xonly_pubkey_parse(Secp256k1.context, &point, signer.bytes) == 1 else {
      return false
    }
    return secp256k1_schnorrsig_verify(Secp256k1.context, signature, digest, digest.count, &point) == 1
  }

  /// The secret that this key shares with another; nil if that is not a point on the curve.
  func sharedSecret(with other: NostrPublicKey) -> SecretBytes? {
    let compressed = [0x02] + other.bytes
    var point = secp256k1_pubkey()
    guard secp256k1_ec_pubkey_parse(Secp256k1.context, &point, compressed, compressed.count) == 1 else { return nil }
    return SecretBytes(byteCount: Self.byteCount) { output in
      let status = secret.withBytes { node_secp256k1_shared_x(Secp256k1.context, output.octets, &point, $0.octets) }
      precondition(status == 1, "libsecp256k1 refused a valid key")
    }
  }

  /// Calls `body` with the key pair, which lives in guarded memory; nil if the secret is not valid.
  private static func withPair<Output>(of secret: SecretBytes, _ body: (inout secp256k1_keypair) -> Output) -> Output? {
    guard secret.byteCount == byteCount else { return nil }
    let memory = SecureAllocation(byteCount: MemoryLayout<secp256k1_keypair>.size)
    defer { withExtendedLifetime(memory) {} }
    let pairs = memory.bytes.bindMemory(to: secp256k1_keypair.self)
    guard secret.withBytes({ secp256k1_keypair_create(Secp256k1.context, &pairs[0], $0.octets) }) == 1 else {
      return nil
    }
    return body(&pairs[0])
  }
}
