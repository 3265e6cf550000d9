import Market

/// The most that a purchase pays for a GPU-hour if its buyer names no limit.
///
/// It rests on ``ReferencePrices``, because fresh keys can move any price in the market.
public enum DefaultPriceLimit {
  /// High enough for a market whose prices have tripled, and low enough to catch a slipped decimal point.
  public static let multiple: Int64 = 5

  /// About what a dollar is worth. The rates are rounded, and serve for nothing else.
  private static let unitsPerDollar: [String: Double] = [
    "AUD": 1.5, "BRL": 5.5, "BTC": 0.00001, "CAD": 1.4, "CHF": 0.9, "CNY": 7, "CZK": 23, "DKK": 7, "EUR": 0.9,
    "GBP": 0.8, "HUF": 360, "INR": 85, "JPY": 150, "KRW": 1400, "NOK": 10, "PLN": 4, "RON": 4.5, "SEK": 10,
    "SGD": 1.3, "USD": 1, "USDC": 1, "USDT": 1,
  ]

  /// Nil in a currency whose worth is unknown.
  public static func price(of gpuClass: GPUClass, currency: String) -> Price? {
    guard let rate = unitsPerDollar[currency] else { return nil }
    let dollarMicros = ReferencePrices.micros[gpuClass.id] ?? comparableMicros(memoryMiB: gpuClass.vramMiB)
    return Price(micros: Int64((Double(multiple * dollarMicros) * rate).rounded()))
  }

  /// The highest reference price among the classes with no more memory, which always include the smallest.
  private static func comparableMicros(memoryMiB: Int64) -> Int64 {
    let known = GPUCatalogue.classes.filter { ReferencePrices.micros[$0.id] != nil }
    let mostMiB = max(memoryMiB, known.map(\.vramMiB).min() ?? 0)
    return known.filter { $0.vramMiB <= mostMiB }.compactMap { ReferencePrices.micros[$0.id] }.max() ?? 0
  }
}
