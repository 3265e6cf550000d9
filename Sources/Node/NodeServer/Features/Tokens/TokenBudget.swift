/// A bid that was placed under an API token.
struct TokenBid: Codable, Equatable, Sendable {
  /// Names the request until there is an order.
  let ticket: String
  let timeMs: Int64
  /// The most that it can cost, and once it is decided what it has cost.
  var micros: Int64
  var order: String?
  var isDecided = false

  /// The same bid once it is known to have cost `micros`.
  func decided(micros: Int64) -> TokenBid {
    TokenBid(ticket: ticket, timeMs: timeMs, micros: micros, order: order, isDecided: true)
  }
}

/// The bids of one API token, numbered from 0, with a running total of what they have spent.
struct TokenBudget: Sendable {
  private(set) var bids: [TokenBid] = []
  private var undecidedNumbers: Set<Int> = []
  /// The number of the oldest bid that still counts against the budget.
  private var firstCounted = 0
  private var countedMicros: Int128 = 0

  /// The bids whose cost is not known yet, the oldest first.
  var undecided: [(number: Int, bid: TokenBid)] { undecidedNumbers.sorted().map { ($0, bids[$0]) } }

  /// Replaces the bid with this number, or adds it if the number is the next one. O(1).
  mutating func set(_ bid: TokenBid, number: Int) {
    if number == bids.count {
      bids.append(bid)
    } else {
      if number >= firstCounted { countedMicros -= Int128(bids[number].micros) }
      bids[number] = bid
    }
    if number >= firstCounted { countedMicros += Int128(bid.micros) }
    if bid.isDecided {
      undecidedNumbers.remove(number)
    } else {
      undecidedNumbers.insert(number)
    }
  }

  /// What is left of `limitMicros` after the bids placed later than `sinceMs`.
  ///
  /// - Complexity: O(bids that have entered or left the period since the last call).
  mutating func remainingMicros(of limitMicros: Int64, sinceMs: Int64) -> Int64 {
    while firstCounted < bids.count, bids[firstCounted].timeMs <= sinceMs {
      countedMicros -= Int128(bids[firstCounted].micros)
      firstCounted += 1
    }
    // The period moves back when the clock does.
    while firstCounted > 0, bids[firstCounted - 1].timeMs > sinceMs {
      firstCounted -= 1
      countedMicros += Int128(bids[firstCounted].micros)
    }
    return Int64(clamping: max(0, Int128(limitMicros) - countedMicros))
  }
}
