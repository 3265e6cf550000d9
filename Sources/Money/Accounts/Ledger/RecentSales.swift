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
  private var ids: SortedIndex<TradeID> = SortedIndex()

  /// Their ids, ascending.
  public var trades: [TradeID] { ids.matching("") }

  public subscript(trade: TradeID) -> Sale? { sales[trade] }

  /// The sales whose ids begin with these hexadecimal digits.
  ///
  /// - Complexity: O(log sales + results).
  public func matching(_ digits: String) -> [Sale] { ids.matching(digits).compactMap { sales[$0] } }

  /// The ids just before and after one, whose names depend on it.
  func neighbours(of trade: TradeID) -> [TradeID] { ids.neighbours(of: trade) }

  mutating func add(_ sale: Sale) {
    guard sales.updateValue(sale, forKey: sale.trade) == nil else { return }
    ids.insert(sale.trade)
    ends.set(sale.trade, to: sale.terms.end)
  }

  /// Forgets the sales that ended more than `memory` milliseconds ago, and others that are over if there are too many.
  ///
  /// - Returns: the forgotten sales.
  mutating func expire(memory: TimeSpan, now: Timestamp) -> [Sale] {
    var forgotten: [Sale] = []
    while let end = ends.next, end <= (sales.count > Self.maximum ? now : now - memory) {
      forgotten += ends.takeDue(now: end).compactMap { sales.removeValue(forKey: $0) }
    }
    for sale in forgotten { ids.remove(sale.trade) }
    return forgotten
  }
}
