/// An enum in a document, to which a newer node may add values. Those decode as ``unknown``.
public protocol OpenEnum: RawRepresentable<String>, Codable, CaseIterable, Hashable, Sendable {
  /// Stands for any value that this version does not know.
  static var unknown: Self { get }
}

extension OpenEnum {
  /// All cases but ``unknown``.
  public static var knownCases: [Self] { allCases.filter { $0 != unknown } }

  /// The case called `name`, or ``unknown``.
  public init(name: String) { self = Self(rawValue: name) ?? .unknown }

  /// Decodes any string.
  public init(from decoder: any Decoder) throws { self.init(name: try String(from: decoder)) }
}
