import Gossip
import Market
import NodeCore
import NodeCrypto
import Relaying
import Settlement

extension NodeRuntime {
  /// What a request for a circuit rests on; nil if its receipt is invalid. A receipt is verified on the caller's thread.
  nonisolated func tradeFacts(of request: CircuitRequest, from sender: NodeID) async -> TradeFacts? {
    guard let receipt = request.receipt else {
      return TradeFacts(beforeFirstTradeOf: [sender, request.target], now: clock.now)
    }
    guard let verified = try? receipt.verify(network: genesis.networkID) else { return nil }
    let terms = verified.terms
    return await read { core, now in
      TradeFacts(
        parties: [core.currentKey(of: terms.provider), core.currentKey(of: terms.buyer)], end: terms.end,
        listing: core.listing(of: verified.acceptance, terms, now: now))
    }
  }
}

extension NodeCore {
  func currentKey(of first: NodeID) -> NodeID { succession(from: first).last ?? first }

  fileprivate func listing(of acceptance: Acceptance, _ terms: Terms, now: Timestamp) -> TradeFacts.Listing {
    if let known = tradeTable[acceptance.trade] { return known.state == .settled ? .settled : .missing }
    // The acceptance is in the maker's feed, after the entry that the terms name.
    let isPruned = feeds.feed(of: terms.maker).map { $0.base > terms.makerSequence } ?? false
    let mayHaveLeftMemory = acceptance.time + Retention.endedTradeMilliseconds <= now
    let isPossible = terms.end <= min(now, acceptance.time) + genesis.limits.horizonMilliseconds
    return (isPruned || mayHaveLeftMemory) && isPossible ? .forgotten : .missing
  }
}
