import Market
import NodeCrypto

/// What this node still has to do about trades and its orders, and what it remembers of others for that.
///
/// All of it follows from the feeds, and is worked out again after a crash. Each topic has a part of its own.
struct Duties: Sendable {
  /// This node's proposals to others.
  var sent = SentProposals()
  /// Others' proposals to this node.
  var received = ReceivedProposals()
  /// Own proposals that were accepted, and of which the own feed needs a receipt.
  var receipts = TradeQueue()
  /// Own proposals that failed, and of which the reservation is to be released.
  var release = TradeQueue()
  /// Legs that this node holds and whose purchase is decided, so that they are to be settled or freed.
  var conclude = TradeQueue()
  /// Legs that other makers freed, of which it is to be checked whether they were right to.
  var frees = FreeChecks()
  /// Own orders that are to be matched, and those that wait for it.
  var matching = OwnMatching()
  /// Makers that did not answer lately, whose orders are not taken for a while.
  var silent = SilentMakers()
  /// Owners whose orders are not taken because their feeds are silent.
  var stale = StaleOwners()
  /// The own public record when it last changed.
  var ownRecord = PublicRecord()

  /// Whether the next own entry has nothing to say about trades and spent orders.
  var isNothingToWrite: Bool {
    received.toDecide.isEmpty && conclude.isEmpty && receipts.isEmpty && release.isEmpty && matching.spent.isEmpty
  }

  /// Forgets a proposal to an own order of which nothing is known any more.
  mutating func forget(_ id: TradeID) {
    conclude.remove(id)
    received.forget(id)
  }

  /// Whether ``counterparties`` has changed since the last call.
  mutating func takeCounterpartyChange() -> Bool {
    let hasChanged = sent.hasOtherMakers || received.hasOtherTakers
    sent.hasOtherMakers = false
    received.hasOtherTakers = false
    return hasChanged
  }

  /// The nodes with which trades are undecided, ascending.
  var counterparties: [NodeID] { sent.makers.union(received.takers).sorted() }

  /// The next moment at which one of these has to be looked at.
  var nextDue: Timestamp? { [matching.nextRetry, sent.nextDue, silent.nextDue].compactMap { $0 }.min() }
}
