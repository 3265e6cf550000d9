import ProviderTerms

/// An argument of a contract's function, in Solidity's application binary interface.
public enum ABIValue: Sendable {
  /// A number, an address or `bytes32`.
  case word(Word)
  /// `bytes`.
  case bytes([UInt8])
  /// A struct, or the list of a function's arguments.
  case tuple([ABIValue])
  /// An array without a fixed length.
  case array([ABIValue])

  /// An unsigned number.
  public static func number(_ number: some BinaryInteger) -> ABIValue { .word(Word(number)) }

  public static func address(_ address: EVMAddress) -> ABIValue { .word(Word(address)) }

  /// The standard encoding.
  public var encoded: [UInt8] {
    switch self {
    case .word(let word):
      return word.bytes
    case .bytes(let bytes):
      let paddingCount = (Word.byteCount - bytes.count % Word.byteCount) % Word.byteCount
      return Word(bytes.count).bytes + bytes + [UInt8](repeating: 0, count: paddingCount)
    case .tuple(let members):
      return Self.encode(members)
    case .array(let elements):
      return Word(elements.count).bytes + Self.encode(elements)
    }
  }

  private var isDynamic: Bool {
    switch self {
    case .word: false
    case .bytes, .array: true
    case .tuple(let members): members.contains(where: \.isDynamic)
    }
  }

  /// Static members are written in place. Dynamic ones follow them, and leave their offset in place.
  private static func encode(_ members: [ABIValue]) -> [UInt8] {
    let encodings = members.map(\.encoded)
    let headCount = zip(members, encodings).reduce(0) { $0 + ($1.0.isDynamic ? Word.byteCount : $1.1.count) }
    var head: [UInt8] = []
    var tail: [UInt8] = []
    for (member, encoding) in zip(members, encodings) {
      if member.isDynamic {
        head += Word(headCount + tail.count).bytes
        tail += encoding
      } else {
        head += encoding
      }
    }
    return head + tail
  }
}

/// A function of a contract.
public struct ABIFunction: Sendable {
  /// The four bytes with which its calls begin.
  public let selector: [UInt8]

  /// The function with a signature such as `transfer(address,uint256)`.
  public init(_ signature: String) { selector = Array(Word(hashing: signature.utf8).bytes.prefix(4)) }

  /// The data of a call.
  public func callAsFunction(_ arguments: ABIValue...) -> [UInt8] { selector + ABIValue.tuple(arguments).encoded }
}

/// Reads encoded values. Every method returns nil for data that is too short or points outside of itself.
public struct ABIReader: Sendable {
  private let data: ArraySlice<UInt8>

  /// A reader of a function's result or arguments.
  public init(_ data: some Sequence<UInt8>) { self.data = Array(data)[...] }

  private init(slice: ArraySlice<UInt8>) { data = slice }

  /// The word at an index.
  public func word(_ index: Int) -> Word? { Word(bytes: data.dropFirst(index * Word.byteCount).prefix(Word.byteCount)) }

  /// The elements of the `bytes[]` whose offset is at an index.
  public func byteStrings(_ index: Int) -> [ABIReader]? {
    guard let (count, elements) = lengthPrefixed(index) else { return nil }
    var strings: [ABIReader] = []
    for position in 0..<count {
      guard let (length, rest) = elements.lengthPrefixed(position), length <= rest.data.count else { return nil }
      strings.append(ABIReader(slice: rest.data.prefix(length)))
    }
    return strings
  }

  /// Follows an offset to a length, and returns it with everything after it.
  private func lengthPrefixed(_ index: Int) -> (length: Int, rest: ABIReader)? {
    guard let offset = word(index)?.clampedNumber, offset <= data.count else { return nil }
    let target = ABIReader(slice: data.dropFirst(Int(offset)))
    guard let length = target.word(0)?.clampedNumber, length <= target.data.count else { return nil }
    return (Int(length), ABIReader(slice: target.data.dropFirst(Word.byteCount)))
  }
}
