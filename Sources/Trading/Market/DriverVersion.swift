/// The version of a GPU driver or of CUDA, such as `570.86.15` or `12.8`. Versions are compared number by number.
public struct DriverVersion: Comparable, Hashable, Sendable, CustomStringConvertible {
  /// The forms that are allowed, for an error.
  public static let allowed = "a version such as 570 or 570.86"

  /// Without trailing zeros, so that `570.0` equals `570`.
  private let numbers: [UInt32]

  /// Nil unless the text is numbers with dots between them.
  public init?(_ text: String) {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    var numbers = parts.compactMap { $0.isDigits ? UInt32($0) : nil }
    guard numbers.count == parts.count else { return nil }
    while numbers.count > 1, numbers.last == 0 { numbers.removeLast() }
    self.numbers = numbers
  }

  /// A version from its numbers, of which the last is not zero.
  package init(numbers: [UInt32]) { self.numbers = numbers }

  /// The first number. A driver runs the programs of any CUDA with the same one.
  public var major: UInt32 { numbers.first ?? 0 }

  /// The version with dots between its numbers.
  public var description: String { numbers.map { String($0) }.joined(separator: ".") }

  /// Whether `left` is the older one.
  public static func < (left: Self, right: Self) -> Bool { left.numbers.lexicographicallyPrecedes(right.numbers) }
}

extension DriverVersion: Codable {
  private enum FormerKeys: CodingKey {
    case numbers
  }

  /// Reads a version as text, or as the list of numbers that earlier jobs have stored.
  public init(from decoder: any Decoder) throws {
    if let former = try? decoder.container(keyedBy: FormerKeys.self) {
      self.init(numbers: try former.decode([UInt32].self, forKey: .numbers))
      return
    }
    let container = try decoder.singleValueContainer()
    guard let version = DriverVersion(try container.decode(String.self)) else {
      throw DecodingError.dataCorruptedError(in: container, debugDescription: "allowed: \(Self.allowed)")
    }
    self = version
  }

  /// Writes the version as text.
  public func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }
}
