import HeapModule
import Market
import NodeCrypto

/// Others' proposals to this node's orders.
struct ReceivedProposals: Sendable {
  /// A proposal without a final result.
  private struct Unfinished: Sendable {
    let taker: NodeID
    let deadline: Timestamp
  }

  /// Proposals that wait for this node's answer.
  var toDecide = TakerQueue()
  /// Accepted proposals of which the taker's feed has no receipt yet.
  private(set) var withoutReceipt: Set<TradeID> = []
  /// Open proposals. Their takers wait until this node's feed has passed the deadlines.
  private var unfinished: [TradeID: Unfinished] = [:]
  private var openUntil = Heap<Ending<TradeID>>()
  /// The number of open proposals of each taker.
  private var openByTaker: [NodeID: Int] = [:]
  /// Whether the takers have changed since the trader last looked.
  var hasOtherTakers = true

  /// Whether any proposal is open.
  var hasOpen: Bool { !unfinished.isEmpty }

  /// The open proposals, ascending.
  var sortedOpen: [TradeID] { unfinished.keys.sorted() }

  /// The takers of open proposals.
  var takers: Set<NodeID> { Set(openByTaker.keys) }

  /// Notes an open proposal, or its new deadline.
  mutating func open(_ id: TradeID, taker: NodeID, deadline: Timestamp) {
    let before = unfinished.updateValue(Unfinished(taker: taker, deadline: deadline), forKey: id)
    if before?.deadline != deadline { openUntil.insert(Ending(until: deadline, name: id)) }
    guard before == nil else { return }
    openByTaker[taker, default: 0] += 1
    if openByTaker[taker] == 1 { hasOtherTakers = true }
  }

  /// Notes that a proposal is not open any more.
  mutating func close(_ id: TradeID) {
    guard let taker = unfinished.removeValue(forKey: id)?.taker, let count = openByTaker[taker] else { return }
    openByTaker[taker] = count == 1 ? nil : count - 1
    if count == 1 { hasOtherTakers = true }
  }

  /// Closes the proposals whose deadlines are before `head`, the time of our feed's last entry.
  mutating func close(passedAt head: Timestamp) {
    while let next = openUntil.min, next.until < head {
      if unfinished[next.name]?.deadline == next.until { close(next.name) }
      openUntil.removeMin()
    }
  }

  /// Notes whether the taker's receipt of an accepted proposal is missing.
  mutating func note(_ id: TradeID, lacksReceipt: Bool) {
    if lacksReceipt { withoutReceipt.insert(id) } else { withoutReceipt.remove(id) }
  }

  /// Forgets a proposal of which nothing is known any more.
  mutating func forget(_ id: TradeID) {
    toDecide.remove(id)
    close(id)
  }
}
