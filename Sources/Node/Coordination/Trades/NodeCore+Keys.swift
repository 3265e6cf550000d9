import Accounts
import Gossip
import Market
import NodeCore
import NodeCrypto

/// What the ledger learns from the feeds about keys.
extension NodeCore {
  /// This node's former keys, and the handovers of other owners' keys.
  package func keyEvents(watching keys: [NodeID]) -> [LedgerEvent] {
    let isPartial = ownKeys.contains { (feeds.feed(of: $0)?.base ?? 0) > 0 }
    let formerKeys = predecessors(of: own)
    let replacedAt = formerKeys.reduce(into: [NodeID: Timestamp]()) { $0[$1] = successor(of: $1)?.time }
    var events = [LedgerEvent.history(formerKeys: formerKeys, replacedAt: replacedAt, isFeedPartial: isPartial)]
    for key in keys {
      // A restored node may know only an owner's latest key, and would refuse what the earlier ones have signed.
      let succession = predecessors(of: key).reversed() + succession(from: key)
      // Straight to the latest key. An account that has just taken over another cannot be handed on until it is stored,
      // and the balance would be split meanwhile.
      events += succession.dropLast().map { LedgerEvent.handedOver(from: $0, to: succession.last ?? key) }
    }
    return events
  }

  /// After a restore, the former keys' trades arrive before anything says whose they are, so they are reported again.
  package func tradeEvents(unknownTo knownKeys: [NodeID]) -> [LedgerEvent] {
    ownKeys == knownKeys ? [] : ownTrades.map { .traded($0.sale, $0.receipt) }
  }
}
