import CAES
import NodeCrypto

/// Nostr's older encryption, AES-256-CBC, which is the only one that some wallets support.
///
/// It does not authenticate, so only the content of an event whose signature was checked may be decrypted.
public struct NIP04Cipher: Sendable {
  /// The length of a block, and of an IV.
  public static let blockByteCount = 16

  private let key: SecretBytes

  /// The cipher between two keys; nil if `other` is not a point on the curve.
  public init?(_ own: NostrKey, _ other: NostrPublicKey) {
    guard let shared = own.sharedSecret(with: other) else { return nil }
    key = shared
  }

  /// Encrypts a message under a random IV of ``blockByteCount`` bytes.
  public func encrypt(_ message: [UInt8], iv: [UInt8]) -> [UInt8] {
    precondition(iv.count == Self.blockByteCount, "an IV of \(iv.count) bytes")
    let padding = Self.blockByteCount - message.count % Self.blockByteCount
    return apply(to: message + repeatElement(UInt8(padding), count: padding), iv: iv, encrypts: true)
  }

  /// The message; nil if the lengths or the padding are wrong.
  public func decrypt(_ ciphertext: [UInt8], iv: [UInt8]) -> [UInt8]? {
    guard iv.count == Self.blockByteCount, !ciphertext.isEmpty, ciphertext.count.isMultiple(of: Self.blockByteCount)
    else { return nil }
    let padded = apply(to: ciphertext, iv: iv, encrypts: false)
    let padding = Int(padded[padded.count - 1])
    guard (1...Self.blockByteCount).contains(padding), padded.suffix(padding).allSatisfy({ $0 == padding }) else {
      return nil
    }
    return padded.dropLast(padding)
  }

  private func apply(to input: [UInt8], iv: [UInt8], encrypts: Bool) -> [UInt8] {
    var output = [UInt8](repeating: 0, count: input.count)
    key.withBytes { node_aes256_cbc(encrypts, $0.octets, iv, input, &output, input.count) }
    return output
  }
}
