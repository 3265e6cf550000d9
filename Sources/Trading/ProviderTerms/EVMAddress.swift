import NodeCrypto

/// The address of an account or a contract on an EVM chain.
public struct EVMAddress: Hashable, Comparable, Sendable, CustomStringConvertible {
  /// The length of an address in bytes.
  public static let byteCount = 20

  /// Its 20 bytes.
  public let bytes: [UInt8]

  /// The address with exactly these bytes; nil unless there are 20.
  public init?(bytes: some Collection<UInt8>) {
    guard bytes.count == Self.byteCount else { return nil }
    self.bytes = Array(bytes)
  }

  /// Reads `0x` and 40 hexadecimal digits; nil unless their capitals match the checksum of EIP-55.
  ///
  /// An address in a single case has no checksum. It is accepted, as wallets accept it.
  public init?(_ text: String) {
    guard let bytes = Hex.decode(prefixed: text) else { return nil }
    self.init(bytes: bytes)
    let isMixedCase = text.contains(where: \.isUppercase) && text.dropFirst(2).contains(where: \.isLowercase)
    guard !isMixedCase || text == description else { return nil }
  }

  /// An address that is written in the source code. Traps if it is invalid.
  public init(constant text: StaticString) {
    guard let address = EVMAddress(text.description) else { preconditionFailure("\(text) is not an address") }
    self = address
  }

  /// Whether it is the zero address, which nobody owns.
  public var isZero: Bool { bytes.allSatisfy { $0 == 0 } }

  /// The address with the checksum of EIP-55.
  public var description: String {
    let digits = Hex.encode(bytes)
    let hash = Keccak256.hash(digits.utf8)
    let cased = digits.enumerated().map { index, digit in
      let nibble = index.isMultiple(of: 2) ? hash[index / 2] >> 4 : hash[index / 2] & 0x0f
      return nibble >= 8 ? digit.uppercased() : String(digit)
    }
    return "0x" + cased.joined()
  }

  /// In the order of their bytes.
  public static func < (left: Self, right: Self) -> Bool { left.bytes.lexicographicallyPrecedes(right.bytes) }
}

extension EVMAddress: Codable {
  /// Reads the address's ``description``.
  public init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    guard let address = EVMAddress(try container.decode(String.self)) else {
      throw DecodingError.dataCorruptedError(in: container, debugDescription: "not an address")
    }
    self = address
  }

  /// Writes the address's ``description``.
  public func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }
}
