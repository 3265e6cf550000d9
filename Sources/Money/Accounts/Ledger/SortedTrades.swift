import NodeCrypto

/// The ids of trades in ascending order, to find them by their first digits.
struct SortedTrades: Sendable {
  private(set) var all: [TradeID] = []

  /// The ids that begin with these hexadecimal digits.
  ///
  /// - Complexity: O(log ids + results).
  func matching(_ digits: String) -> ArraySlice<TradeID> {
    guard let lowest = TradeID(hex: digits + String(repeating: "0", count: max(0, 64 - digits.count))) else {
      return []
    }
    return all[position(of: lowest)...].prefix { $0.hex.hasPrefix(digits) }
  }

  /// The ids just before and after one, which decide how many digits tell it from the others.
  func neighbours(of trade: TradeID) -> [TradeID] {
    let index = position(of: trade)
    return all[max(0, index - 1)..<min(all.count, index + 2)].filter { $0 != trade }
  }

  mutating func insert(_ trade: TradeID) {
    let index = position(of: trade)
    if index == all.count || all[index] != trade { all.insert(trade, at: index) }
  }

  mutating func removeAll(where isGone: (TradeID) -> Bool) { all.removeAll(where: isGone) }

  /// The index of the first id that is not below `trade`.
  private func position(of trade: TradeID) -> Int {
    var range = all.indices
    while !range.isEmpty {
      let middle = range.lowerBound + range.count / 2
      range = all[middle] < trade ? middle + 1..<range.upperBound : range.lowerBound..<middle
    }
    return range.lowerBound
  }
}
