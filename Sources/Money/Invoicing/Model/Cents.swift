import Market

/// An amount in hundredths of a currency's unit, as invoices state it.
public struct Cents: Hashable, Comparable, Sendable, CustomStringConvertible {
  static let microsPerCent: Int64 = 10_000

  /// The number of cents.
  public let count: Int64

  init(_ count: Int64) { self.count = count }

  /// Rounds away from zero, as bills and balances do.
  init(roundingUp micros: Int64) {
    let (whole, fraction) = micros.quotientAndRemainder(dividingBy: Self.microsPerCent)
    count = whole + fraction.signum()
  }

  /// The amount with exactly two decimals, such as `12.50`.
  public var description: String { Decimal.format(micros: micros) }

  var micros: Int128 { Int128(count) * Int128(Self.microsPerCent) }

  static func + (left: Self, right: Self) -> Self { Cents(left.count + right.count) }

  static func - (left: Self, right: Self) -> Self { Cents(left.count - right.count) }

  /// The smaller amount comes first.
  public static func < (left: Self, right: Self) -> Bool { left.count < right.count }
}

extension Int64 {
  /// `self × numerator / denominator`, with halves rounded away from zero. The denominator must be positive.
  func scaled(by numerator: Int64, over denominator: Int64) -> Int64 {
    let product = Int128(self) * Int128(numerator)
    let half = Int128(denominator / 2) * product.signum()
    return Int64(clamping: (product + half) / Int128(denominator))
  }
}
