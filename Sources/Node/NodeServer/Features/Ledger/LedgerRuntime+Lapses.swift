import Accounts
import Leases
import NodeAPI
import NodeCore
import NodeCrypto
import Settlement

/// A trade is final in the market, so only the accounts know that its booking has lapsed or was cancelled.
extension LedgerRuntime {
  func markingVoidBookings(in trades: [TradeDocument]) -> [TradeDocument] {
    trades.map { trade in
      guard trade.role != .observer, let record = record(of: trade.id, between: trade.provider, and: trade.buyer) else {
        return trade
      }
      var marked = trade
      marked.lapsed = record.hasLapsed
      marked.cancelled = record.isCancelled
      return marked
    }
  }

  func markingLapses(in orders: [OrderDocument]) async -> [OrderDocument] {
    let bids = orders.filter { $0.side == .bid && $0.gpusTraded ?? 0 > 0 }.map(\.id)
    guard !bids.isEmpty else { return orders }
    let trades = await node.read { core, _ in
      bids.flatMap(core.tradeTable.trades(of:)).compactMap { core.tradeTable[$0] }
    }
    let lapsed = trades.filter { record(of: $0.id, between: $0.terms.provider, and: $0.terms.buyer)?.hasLapsed == true }
    let gpus = Dictionary(lapsed.map { ($0.terms.bid, Int64($0.terms.gpus)) }, uniquingKeysWith: +)
    return orders.map { order in
      var marked = order
      marked.gpusLapsed = gpus[order.id]
      return marked
    }
  }

  private func record(of trade: TradeID, between provider: NodeID, and buyer: NodeID) -> LeaseRecord? {
    core.accounts.charge(of: trade, between: provider, and: buyer)?.record
  }
}
