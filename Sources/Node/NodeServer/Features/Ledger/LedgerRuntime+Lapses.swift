import Accounts
import Leases
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

/// A trade is final in the market, so only the accounts know that its booking has lapsed.
extension LedgerRuntime {
  func markingLapses(in trades: [TradeDocument]) -> [TradeDocument] {
    trades.map { trade in
      var marked = trade
      if trade.role != .observer, hasLapsed(trade.id, between: trade.provider, and: trade.buyer) {
        marked.lapsed = true
      }
      return marked
    }
  }

  func markingLapses(in orders: [OrderDocument]) async -> [OrderDocument] {
    let bids = orders.filter { $0.side == .bid && $0.gpusTraded ?? 0 > 0 }.map(\.id)
    guard !bids.isEmpty else { return orders }
    let trades = await node.read { core, _ in
      bids.flatMap(core.tradeTable.trades(of:)).compactMap { core.tradeTable[$0] }
    }
    let lapsed = trades.filter { hasLapsed($0.id, between: $0.terms.provider, and: $0.terms.buyer) }
    let gpus = Dictionary(lapsed.map { ($0.terms.bid, Int64($0.terms.gpus)) }, uniquingKeysWith: +)
    return orders.map { order in
      var marked = order
      marked.gpusLapsed = gpus[order.id]
      return marked
    }
  }

  private func hasLapsed(_ trade: TradeID, between provider: NodeID, and buyer: NodeID) -> Bool {
    core.accounts.charge(of: trade, between: provider, and: buyer)?.record.hasLapsed == true
  }
}
