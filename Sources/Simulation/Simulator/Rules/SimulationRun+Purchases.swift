import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement

/// The final checks of purchases and of bids in pieces.
extension SimulationRun {
  /// The legs that a maker still holds although their purchase is over.
  func legsToFree(at node: VirtualNode) -> [Trade] {
    guard let core = node.process?.core else { return [] }
    return core.tradeTable.sorted.filter { leg in
      guard let purchase = leg.terms.leg, node.names.contains(leg.terms.maker), leg.isAccepted, leg.freedBy == nil,
        leg.state != .settled, leg.terms.start > network.time, let feed = core.feeds.feed(of: leg.terms.taker),
        feed.frozenFrom == nil
      else { return false }
      return leg.voidedAt != nil || feed.head.time > purchase.confirmBy
    }
  }

  func judgeHolds(_ node: VirtualNode) {
    for leg in legsToFree(at: node) {
      inspector.report(
        .reservedForever, "leg \(leg.id.short(6)) at its maker \(node.index), of a purchase that is over")
    }
  }

  /// Checks that makers free what they held once a purchase is void, and that purchases are settled completely or not
  /// at all, unless one of the parties is proven a fraud.
  func judgePurchases(_ node: VirtualNode) {
    guard let core = node.process?.core else { return }
    judgeHolds(node)
    let proven = Set(core.fraudProofs.map(\.author))
    var settled: [PurchaseID: [Trade]] = [:]
    for leg in core.tradeTable.sorted {
      guard let purchase = leg.terms.leg else { continue }
      if leg.state == .settled { settled[purchase.purchase, default: []].append(leg) }
    }
    guard core.feeds.prunedCount == 0 else { return }
    for (purchase, legs) in settled.sorted(by: { $0.key < $1.key }) {
      guard let all = legs[0].confirmation?.statement.legs.count, legs.count < all else { continue }
      // After a fork the list of legs may be missing; then only the legs copied by makers are known.
      let known = core.tradeTable.legs(of: purchase).compactMap { core.tradeTable[$0] } + legs
      let parties = known.flatMap { [$0.terms.maker, $0.terms.taker] }
      guard proven.isDisjoint(with: parties) else { continue }
      inspector.report(
        .brokenPurchase, "\(legs.count) of \(all) legs of \(purchase.short(6)) are settled at node \(node.index)")
    }
  }

  /// Checks that a bid for all or none, or for one piece, has bought just that, however it was amended.
  func judgeWholeBids(_ node: VirtualNode) {
    guard let core = node.process?.core else { return }
    for own in core.ownOrders(now: node.time) {
      guard case .bid(let bid) = own.order.body, bid.isWhole || bid.minimumGPUs == bid.gpus else { continue }
      let bought = core.traded(of: own.order).gpus(of: own.order.body)
      if bought != 0, bought != Int64(bid.gpus) {
        inspector.report(
          .partOfWholeBid, "bid \(own.order.id.short(6)) of node \(node.index): \(bought) of \(bid.gpus)")
      }
    }
  }

  /// Checks that a node has bought all pieces of a bid for the same hours, unless they may lie apart.
  func judgeHours(_ node: VirtualNode) {
    guard let core = node.process?.core else { return }
    var hours: [OrderID: Timestamp] = [:]
    for trade in core.tradeTable.sorted where trade.state == .settled && node.names.contains(trade.terms.buyer) {
      guard let body = core.ownOrderState(trade.terms.bid, now: node.time)?.order.body, !Self.mayLieApart(body) else {
        continue
      }
      let start = hours[trade.terms.bid, default: trade.terms.start]
      hours[trade.terms.bid] = start
      if start != trade.terms.start {
        inspector.report(.scatteredPieces, "bid \(trade.terms.bid.short(6)) of node \(node.index)")
      }
    }
  }
}
