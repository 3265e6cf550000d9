import Market

/// What something costs, for people. Prices, payments and JSON have exact amounts instead.
public enum CostText {
  private static let microsPerCent: Int128 = 10_000

  /// Rounded up to cents, so that nobody is charged more than they were shown.
  public static func format(micros: Int64) -> String {
    let cents = (abs(Int128(micros)) + microsPerCent - 1) / microsPerCent
    return Decimal.format(micros: cents * microsPerCent * Int128(micros.signum()))
  }
}
