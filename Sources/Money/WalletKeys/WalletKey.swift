import CSecp256k1
import CSodium
import NodeCrypto

/// The secp256k1 key of a node's wallet. It is derived from the identity, so it needs no file or backup of its own, and
/// it is kept in the same guarded memory.
///
/// Signing is deterministic (RFC 6979).
public final class WalletKey: Sendable {
  static let byteCount = 32
  /// The length of a signature: r, s and the recovery id.
  public static let signatureByteCount = 65

  private static var context: OpaquePointer { Secp256k1.context }

  /// The 20 bytes of the key's address on EVM chains.
  public let addressBytes: [UInt8]
  let secret: SecretBytes

  /// The key with this secret; nil unless it is a valid scalar of 32 bytes.
  public init?(secret: SecretBytes) {
    var publicKey = secp256k1_pubkey()
    let isValid = secret.withBytes {
      $0.count == Self.byteCount && secp256k1_ec_pubkey_create(Self.context, &publicKey, $0.octets) == 1
    }
    guard isValid else { return nil }
    self.secret = secret
    addressBytes = Self.address(of: &publicKey)
  }

  /// The wallet of an identity in one market. Two markets must not share a wallet, since each would count its deposits.
  public convenience init(of identity: Identity, network: NetworkID) {
    let label = Array("p2pnode/wallet/v1".utf8) + [0] + network.bytes
    let secret = SecretBytes(byteCount: Self.byteCount) { output in
      identity.withSeed { seed in
        _ = crypto_generichash_blake2b(output.octets, output.count, label, UInt64(label.count), seed.octets, seed.count)
      }
    }
    // Fewer than one in 2^127 hashes is not a valid scalar.
    self.init(secret: secret)!
  }

  /// Signs a digest of 32 bytes. The last byte of the result is the recovery id, 0 or 1.
  public func sign(digest: [UInt8]) -> [UInt8] {
    precondition(digest.count == 32, "a digest of \(digest.count) bytes")
    var signature = secp256k1_ecdsa_recoverable_signature()
    let status = secret.withBytes {
      secp256k1_ecdsa_sign_recoverable(Self.context, &signature, digest, $0.octets, nil, nil)
    }
    precondition(status == 1, "libsecp256k1 refused a valid key")
    var compact = [UInt8](repeating: 0, count: 64)
    var recoveryID: Int32 = 0
    secp256k1_ecdsa_recoverable_signature_serialize_compact(Self.context, &compact, &recoveryID, &signature)
    return compact + [UInt8(recoveryID)]
  }

  /// The address that has signed a digest; nil for a malformed signature. One with a high s is malformed, because
  /// contracts refuse it (EIP-2).
  public static func signer(of digest: [UInt8], signature: [UInt8]) -> [UInt8]? {
    guard digest.count == 32, signature.count == signatureByteCount, signature[64] <= 1 else { return nil }
    var recoverable = secp256k1_ecdsa_recoverable_signature()
    let recoveryID = Int32(signature[64])
    guard secp256k1_ecdsa_recoverable_signature_parse_compact(context, &recoverable, signature, recoveryID) == 1 else {
      return nil
    }
    var plain = secp256k1_ecdsa_signature()
    secp256k1_ecdsa_recoverable_signature_convert(context, &plain, &recoverable)
    let hasHighS = secp256k1_ecdsa_signature_normalize(context, nil, &plain) == 1
    var publicKey = secp256k1_pubkey()
    guard !hasHighS, secp256k1_ecdsa_recover(context, &publicKey, &recoverable, digest) == 1 else { return nil }
    return address(of: &publicKey)
  }

  private static func address(of publicKey: inout secp256k1_pubkey) -> [UInt8] {
    var point = [UInt8](repeating: 0, count: 65)
    var count = point.count
    secp256k1_ec_pubkey_serialize(context, &point, &count, &publicKey, node_secp256k1_uncompressed)
    return Array(Keccak256.hash(point.dropFirst()).suffix(20))
  }
}
