import Market

/// What is probably a mistake in an order, though the network allows it. A person is asked once more before such an order
/// is placed, and a program gets a warning.
public enum OrderDoubts {
  /// A price is far from another one when it is more than so many times as high, or as low.
  static let factor: Int128 = 3

  /// What the node knows of a class's price, in micro-units per GPU-hour.
  public struct ClassPrices: Hashable, Sendable {
    /// The lowest ask; nil without offers.
    public var ask: Int64?
    /// The highest bid; nil without bids.
    public var bid: Int64?
    /// The price of the last trade of the last day; nil without one.
    public var lastTrade: Int64?

    public init(ask: Int64? = nil, bid: Int64? = nil, lastTrade: Int64? = nil) {
      self.ask = ask
      self.bid = bid
      self.lastTrade = lastTrade
    }
  }

  // MARK: Prices

  /// A sentence about a price that is far from all known prices of the acceptable classes; nil if it is not, or if none is
  /// known. It names the best offer, else the best bid, else the last trade.
  ///
  /// - Parameters:
  ///   - side: `offer` or `bid`.
  ///   - micros: the order's price in micro-units per GPU-hour.
  public static func price(_ side: OrderDocument.Side, _ micros: Int64, among classes: [ClassPrices]) -> String? {
    let known: [(name: String, micros: Int64)] =
      classes.compactMap { $0.ask.map { ("best offer", $0) } } + classes.compactMap { $0.bid.map { ("best bid", $0) } }
      + classes.compactMap { $0.lastTrade.map { ("last trade", $0) } }
    let isHigh = known.allSatisfy { Int128(micros) > factor * Int128($0.micros) }
    let isLow = known.allSatisfy { Int128(micros) * factor < Int128($0.micros) }
    guard let (name, other) = known.first, micros > 0, isHigh || isLow else { return nil }
    let compared = isHigh ? times(micros, other) : fraction(micros, of: other)
    let sentence = "\(Decimal.format(micros: micros)) is \(compared) the \(name) \(Decimal.format(micros: other))"
    // The other direction costs the owner nothing, but the order may wait for ever.
    if isHigh == (side == .bid) { return sentence + "." }
    return sentence + ", so perhaps nobody \(isHigh ? "buys" : "sells") at that price."
  }

  /// `12 times`, `3.5 times`: with a decimal below ten.
  private static func times(_ micros: Int64, _ other: Int64) -> String {
    let (price, other) = (Int128(micros), Int128(max(1, other)))
    let tenths = (20 * price + other) / (2 * other)
    guard tenths < 100, tenths % 10 != 0 else { return "\((tenths + 5) / 10) times" }
    return "\(tenths / 10).\(tenths % 10) times"
  }

  private static let fractions = ["third", "quarter", "fifth", "sixth", "seventh", "eighth", "ninth", "tenth"]

  /// `a tenth of`, `less than a hundredth of`.
  private static func fraction(_ micros: Int64, of other: Int64) -> String {
    let (price, other) = (Int128(micros), Int128(other))
    let parts = Int((2 * other + price) / (2 * price))
    if parts - 3 < fractions.count {
      let name = fractions[max(0, parts - 3)]
      return "\(name == "eighth" ? "an" : "a") \(name) of"
    }
    return "less than a \(parts > 1000 ? "thousandth" : parts > 100 ? "hundredth" : "tenth") of"
  }

  // MARK: GPUs

  /// A sentence about an offer of GPUs that may be on offer already.
  ///
  /// - Parameter all: the most GPUs that are on offer at a moment of its window, its own included.
  public static func gpus(_ gpus: Int64, of gpuClass: String, amongAll all: Int64) -> String {
    "With this offer, \(all) GPUs of \(gpuClass) are on offer for that time, \(all - gpus) of them in other offers. The same "
      + "GPUs would be sold twice."
  }
}
