import Lightning
import NodeCrypto

/// Checks a bitcoin address, on the main network or a test network.
public enum BitcoinAddress {
  /// The most characters of an address (BIP 173).
  private static let maximumLength = 90

  /// Whether `text` is a SegWit or a legacy address with a correct checksum.
  public static func isValid(_ text: String) -> Bool {
    guard text.utf8.count <= maximumLength, text.allSatisfy(\.isASCII) else { return false }
    return isSegWit(text) || isLegacy(text)
  }

  // MARK: SegWit: bech32 (BIP 173) and bech32m (BIP 350)

  private static let networkPrefixes: Set<String> = ["bc", "tb", "bcrt"]

  private static func isSegWit(_ text: String) -> Bool {
    guard let address = Bech32(text), networkPrefixes.contains(address.prefix), let version = address.values.first
    else { return false }
    guard version <= 16, address.variant == (version == 0 ? .bech32 : .bech32m) else { return false }
    return isWitnessProgram(address.values.dropFirst(), version: version)
  }

  /// Whether 5-bit values encode a program of a length that the version allows, padded with at most four zero bits.
  private static func isWitnessProgram(_ values: ArraySlice<UInt8>, version: UInt8) -> Bool {
    let (byteCount, paddingBits) = (values.count * 5).quotientAndRemainder(dividingBy: 8)
    guard let last = values.last, paddingBits <= 4, last.trailingZeroBitCount >= paddingBits else { return false }
    return version == 0 ? [20, 32].contains(byteCount) : (2...40).contains(byteCount)
  }

  // MARK: Legacy: Base58Check

  private static let base58Alphabet = Array("123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz".utf8)
  /// The first byte of a key hash and of a script hash, on the main network and on test networks.
  private static let legacyVersions: Set<UInt8> = [0x00, 0x05, 0x6f, 0xc4]
  /// The version and a 20-byte hash.
  private static let legacyPayloadLength = 21
  private static let legacyChecksumLength = 4

  private static func isLegacy(_ text: String) -> Bool {
    guard let bytes = base58Decoded(text), bytes.count == legacyPayloadLength + legacyChecksumLength else {
      return false
    }
    let payload = Array(bytes.prefix(legacyPayloadLength))
    let checksum = SHA256.hash(SHA256.hash(payload)).prefix(legacyChecksumLength)
    return legacyVersions.contains(payload[0]) && bytes.suffix(legacyChecksumLength) == checksum
  }

  private static func base58Decoded(_ text: String) -> [UInt8]? {
    let values = text.utf8.compactMap { base58Alphabet.firstIndex(of: $0) }.map { UInt8($0) }
    guard values.count == text.utf8.count else { return nil }
    var littleEndian: [UInt8] = []
    for value in values {
      var carry = Int(value)
      for index in littleEndian.indices {
        carry += Int(littleEndian[index]) * 58
        littleEndian[index] = UInt8(truncatingIfNeeded: carry)
        carry >>= 8
      }
      if carry > 0 { littleEndian.append(UInt8(carry)) }
    }
    // Each leading zero digit stands for a leading zero byte.
    return Array(values.prefix { $0 == 0 }) + littleEndian.reversed()
  }
}
