/// A text in bech32 (BIP 173) or bech32m (BIP 350), as bitcoin addresses and Lightning invoices use it.
public struct Bech32: Hashable, Sendable {
  /// What the checksum leaves over.
  public enum Variant: UInt32, Sendable {
    case bech32 = 1
    case bech32m = 0x2bc8_30a3
  }

  private static let alphabet = Array("qpzry9x8gf2tvdw0s3jn54khce6mua7l".utf8)
  private static let generator: [UInt32] = [0x3b6a_57b2, 0x2650_8e6d, 0x1ea1_19fa, 0x3d42_33dd, 0x2a14_62b3]
  private static let checksumLength = 6

  /// The human-readable part, in lowercase.
  public let prefix: String
  /// The data as values of five bits, without the checksum.
  public let values: [UInt8]
  /// Its checksum.
  public let variant: Variant

  /// Data in the original variant.
  public init(prefix: String, values: [UInt8]) {
    self.prefix = prefix
    self.values = values
    variant = .bech32
  }

  /// Reads a text; nil if it mixes cases or fails its checksum. The caller limits the length.
  public init?(_ text: String) {
    let lowercase = text.lowercased()
    guard text.utf8.allSatisfy({ (0x21...0x7E).contains($0) }), text == lowercase || text == text.uppercased(),
      let separator = lowercase.lastIndex(of: "1")
    else { return nil }
    let digits = lowercase[separator...].dropFirst().utf8
    let all = digits.compactMap { Self.alphabet.firstIndex(of: $0) }.map { UInt8($0) }
    prefix = String(lowercase[..<separator])
    guard all.count == digits.count, all.count >= Self.checksumLength,
      let variant = Variant(rawValue: Self.residue(of: all, after: prefix))
    else { return nil }
    self.variant = variant
    values = all.dropLast(Self.checksumLength)
  }

  /// The text with its checksum.
  public var text: String {
    let padded = values + repeatElement(0, count: Self.checksumLength)
    let checksum = Self.residue(of: padded, after: prefix) ^ variant.rawValue
    let checksumValues = (0..<Self.checksumLength).reversed().map { UInt8(checksum >> (5 * $0) & 31) }
    return prefix + "1" + String(decoding: (values + checksumValues).map { Self.alphabet[Int($0)] }, as: UTF8.self)
  }

  /// The whole bytes in values of five bits.
  static func bytes(of values: ArraySlice<UInt8>) -> [UInt8] {
    var bytes: [UInt8] = []
    var buffer: UInt32 = 0
    var bitCount = 0
    for value in values {
      buffer = buffer << 5 | UInt32(value)
      bitCount += 5
      guard bitCount >= 8 else { continue }
      bitCount -= 8
      bytes.append(UInt8(truncatingIfNeeded: buffer >> bitCount))
    }
    return bytes
  }

  /// The remainder of the checksum's polynomial.
  private static func residue(of values: [UInt8], after prefix: String) -> UInt32 {
    let expandedPrefix: [UInt8] = prefix.utf8.map { $0 >> 5 } + [0] + prefix.utf8.map { $0 & 31 }
    var residue: UInt32 = 1
    for value in expandedPrefix + values {
      let overflow = residue >> 25
      residue = ((residue & 0x1ff_ffff) << 5) ^ UInt32(value)
      for (bit, term) in generator.enumerated() where (overflow >> bit) & 1 == 1 {
        residue ^= term
      }
    }
    return residue
  }
}
