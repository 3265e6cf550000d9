import NodeCrypto

/// The first digits of an order's or a node's id, by which a person names it.
public struct IdentifierPrefix: Hashable, Sendable {
  /// The fewest digits that are accepted.
  public static let shortest = 4

  /// The first digits of an id, as a table or a sentence shows them.
  public static func short(_ id: String) -> String { String(id.prefix(10)) }

  /// The same with a node's name. The id comes first, so that a narrow column never leaves only the name.
  public static func short(_ id: String, named name: String?) -> String { short(id) + (name.map { " (\($0))" } ?? "") }

  private let digits: [UInt8]

  /// The digits, in upper or lower case; nil when they are too few, too many or not hexadecimal.
  public init?(_ text: some StringProtocol) {
    guard (Self.shortest...64).contains(text.utf8.count) else { return nil }
    digits = text.utf8.compactMap { Hex.digit(ofCharacter: $0) }
    guard digits.count == text.utf8.count else { return nil }
  }

  /// Whether `id` begins with these digits.
  public func matches<Tag>(_ id: Identifier<Tag>) -> Bool {
    id.withBytes { bytes in
      digits.indices.allSatisfy { index in
        let byte = bytes[index / 2]
        return digits[index] == (index.isMultiple(of: 2) ? byte >> 4 : byte & 15)
      }
    }
  }
}
