/// Percentages, which are kept in basis points: hundredths of a percent.
extension Decimal {
  /// The text of basis points that are not negative, such as `2.5%`.
  public static func percent(basisPoints: Int64) -> String {
    let digits = String(100 + basisPoints % 100).dropFirst()
    let fraction = digits == "00" ? "" : "." + (digits.last == "0" ? digits.dropLast() : digits)
    return "\(basisPoints / 100)\(fraction)%"
  }

  /// The basis points of a text such as `2.5%` or `2.5`; nil if it is not a number with at most two decimals.
  public static func basisPoints(percent text: String) -> Int64? {
    let number = text.hasSuffix("%") ? text.dropLast() : text[...]
    guard let micros = TypedNumber.micros(number), micros % 10_000 == 0 else { return nil }
    return micros / 10_000
  }
}
