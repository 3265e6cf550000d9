import Market

/// The version of a GPU driver, such as `570` or `570.86.15`. Versions are compared number by number.
public struct DriverVersion: Comparable, Hashable, Codable, Sendable, CustomStringConvertible {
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

  /// The first version of a release branch.
  init(branch: UInt32) { numbers = [branch] }

  /// The version with dots between its numbers.
  public var description: String { numbers.map { String($0) }.joined(separator: ".") }

  /// Whether `left` is the older one.
  public static func < (left: Self, right: Self) -> Bool { left.numbers.lexicographicallyPrecedes(right.numbers) }
}
