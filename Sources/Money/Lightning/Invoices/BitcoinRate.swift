/// What one bitcoin is worth in the market's currency.
public struct BitcoinRate: Hashable, Comparable, Sendable {
  /// The rates and the amounts that can be stated, in micro-units.
  public static let allowedMicros: ClosedRange<Int64> = 1...1_000_000_000_000_000
  private static let satoshisPerBitcoin: Int128 = 100_000_000

  /// Micro-units for one bitcoin.
  public let micros: Int64

  /// A rate; nil outside ``allowedMicros``.
  public init?(micros: Int64) {
    guard Self.allowedMicros.contains(micros) else { return nil }
    self.micros = micros
  }

  /// What an amount is worth in micro-units, rounded down.
  public func worth(ofSatoshis satoshis: Int64) -> Int64 {
    Int64(clamping: Int128(satoshis) * Int128(micros) / Self.satoshisPerBitcoin)
  }

  /// The satoshis for an amount in micro-units. A payment is rounded up and a refund down, so both leave no debt.
  public func satoshis(for amountMicros: Int64, as purpose: InvoicePurpose) -> Int64 {
    let rounding = purpose == .payment ? Int128(micros) - 1 : 0
    return Int64(clamping: (Int128(amountMicros) * Self.satoshisPerBitcoin + rounding) / Int128(micros))
  }

  /// Lower rates come first.
  public static func < (left: Self, right: Self) -> Bool { left.micros < right.micros }
}
