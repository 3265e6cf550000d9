import Leases
import Market
import NodeCrypto
import Records
import Settlement

/// The trades that are shown as leases.
public struct RecentSales: Sendable {
  /// Of more leases than this, those that have been over the longest are no longer shown.
  static let maximum = 2000

  private var sales: [TradeID: Sale] = [:]
  private var ends = Schedule<TradeID>()
  /// Their ids, ascending.
  public private(set) var trades: [TradeID] = []

  /// The sale with this id.
  public subscript(trade: TradeID) -> Sale? { sales[trade] }

  /// The sales whose ids begin with these hexadecimal digits.
  ///
  /// - Complexity: O(log sales + results).
  public func matching(_ digits: String) -> [Sale] {
    guard let lowest = TradeID(hex: digits + String(repeating: "0", count: max(0, 64 - digits.count))) else {
      return []
    }
    return trades[position(of: lowest)...].prefix { $0.hex.hasPrefix(digits) }.compactMap { sales[$0] }
  }

  /// The ids just before and after one, which decide how many digits tell it from the others.
  public func neighbours(of trade: TradeID) -> [TradeID] {
    let index = position(of: trade)
    return trades[max(0, index - 1)..<min(trades.count, index + 2)].filter { $0 != trade }
  }

  mutating func add(_ sale: Sale) {
    guard sales.updateValue(sale, forKey: sale.trade) == nil else { return }
    trades.insert(sale.trade, at: position(of: sale.trade))
    ends.set(sale.trade, to: sale.terms.end)
  }

  /// Forgets the sales that ended more than `memory` milliseconds ago, and others that are over if there are too many.
  ///
  /// - Returns: the forgotten sales.
  mutating func expire(memory: Int64, now: Timestamp) -> [Sale] {
    var forgotten: [Sale] = []
    while let end = ends.next, end <= (sales.count > Self.maximum ? now : now - memory) {
      forgotten += ends.takeDue(now: end).compactMap { sales.removeValue(forKey: $0) }
    }
    if !forgotten.isEmpty { trades = trades.filter { sales[$0] != nil } }
    return forgotten
  }

  /// The index of the first id that is not below `trade`.
  private func position(of trade: TradeID) -> Int {
    var range = trades.indices
    while !range.isEmpty {
      let middle = range.lowerBound + range.count / 2
      range = trades[middle] < trade ? middle + 1..<range.upperBound : range.lowerBound..<middle
    }
    return range.lowerBound
  }
}
