import Accounts
import Market
import NodeCore
import NodeCrypto
import OrderBook
import Settlement

/// What a node has spent in a calendar month, or may still have to for what it has bid and bought, in micro-units.
package struct MonthlySpending: Sendable {
  private let times: Range<Timestamp>
  private let openBidMicros: Int64
  /// The ledger hears of a purchase a moment after the market.
  private let recentPurchases: [Terms]

  /// - Parameter replaced: a bid that is about to be amended.
  package init(in market: NodeCore, without replaced: OrderID? = nil, now: Timestamp) {
    times = Month(of: now).times
    let open = market.book.orders(ownedBy: market.own).filter {
      $0.id != replaced && market.ownOffers.canStillSell($0.id, now: now)
    }
    openBidMicros = open.sum { $0.order.body.maximumCostMicros(in: market.genesis) }
    let trades = market.tradeTable.latest(since: times.lowerBound) { trade in
      market.isOwn(trade.terms.buyer) && [.proposed, .held, .settled].contains(trade.state)
    }
    recentPurchases = trades.map(\.terms)
  }

  /// A lease counts in the month in which it was bought: with its total until it is over, and then with its bill.
  ///
  /// - Complexity: O(the ledger's trades and Lightning payments).
  package func micros(with ledger: LedgerCore, now: Timestamp) -> Int64 {
    let accounts = ledger.accounts
    func counts(_ terms: Terms) -> Bool {
      times.contains(terms.deadline) && accounts.ownKeys.contains(terms.buyer)
        && !accounts.ownKeys.contains(terms.provider)
    }
    let charged = accounts.journals.flatMap { $0.charges.values.lazy.map(\.sale.terms).filter(counts) }
    let purchases = Set(recentPurchases.filter(counts) + charged)
    let leaseMicros = purchases.sum { ledger.cost(ofPurchase: $0, now: now).micros }
    let gasMicros = accounts.gasCosts.filter { times.contains($0.time) }.sum(\.micros)
    let routingMicros = accounts.lightningStatus.routingFees.filter { times.contains($0.time) }.sum(\.micros)
    return [openBidMicros, leaseMicros, gasMicros, routingMicros].sum { $0 }
  }
}

extension OrderBody {
  /// The most that a bid can cost; 0 for an offer.
  package func maximumCostMicros(in genesis: Genesis) -> Int64 { maximumCostMicros(ofGPUs: gpus, in: genesis) }

  /// The same for some of its GPUs.
  package func maximumCostMicros(ofGPUs gpus: Int32, in genesis: Genesis) -> Int64 {
    guard case .bid(let bid) = self, gpus > 0 else { return 0 }
    guard let total = genesis.total(bid.price, gpus: gpus, slots: bid.durationSlots) else { return .max }
    // Each piece of a split bid is rounded up by itself.
    let rounding = isSplit ? Int64(gpus) : 0
    return Int64(clamping: Int128(total.micros) + Int128(rounding))
  }
}
