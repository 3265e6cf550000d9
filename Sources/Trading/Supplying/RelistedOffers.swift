import Market
import NodeCore
import NodeCrypto

/// Offers again, once, what leases have released of offers that were placed by hand.
struct RelistedOffers: Sendable {
  enum Step {
    case review
    case adopt([TradeID])
    case relist(TradeID)
    case placed(TradeID)
    case saved([TradeID: Timestamp])
  }

  private var leaseEnds: [TradeID: Timestamp]
  private var refused: Set<TradeID> = []
  /// The offers that were placed, as far as the store still has their keys.
  private(set) var offers: Set<OrderID> = []

  init(_ leaseEnds: [TradeID: Timestamp]) { self.leaseEnds = leaseEnds }

  mutating func take(_ step: Step, _ context: SupplyContext, standing: StandingOffers) -> [SupplyStep] {
    switch step {
    case .review:
      let trades = context.market.endedSales(now: context.time).filter { !standing.keeps($0.offer) }.map(\.trade)
      return [.perform(.lookUp(trades.map(Self.key))), .relisting(.adopt(trades))]
    case .adopt(let trades):
      guard case .found(let placed) = context.answer else { return [] }
      offers = Set(placed.values)
      return trades.filter { leaseEnds[$0] == nil }.flatMap { trade in
        placed[Self.key(trade)] == nil ? [.relisting(.relist(trade))] : record(trade, context)
      }
    case .relist(let trade):
      guard case .place(let offer, let machine) = context.market.relisting(of: trade, now: context.time) else {
        return []
      }
      let command = OrderCommand.place(.offer(offer), placement: OrderPlacement(machine: machine))
      return [.submit(command, key: Self.key(trade)), .relisting(.placed(trade))]
    case .placed(let trade):
      switch context.result {
      case .failure(let refusal): return refused.insert(trade).inserted ? [.log(.notRelisted(trade, refusal))] : []
      case .success(let id):
        offers.insert(id)
        refused.remove(trade)
        return [.log(.relisted(id, lease: trade))] + record(trade, context)
      }
    case .saved(let ends):
      if context.isSaved { leaseEnds = ends }
      return []
    }
  }

  private func record(_ trade: TradeID, _ context: SupplyContext) -> [SupplyStep] {
    var ends = leaseEnds.filter { $0.value > context.time }
    ends[trade] = context.market.ledger[trade]?.terms.end
    return [.perform(.save(.relisted(ends))), .relisting(.saved(ends))]
  }

  private static func key(_ trade: TradeID) -> Digest {
    Blake2b.hash(Array("p2pnode/relisting-key/v1\0".utf8) + trade.bytes)
  }
}
