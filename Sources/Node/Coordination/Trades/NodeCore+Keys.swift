import Accounts
import Gossip
import Market
import NodeCore
import NodeCrypto

/// What the ledger learns from the feeds about keys.
extension NodeCore {
  /// This node's former keys, and the handovers of other owners' keys.
  package func keyEvents(watching keys: [NodeID]) -> [LedgerEvent] {
    let formerKeys = predecessors(of: own)
    let replacedAt = formerKeys.reduce(into: [NodeID: Timestamp]()) { $0[$1] = successor(of: $1)?.time }
    return [.history(formerKeys: formerKeys, replacedAt: replacedAt)] + keys.flatMap(handovers)
  }

  /// What the ledger is told of a message. It must not pay a new key before it knows what it has paid the old one.
  package func ledgerEvents(for message: CounterpartyMessage, from peer: NodeID) -> [LedgerEvent] {
    guard case .account = message else { return [.received(message, from: peer)] }
    return handovers(of: peer) + [.received(message, from: peer)]
  }

  /// What the ledger has to be told to keep one account for all keys of an owner.
  package func handovers(of key: NodeID) -> [LedgerEvent] {
    // A restored node may know only an owner's latest key, and would refuse what the earlier ones have signed.
    let succession = predecessors(of: key).reversed() + succession(from: key)
    // Straight to the latest key. An account that has just taken over another cannot be handed on until it is stored,
    // and the balance would be split meanwhile.
    return succession.dropLast().map { .handedOver(from: $0, to: succession.last ?? key) }
  }

  /// After a restore, the former keys' trades arrive before anything says whose they are, so they are reported again.
  package func tradeEvents(unknownTo knownKeys: [NodeID]) -> [LedgerEvent] {
    ownKeys == knownKeys ? [] : ownTrades.map { .traded($0.sale, $0.receipt) }
  }
}
