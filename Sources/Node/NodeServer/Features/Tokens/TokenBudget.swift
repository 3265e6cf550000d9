import Market
import NodeCrypto

/// What counts against the limits of a token.
struct TokenUsage: Equatable, Sendable {
  var micros: Int128
  var gpuSeconds: Int128

  init(micros: Int64 = 0, gpuSeconds: Int64 = 0) {
    self.micros = Int128(micros)
    self.gpuSeconds = Int128(gpuSeconds)
  }

  mutating func add(_ other: TokenUsage, times factor: Int128 = 1) {
    micros += factor * other.micros
    gpuSeconds += factor * other.gpuSeconds
  }
}

/// An order that was placed under an API token.
struct TokenOrder: Codable, Equatable, Sendable {
  /// Names the request until there is an order.
  let ticket: String
  let timeMs: Timestamp
  /// The most that it can cost, and once it is decided what it has cost.
  var micros: Int64
  var order: String?
  var isDecided = false
  /// Of an offer: the most that it can sell, and once it is decided what it has sold.
  var gpuSeconds: Int64?
  /// Of an order that waits in the book: when it can trade for the last time, or has done so.
  var lastTradeMs: Timestamp?

  var id: OrderID? { order.flatMap { OrderID(hex: $0) } }
  var usage: TokenUsage { TokenUsage(micros: micros, gpuSeconds: gpuSeconds ?? 0) }

  /// The same request once it is known to have placed nothing.
  var void: TokenOrder { TokenOrder(ticket: ticket, timeMs: timeMs, micros: 0, isDecided: true) }
}

/// The orders of one API token, numbered from 0, with a running total of what they have used.
struct TokenBudget: Sendable {
  private(set) var orders: [TokenOrder] = []
  private var undecidedNumbers: Set<Int> = []
  /// The orders that count from their last trade, which can be long after they were placed.
  private var waitingNumbers: Set<Int> = []
  /// The number of the oldest order that was placed within the period.
  private var firstCounted = 0
  private var counted: TokenUsage = TokenUsage()

  /// The orders whose outcome is not known yet, the oldest first.
  var undecided: [(number: Int, order: TokenOrder)] { undecidedNumbers.sorted().map { ($0, orders[$0]) } }

  /// Replaces the order with this number, or adds it if the number is the next one. O(1).
  mutating func set(_ order: TokenOrder, number: Int) {
    if number == orders.count {
      orders.append(order)
    } else {
      if number >= firstCounted { counted.add(orders[number].usage, times: -1) }
      orders[number] = order
    }
    if number >= firstCounted { counted.add(order.usage) }
    if order.isDecided { undecidedNumbers.remove(number) } else { undecidedNumbers.insert(number) }
    if order.lastTradeMs == nil { waitingNumbers.remove(number) } else { waitingNumbers.insert(number) }
  }

  /// What is left of `limits` after the orders that were placed or could trade later than `sinceMs`.
  ///
  /// - Complexity: O(orders that have entered or left the period since the last call + waiting orders that have traded).
  mutating func remaining(of limits: TokenUsage, sinceMs: Timestamp) -> TokenUsage {
    while firstCounted < orders.count, orders[firstCounted].timeMs <= sinceMs {
      counted.add(orders[firstCounted].usage, times: -1)
      firstCounted += 1
    }
    // The period moves back when the clock does.
    while firstCounted > 0, orders[firstCounted - 1].timeMs > sinceMs {
      firstCounted -= 1
      counted.add(orders[firstCounted].usage)
    }
    var left = limits
    left.add(counted, times: -1)
    for number in waitingNumbers where number < firstCounted && orders[number].lastTradeMs ?? sinceMs > sinceMs {
      left.add(orders[number].usage, times: -1)
    }
    return TokenUsage(
      micros: Int64(clamping: max(0, left.micros)), gpuSeconds: Int64(clamping: max(0, left.gpuSeconds)))
  }
}
