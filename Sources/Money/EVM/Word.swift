import NodeCrypto
import ProviderTerms

/// The EVM's unit of data: 32 bytes that are a hash, an address or a big-endian number.
public struct Word: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The length of a word in bytes.
  public static let byteCount = 32
  /// The word without any bit set.
  public static let zero = Word(0)

  /// Its 32 bytes.
  public let bytes: [UInt8]

  /// The word with exactly these bytes; nil unless there are 32.
  public init?(bytes: some Collection<UInt8>) {
    guard bytes.count == Self.byteCount else { return nil }
    self.bytes = Array(bytes)
  }

  /// The word that `0x` and 64 hexadecimal digits spell.
  public init?(hex: String) {
    guard let bytes = Hex.decode(prefixed: hex) else { return nil }
    self.init(bytes: bytes)
  }

  /// A number, which must not be negative.
  public init(_ number: some BinaryInteger) {
    let value = UInt128(number)
    bytes = (0..<Self.byteCount).reversed().map { UInt8(truncatingIfNeeded: value >> ($0 * 8)) }
  }

  /// An address, padded with zeros in front.
  public init(_ address: EVMAddress) {
    bytes = [UInt8](repeating: 0, count: Self.byteCount - EVMAddress.byteCount) + address.bytes
  }

  /// The Keccak-256 hash of some bytes.
  public init(hashing bytes: some Sequence<UInt8>) { self.bytes = Keccak256.hash(bytes) }

  /// The word as a number, or the largest one if it does not fit.
  public var clampedNumber: UInt128 {
    guard bytes.prefix(16).allSatisfy({ $0 == 0 }) else { return .max }
    return bytes.suffix(16).reduce(0) { $0 << 8 | UInt128($1) }
  }

  /// The word as an address; nil unless it is padded with zeros.
  public var address: EVMAddress? {
    let padding = bytes.dropLast(EVMAddress.byteCount)
    return padding.allSatisfy { $0 == 0 } ? EVMAddress(bytes: bytes.suffix(EVMAddress.byteCount)) : nil
  }

  /// `0x` and 64 hexadecimal digits.
  public var description: String { Hex.encode(prefixing: bytes) }

  /// In the order of their numbers.
  public static func < (left: Self, right: Self) -> Bool { left.bytes.lexicographicallyPrecedes(right.bytes) }
}

extension Word: Codable {
  /// Reads the word's ``description``.
  public init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    guard let word = Word(hex: try container.decode(String.self)) else {
      throw DecodingError.dataCorruptedError(in: container, debugDescription: "not 32 bytes in hexadecimal")
    }
    self = word
  }

  /// Writes the word's ``description``.
  public func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }
}
