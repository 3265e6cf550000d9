import Market
import NodeCrypto

extension SortedIndex<TradeID> {
  /// The ids that begin with these hexadecimal digits, ascending.
  func matching(_ digits: String) -> [TradeID] {
    guard let range = TradeID.range(beginningWith: digits) else { return [] }
    return ascending(from: range.lowerBound).prefix(while: range.contains)
  }

  /// The ids just before and after one, which decide how many digits tell it from the others.
  func neighbours(of trade: TradeID) -> [TradeID] {
    [descending(below: trade).first { _ in true }, ascending(from: trade).first { $0 != trade }].compactMap { $0 }
  }
}
