import Coordination
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import OrderBook
import Settlement

/// Why an order has not traded.
extension DocumentBuilder {
  /// The most owners that an explanation names.
  private static let maximumOwners = 16

  /// The explanation of an order in the book.
  ///
  /// - Parameter explanation: what matching says of it; nil of one of our orders of which everything is reserved, so that it is
  ///   not matched now.
  /// - Returns: nil for an order that is neither open nor reserved.
  func why(_ id: OrderID, explanation: MatchExplanation?) -> WhyDocument? {
    guard let state = core.book.state(of: id) else { return nil }
    let ownState = core.ownOrderState(id, now: now)?.state
    guard explanation != nil || ownState == .reserved else { return nil }
    var document = WhyDocument(
      order: order(state.order, state: ownState), counterOrders: explanation?.counterOrders ?? 0,
      conditions: MatchCondition.allCases.filter { $0 != .matching }.map {
        WhyDocument.Condition(condition: $0.name, ruledOut: explanation?.count($0) ?? 0)
      },
      matching: explanation?.count(.matching) ?? 0, bestCounterPriceMicros: explanation?.bestCounterPrice?.micros,
      undecided: core.undecidedCount(of: id))
    if let open = core.openPurchase {
      if open.bid == id {
        document.purchase = PurchaseDocument(
          id: open.id.hex, legs: open.legs, accepted: open.accepted, confirmMs: open.confirmBy)
      } else if core.isWaitingForPurchase(id) {
        document.waitsForPurchase = true
      }
    }
    guard state.owner == core.own else { return document }

    document.newcomer = newcomer()
    if core.isPaused { document.paused = true }
    if document.matching == 0 {
      document.matchingPriceMicros = core.matchingPrice(for: id, now: now)?.micros
      if case .bid(var bid) = state.order.body, state.remainingGPUs > 0 {
        bid.gpus = state.remainingGPUs
        bid.minimumGPUs = min(bid.minimumGPUs, bid.gpus)
        document.chain = core.chains(for: bid, by: .cheapest, now: now).first.flatMap(piece)
      }
    }
    let owners = awaitedOwners(id, explanation)
    document.waitsForOwners = owners.isEmpty ? nil : Array(owners.prefix(Self.maximumOwners))
    return document
  }

  /// The nodes for which one of our orders waits: those that do not answer its proposals, and, when nothing else matches, the
  /// silent owners of orders that would.
  private func awaitedOwners(_ id: OrderID, _ explanation: MatchExplanation?) -> [AwaitedOwnerDocument] {
    var trades: [NodeID: Int] = [:]
    for trade in core.unanswered(of: id) {
      let maker = trade.terms.maker
      if trade.terms.deadline < now || core.staleness(of: maker, now: now) != nil { trades[maker, default: 0] += 1 }
    }
    let fitting = explanation.map { $0.count(.matching) == 0 ? $0.staleOwners : [] } ?? []
    let asked = trades.sorted { $0.key < $1.key }.map { awaited($0.key, trades: $0.value) }
    return asked + fitting.filter { trades[$0] == nil }.map { awaited($0, trades: 0) }
  }

  private func awaited(_ owner: NodeID, trades: Int) -> AwaitedOwnerDocument {
    let staleness = core.staleness(of: owner, now: now)
    // An owner that is heard of, and owes no answer, can only have been skipped because of a credit limit.
    let isStopped = trades == 0 && staleness == nil
    return AwaitedOwnerDocument(
      owner: owner.hex, because: isStopped ? AwaitedOwnerDocument.credit : (staleness?.reason ?? .noAnswer).rawValue,
      lastEntryMs: core.lastSignOfLife(of: owner), retryMs: staleness?.until, trades: trades)
  }
}
