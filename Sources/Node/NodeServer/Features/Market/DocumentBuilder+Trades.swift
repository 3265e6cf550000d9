import Coordination
import Market
import NodeAPI
import NodeCore
import Settlement

/// Trades.
extension DocumentBuilder {
  func trade(_ trade: Trade) -> TradeDocument {
    let terms = trade.terms
    let role: TradeDocument.Role = core.isOwn(terms.provider) ? .provider : core.isOwn(terms.buyer) ? .buyer : .observer
    let (state, heldBecause) = state(of: trade)
    let isSettled = state == .settled || state == .disputed
    var document = TradeDocument(
      id: trade.id, state: state, role: role, offer: terms.offer, bid: terms.bid,
      provider: terms.provider, buyer: terms.buyer,
      taker: terms.takerSide == .offer ? "provider" : "buyer", gpuClass: terms.gpuClass, gpus: Int64(terms.gpus),
      startMs: terms.start, endMs: terms.end, priceMicros: terms.price.micros,
      totalMicros: terms.total.micros, currency: terms.currency, deadlineMs: terms.deadline,
      settledMs: isSettled ? trade.finalTime : nil)
    document.tag = tag(role == .buyer ? terms.bid : terms.offer)
    document.providerName = name(of: terms.provider)
    document.buyerName = name(of: terms.buyer)
    document.heldBecause = heldBecause
    document.interruptionNoticeMs = terms.notice?.duration
    if let leg = terms.leg {
      document.purchase = leg.purchase
      document.confirmMs = leg.confirmBy
    }
    return document
  }

  /// The state of a trade and, if it is held, what it waits for.
  private func state(of trade: Trade) -> (state: TradeDocument.State, heldBecause: String?) {
    switch trade.state {
    case .settled where !core.isPublished(trade):
      trade.terms.leg == nil ? (.proposed, nil) : (.held, TradeDocument.purchaseUndecided)
    case .held: (.held, TradeDocument.purchaseUndecided)
    case .settled: (core.isDisputed(trade) ? .disputed : .settled, nil)
    case .rejected: (.rejected, nil)
    case .released: (.released, nil)
    case .proposed: now > trade.terms.deadline ? (.held, TradeDocument.makerSilent) : (.proposed, nil)
    }
  }
}

extension Trade {
  /// When it became final, if it is settled.
  var finalTime: Timestamp? { terms.leg == nil ? acceptance?.statement.time : confirmation?.statement.time }
}
