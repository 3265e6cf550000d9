import CSodium
import NodeCrypto

/// Version 2 of Nostr's encryption (NIP-44): ChaCha20 and HMAC-SHA256, under keys from HKDF.
public struct NIP44Cipher: Sendable {
  /// The length of a nonce.
  public static let nonceByteCount = 32
  private static let version: UInt8 = 2
  private static let macByteCount = 32
  private static let messageByteCounts = 1...Int(UInt16.max)

  private let conversationKey: SecretBytes

  /// The cipher between two keys; nil if `other` is not a point on the curve.
  public init?(_ own: NostrKey, _ other: NostrPublicKey) {
    guard let shared = own.sharedSecret(with: other) else { return nil }
    var extracted = Self.hmac(of: shared, key: Array("nip44-v2".utf8))
    conversationKey = SecretBytes(moving: &extracted)
  }

  /// The payload for a message of 1 to 65,535 bytes, under a random nonce of ``nonceByteCount`` bytes.
  public func encrypt(_ message: [UInt8], nonce: [UInt8]) -> [UInt8] {
    precondition(Self.messageByteCounts.contains(message.count), "a message of \(message.count) bytes")
    precondition(nonce.count == Self.nonceByteCount, "a nonce of \(nonce.count) bytes")
    let length = [UInt8(message.count >> 8), UInt8(message.count & 0xFF)]
    let padding = [UInt8](repeating: 0, count: Self.paddedByteCount(of: message.count) - message.count)
    let keys = MessageKeys(conversationKey, nonce: nonce)
    let authenticated = nonce + keys.applyStream(to: length + message + padding)
    return [Self.version] + authenticated + Self.hmac(of: authenticated, key: keys.mac)
  }

  /// The message in a payload; nil if that is malformed or forged.
  public func decrypt(_ payload: [UInt8]) -> [UInt8]? {
    guard payload.count > 1 + Self.nonceByteCount + 2 + Self.macByteCount, payload[0] == Self.version else {
      return nil
    }
    let authenticated = payload.dropFirst().dropLast(Self.macByteCount)
    let keys = MessageKeys(conversationKey, nonce: Array(authenticated.prefix(Self.nonceByteCount)))
    guard Sodium.isEqual(Self.hmac(of: authenticated, key: keys.mac), payload.suffix(Self.macByteCount)) else {
      return nil
    }
    let padded = keys.applyStream(to: Array(authenticated.dropFirst(Self.nonceByteCount)))
    let count = Int(padded[0]) << 8 | Int(padded[1])
    guard count > 0, padded.count == 2 + Self.paddedByteCount(of: count) else { return nil }
    return Array(padded.dropFirst(2).prefix(count))
  }

  /// The length to which a message is padded, which hides its exact length.
  static func paddedByteCount(of count: Int) -> Int {
    let nextPowerOfTwo = 1 << (Int.bitWidth - (count - 1).leadingZeroBitCount)
    let step = max(32, nextPowerOfTwo / 8)
    return (count + step - 1) / step * step
  }

  private static func hmac(of message: some ByteSource, key: some ByteSource) -> [UInt8] {
    var state = crypto_auth_hmacsha256_state()
    var mac = [UInt8](repeating: 0, count: macByteCount)
    key.withBytes { _ = crypto_auth_hmacsha256_init(&state, $0.octets, $0.count) }
    message.withBytes { _ = crypto_auth_hmacsha256_update(&state, $0.octets, UInt64($0.count)) }
    crypto_auth_hmacsha256_final(&state, &mac)
    return mac
  }

  /// The keys of one message, from HKDF-Expand (RFC 5869).
  private struct MessageKeys {
    let mac: [UInt8]
    private let streamKey: [UInt8]
    private let streamNonce: [UInt8]

    init(_ conversationKey: SecretBytes, nonce: [UInt8]) {
      var expanded: [UInt8] = []
      for counter in UInt8(1)...3 {
        let previousBlock = Array(expanded.suffix(macByteCount))
        expanded += hmac(of: previousBlock + nonce + [counter], key: conversationKey)
      }
      streamKey = Array(expanded[0..<32])
      streamNonce = Array(expanded[32..<44])
      mac = Array(expanded[44..<76])
    }

    func applyStream(to input: [UInt8]) -> [UInt8] {
      var output = [UInt8](repeating: 0, count: input.count)
      crypto_stream_chacha20_ietf_xor(&output, input, UInt64(input.count), streamNonce, streamKey)
      return output
    }
  }
}
