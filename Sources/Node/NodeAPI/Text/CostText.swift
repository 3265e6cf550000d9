import Market

/// What something costs, for people. Prices, payments and JSON have exact amounts instead.
public enum CostText {
  private static let microsPerCent: Int128 = 10_000

  /// Rounded up to cents, so that nobody is charged more than they were shown.
  public static func format(micros: Int64) -> String {
    let cents = (abs(Int128(micros)) + microsPerCent - 1) / microsPerCent
    return grouped(micros: cents * microsPerCent * Int128(micros.signum()))
  }

  /// The exact amount, with commas between the thousands.
  public static func grouped(micros: some SignedInteger) -> String {
    var text = Decimal.format(micros: micros)
    var position = text.firstIndex(of: ".") ?? text.endIndex
    while text[..<position].count(where: \.isNumber) > 3 {
      position = text.index(position, offsetBy: -3)
      text.insert(",", at: position)
    }
    return text
  }
}
