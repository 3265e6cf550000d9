import Market
import OrderBook

/// The same GPUs from one provider, in parts that follow each other without a gap. Each part is a trade of its own, so
/// the market knows nothing of chains. A single match is a chain of one part.
public struct Chain: Hashable, Sendable {
  /// The most parts of a chain.
  public static let maximumParts: Int = 8

  /// At least one, the earliest first.
  public let parts: [Match]

  var gpus: Int32 { parts[0].gpus }
  var slots: SlotRange { SlotRange(start: parts[0].slots.start, end: parts[parts.count - 1].slots.end) }
  /// The sum of one GPU's prices over all slots, by which chains of one length compare.
  var weight: Int128 { parts.reduce(0) { $0 + Int128($1.price.micros) * Int128($1.slots.count) } }
}

/// A quote whose pieces may be chains.
public struct ChainedQuote: Sendable {
  /// The pieces with the lowest price.
  public internal(set) var cheapest: [Chain]
  /// The pieces with the earliest start.
  public internal(set) var soonest: [Chain]

  /// The same as a quote of single offers.
  public init(_ quote: Quote) {
    cheapest = quote.cheapest.map { Chain(parts: [$0]) }
    soonest = quote.soonest.map { Chain(parts: [$0]) }
  }

  /// The parts of both plans.
  public var matches: [Match] { (cheapest + soonest).flatMap(\.parts) }
}

/// What makes one chain better than another.
public enum ChainPreference: Sendable {
  case cheapest
  case soonest

  /// The smaller key is the better one.
  func key(weight: Int128, start: Slot) -> (Int128, Int128) {
    self == .cheapest ? (weight, Int128(start.index)) : (Int128(start.index), weight)
  }

  func key(of chain: Chain) -> (Int128, Int128) { key(weight: chain.weight, start: chain.slots.start) }
}
