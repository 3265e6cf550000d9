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

  private static let networkPrefixes: Set<Substring> = ["bc", "tb", "bcrt"]
  private static let bech32Alphabet = Array("qpzry9x8gf2tvdw0s3jn54khce6mua7l".utf8)
  private static let bech32Generator: [UInt32] = [0x3b6a_57b2, 0x2650_8e6d, 0x1ea1_19fa, 0x3d42_33dd, 0x2a14_62b3]
  private static let bech32Residue: UInt32 = 1
  private static let bech32mResidue: UInt32 = 0x2bc8_30a3
  private static let bech32ChecksumLength = 6

  private static func isSegWit(_ text: String) -> Bool {
    let lowercase = text.lowercased()
    guard text == lowercase || text == text.uppercased() else { return false }
    guard let separator = lowercase.lastIndex(of: "1") else { return false }
    let prefix = lowercase[..<separator]
    guard networkPrefixes.contains(prefix) else { return false }
    guard let values = digits(of: lowercase[separator...].dropFirst(), in: bech32Alphabet) else { return false }
    guard values.count > bech32ChecksumLength else { return false }

    let version = values[0]
    let expandedPrefix: [UInt8] = prefix.utf8.map { $0 >> 5 } + [0] + prefix.utf8.map { $0 & 31 }
    let expectedResidue = version == 0 ? bech32Residue : bech32mResidue
    guard version <= 16, residue(of: expandedPrefix + values) == expectedResidue else { return false }
    return isWitnessProgram(values.dropFirst().dropLast(bech32ChecksumLength), version: version)
  }

  /// The remainder of the checksum's polynomial over 5-bit values.
  private static func residue(of values: [UInt8]) -> UInt32 {
    var residue: UInt32 = 1
    for value in values {
      let overflow = residue >> 25
      residue = ((residue & 0x1ff_ffff) << 5) ^ UInt32(value)
      for (bit, term) in bech32Generator.enumerated() where (overflow >> bit) & 1 == 1 {
        residue ^= term
      }
    }
    return residue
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
    guard let values = digits(of: text[...], in: base58Alphabet) else { return nil }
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

  /// The position of each character in `alphabet`; nil when a character is not in it.
  private static func digits(of text: Substring, in alphabet: [UInt8]) -> [UInt8]? {
    let positions = text.utf8.compactMap { alphabet.firstIndex(of: $0) }
    return positions.count == text.utf8.count ? positions.map { UInt8($0) } : nil
  }
}
