import Gossip
import Market
import NodeCrypto

/// A fingerprint of the node's state, for the explorer.
extension NodeCore {
  /// Appends everything on which this node's next decisions depend, except its links and the clock: the heads of the
  /// feeds, from which book and trades follow, the entry under way, and the duties. Equal bytes mean equal decisions.
  ///
  /// - Complexity: O(n log n) in the feeds and the duties.
  package func appendDecisionState(to bytes: inout [UInt8]) {
    bytes.append(UInt8(ascii: writeGuard.isEndKnown ? "w" : "-"))
    bytes += state.rawValue.utf8
    bytes.append(UInt8(ascii: hasWholeBook ? "b" : "-"))
    bytes.append(UInt8(ascii: writeGuard.clockDifference == nil ? "-" : "c"))
    for (author, feed) in gossip.feeds.sorted {
      author.append(to: &bytes)
      feed.head.entry.append(to: &bytes)
      if feed.isContradicted { bytes.append(1) }
    }
    bytes.append(UInt8(ascii: "/"))
    outbox.inFlight?.entry.id.append(to: &bytes)
    append(gossip.publishedOwnSequence, to: &bytes)
    append(UInt64(outbox.commands.count), to: &bytes)
    if state == .recovering { append(writeGuard.deadline, to: &bytes) }
    var upcoming = trader.signer.nonces
    append(upcoming.next(), to: &bytes)
    append(exchange.book.time, to: &bytes)
    trader.appendDuties(to: &bytes)
  }
}

extension Trader {
  /// Appends the duties, except those that follow from others.
  fileprivate func appendDuties(to bytes: inout [UInt8]) {
    let sent = taker.sent
    let received = maker.received
    for queue in [received.toDecide.waiting, taker.receipts.waiting, taker.release.waiting, maker.conclude.waiting] {
      append(queue, to: &bytes)
    }
    append(matching.waiting.sorted(), to: &bytes)
    append(frees.legs, to: &bytes)
    append(sent.undecided.values.flatMap { $0 }.sorted(), to: &bytes)
    append(sent.expired.values.flatMap { $0 }.sorted(), to: &bytes)
    append(sent.windows.orders.sorted(), to: &bytes)
    for (order, accepts) in sent.windows.summary {
      order.append(to: &bytes)
      append(UInt64(accepts), to: &bytes)
    }
    append(roster.stale.owners.sorted(), to: &bytes)
    append(roster.stale.checkedAt, to: &bytes)
    append(received.sortedOpen, to: &bytes)
    append(received.withoutReceipt.sorted(), to: &bytes)
    append(matching.due.sorted(), to: &bytes)
    append(matching.reopened.sorted(), to: &bytes)
    append(matching.bought.sorted(), to: &bytes)
    append(matching.immediate.sorted(), to: &bytes)
    append(matching.unmatched.sorted(), to: &bytes)
    append(matching.spent.sorted(), to: &bytes)
    for (pair, until) in matching.failures.sorted(by: { $0.key < $1.key }) {
      pair.own.append(to: &bytes)
      pair.counter.append(to: &bytes)
      append(until, to: &bytes)
    }
    for (trade, due) in sent.answersDue {
      trade.append(to: &bytes)
      append(due, to: &bytes)
    }
    for known in roster.silent.summary {
      known.maker.append(to: &bytes)
      append(UInt64(known.silences << 8 | known.rejects), to: &bytes)
      append(known.avoidedUntil, to: &bytes)
      append(known.rememberedUntil, to: &bytes)
    }
  }
}

private func append<Tag>(_ ids: [Identifier<Tag>], to bytes: inout [UInt8]) {
  append(UInt64(ids.count), to: &bytes)
  for id in ids { id.append(to: &bytes) }
}

private func append(_ time: Timestamp, to bytes: inout [UInt8]) {
  append(UInt64(bitPattern: time.milliseconds), to: &bytes)
}

private func append(_ value: UInt64, to bytes: inout [UInt8]) {
  for shift in stride(from: 56, through: 0, by: -8) { bytes.append(UInt8(truncatingIfNeeded: value >> shift)) }
}
