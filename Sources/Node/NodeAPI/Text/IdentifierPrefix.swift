import NodeCrypto

/// The first digits of an order's or a node's id, by which a person names it.
public struct IdentifierPrefix: Hashable, Sendable {
  /// The fewest digits that are accepted.
  public static let shortest = 4

  /// The first digits of an id, as a table or a sentence shows them.
  public static func short(_ id: some CustomStringConvertible) -> String { String(id.description.prefix(10)) }

  /// The same with a node's name. The id comes first, so that a narrow column never leaves only the name.
  public static func short(_ id: some CustomStringConvertible, named name: String?) -> String {
    short(id) + (name.map { " (\($0))" } ?? "")
  }

  private let digests: ClosedRange<Digest>

  /// The digits, in upper or lower case; nil when they are too few, too many or not hexadecimal.
  public init?(_ text: some StringProtocol) {
    guard text.utf8.count >= Self.shortest, let range = Digest.range(beginningWith: String(text)) else { return nil }
    digests = range
  }

  /// The ids that begin with these digits.
  public func range<Tag>() -> ClosedRange<Identifier<Tag>> {
    Identifier(retagging: digests.lowerBound)...Identifier(retagging: digests.upperBound)
  }

  /// Whether `id` begins with these digits.
  public func matches<Tag>(_ id: Identifier<Tag>) -> Bool { digests.contains(Digest(retagging: id)) }
}
