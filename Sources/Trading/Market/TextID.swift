/// An id that is text of any length. `Tag` keeps the ids of different things apart. It is printed and coded as that text.
public struct TextID<Tag>: Hashable, Comparable, Sendable, ExpressibleByStringInterpolation, CustomStringConvertible {
  /// The id as it is written.
  public let text: String

  public init(_ text: String) { self.text = text }
  public init(stringLiteral text: String) { self.text = text }

  /// Its first characters, for a person.
  public func short(_ count: Int = 8) -> String { String(text.prefix(count)) }

  public var description: String { text }
  public static func < (left: Self, right: Self) -> Bool { left.text < right.text }
}

extension TextID: Codable, CodingKeyRepresentable {
  public init(from decoder: any Decoder) throws { text = try String(from: decoder) }
  public func encode(to encoder: any Encoder) throws { try text.encode(to: encoder) }
  public init?(codingKey: some CodingKey) { text = codingKey.stringValue }
  public var codingKey: any CodingKey { text.codingKey }
}
