import Gossip
import Market
import OrderBook

/// Filling the next own entry. Every decision of this node is taken while the entry that contains it is being built.
extension Trader {
  /// Writes all that is to be decided, ordered and proposed, as far as it fits. Removes the commands that it has answered.
  ///
  /// - Returns: whether the entry ends an overdue purchase, so that it has to be written even if it is empty.
  mutating func fill(
    _ builder: inout EntryBuilder, commands: inout [(id: CommandID, command: OrderCommand)], _ node: NodeFacts,
    now: Timestamp, into effects: inout [NodeEffect]
  ) -> Bool {
    let isOverdue = enterPastPurchase(builder, node)
    decideAll(&builder, node)
    run(&commands, &builder, node, into: &effects)
    if node.state == .running {
      narrowBids(&builder, node)
      // Several offers may fill an all-or-none bid now that could not before, because time has passed or others have
      // taken, cancelled or amended orders. It is enough to look once a tick.
      let tick = genesis.limits.tickMilliseconds
      if builder.time.milliseconds / tick != node.feeds.head(of: own).time.milliseconds / tick {
        matching.matchWholeBids()
        for id in exchange.spentCutouts(at: builder.time) where builder.hasRoom {
          write(.release(id, isClosure: false), &builder, node)
        }
      }
      matchAll(&builder, node, now: now)
    }
    cancelSpent(&builder, node)
    return isOverdue
  }

  /// Ends the own open purchase if its last moment has passed. Then the entry has to be written even if it is empty.
  private mutating func enterPastPurchase(_ builder: EntryBuilder, _ node: NodeFacts) -> Bool {
    guard let end = purchaseEnd, end <= builder.time else { return false }
    enter(builder, feeds: node.feeds)
    endedPurchase()
    return true
  }

  /// Applies the time of the entry that is being built. Its first operation does that too.
  mutating func enter(_ builder: EntryBuilder, feeds: Feeds) {
    var changes: [Change] = []
    exchange.enter(own, at: builder.time, sequence: builder.sequence, into: &changes)
    consider(changes, feeds: feeds)
  }

  /// Adds an operation to the entry that is being built, and applies it at once, so that the next decision takes it
  /// into account.
  mutating func write(_ operation: Operation, _ builder: inout EntryBuilder, _ node: NodeFacts) {
    var changes: [Change] = []
    exchange.apply(operation, at: builder.position, into: &changes)
    builder.append(operation, codec.encode(operation))
    builder.note(changes)
    if credit.note(operation, of: own, in: exchange.ledger) { matchOffersAgain() }
    consider(changes, feeds: node.feeds)
  }

  mutating func write(_ decision: Decision, _ builder: inout EntryBuilder, _ node: NodeFacts) {
    write(decision.operation, &builder, node)
    for counterparty in decision.counterparties { builder.address(counterparty) }
  }
}
