/// A number as a spreadsheet may write it: `-1.234,5`, `1 234.5`, `($0.12)`, `9,5 ct/kWh` or `1e-05`.
struct WrittenNumber {
  private static let maximumBytes = 80
  /// What separates thousands, besides the point or the comma.
  private static let groupingMarks: Set<Character> = [" ", "'", "’"]

  let text: String
  /// The currency or unit beside the digits; empty without one.
  let unit: String
  /// The value if the point is the decimal mark; nil if it cannot be.
  let withPoint: Double?
  /// The value if the comma is the decimal mark; nil if it cannot be.
  let withComma: Double?

  init?(_ text: String) {
    guard text.utf8.count <= Self.maximumBytes, let first = text.firstIndex(where: \.isASCIIDigit),
      let last = text.lastIndex(where: \.isASCIIDigit)
    else { return nil }
    var prefix = text[..<first]
    var digits = String(text[first...last])
    var suffix = text[last...].dropFirst()
    if [".", ",", "-.", "-,"].contains(prefix) { digits = "0\(prefix.removeLast())\(digits)" }

    let isInParentheses = prefix.first == "(" && suffix.last == ")"
    let minusSigns = prefix.count { $0 == "-" } + (suffix == "-" ? 1 : 0) + (isInParentheses ? 1 : 0)
    if isInParentheses { prefix.removeFirst() }
    if isInParentheses || suffix == "-" { suffix.removeLast() }
    unit = prefix.isEmpty && suffix.isEmpty ? "" : "\(prefix.filter { !"+-".contains($0) }) \(suffix)".trimmed
    guard minusSigns <= 1, unit.isEmpty || UnitStatement.isUnit(unit) else { return nil }

    let sign: Double = minusSigns == 1 ? -1 : 1
    self.text = text
    withPoint = Self.value(of: digits, decimal: ".", grouping: ",").map { sign * $0 }
    withComma = Self.value(of: digits, decimal: ",", grouping: ".").map { sign * $0 }
    if withPoint == nil, withComma == nil { return nil }
  }

  func value(with mark: PriceFormat.DecimalMark) -> Double? { mark == .point ? withPoint : withComma }

  /// The decimal mark, if the number can be read in only one way.
  var provenMark: PriceFormat.DecimalMark? {
    if withComma == nil { return .point }
    return withPoint == nil ? .comma : nil
  }

  /// Whether it has two values, as `1,234` does.
  var isAmbiguous: Bool { provenMark == nil && withPoint != withComma }

  private static func value(of text: String, decimal: Character, grouping: Character) -> Double? {
    let exponent = text.drop { $0 != "e" && $0 != "E" }
    let parts = text[..<exponent.startIndex].split(separator: decimal, omittingEmptySubsequences: false)
    let groups = parts[0].split(omittingEmptySubsequences: false) { $0 == grouping || groupingMarks.contains($0) }
    let fraction = parts.count == 2 ? parts[1] : "0"
    guard parts.count <= 2, (groups + [fraction]).allSatisfy({ !$0.isEmpty && $0.allSatisfy(\.isASCIIDigit) }) else {
      return nil
    }
    let isGrouped = groups[0].count <= 3 && groups[0].first != "0" && groups.dropFirst().allSatisfy { $0.count == 3 }
    guard groups.count == 1 || isGrouped else { return nil }
    return Double("\(groups.joined()).\(fraction)\(exponent)")
  }
}

extension Character {
  var isASCIIDigit: Bool { isASCII && isNumber }
}
