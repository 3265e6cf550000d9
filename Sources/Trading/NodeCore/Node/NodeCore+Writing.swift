import Gossip
import Market

/// Writing our feed. Every decision of this node is taken while the entry that contains it is being built.
extension NodeCore {
  /// Builds and signs the next own entry and hands it to the disk, if there is something to say and no other entry is
  /// under way.
  mutating func writeEntry(now: Timestamp, into effects: inout [NodeEffect]) {
    guard let due = nextWrite, due <= now else { return }
    if writeRotation(now: now, into: &effects) || writeCheckpoint(now: now, into: &effects) { return }
    let head = gossip.feeds.head(of: own)
    // Times in a feed never go back, even if the clock does.
    let time = max(now, head.time)
    var builder = EntryBuilder(
      author: own, time: time, sequence: head.sequence + 1, previous: head.entry,
      maximumOperations: genesis.limits.operationsPerEntry, maximumBytes: genesis.limits.entryBytes)
    let isOverdue = trader.fill(&builder, commands: &outbox.commands, facts, now: now, into: &effects)
    favourCounterparties()
    guard builder.count > 0 || isOverdue || isTickDue(now: now) else { return }
    let entry = SignedEntry(
      after: head, time: time, payload: builder.payload, identity: identity, network: genesis.networkID)
    gossip.appendOwn(entry)
    if builder.count == 0 {
      trader.enter(builder, feeds: gossip.feeds)
      favourCounterparties()
    }
    trader.advance(to: time)
    checkpoints.noteWritten(entry)
    outbox.inFlight = Outbox.InFlight(
      entry: entry, counterparties: builder.counterparties, replies: builder.replies, trades: builder.trades)
    effects += [.persist(entry, builder.operations), .commit]
  }

  var hasWork: Bool {
    !trader.hasNothingToDecide || !outbox.commands.isEmpty || outbox.rotation != nil
      || (state == .running && !trader.matching.isIdle) || isWritingCheckpoint || isCheckpointDue
      || trader.hasPurchaseToDecide(feeds: gossip.feeds, isStopping: state == .stopping)
  }

  /// When the next own entry is to be written; nil if there is nothing to say or another one is under way. Nobody would
  /// take an entry that is ahead of its time or exceeds the rate.
  var nextWrite: Timestamp? {
    guard writeGuard.isEndKnown, state != .frozen, !isOwnFeedClosed, outbox.inFlight == nil, storeTrouble == nil,
      writeGuard.clockDifference == nil, understandsOwnFeed, restState == .awake
    else { return nil }
    let dated = [nextTick, trader.purchaseEnd, closingTime, checkpoints.clock.owedAt].compactMap { $0 }.min()
    guard let wanted = hasWork ? .zero : dated else { return nil }
    let earliest = gossip.feeds.head(of: own).time - genesis.limits.skewMilliseconds
    return max(wanted, earliest, gossip.feeds.nextEntry(of: own), gossip.clockDoubtedUntil)
  }

  /// When the next tick is due; nil if none is needed.
  private var nextTick: Timestamp? {
    guard state == .running, trader.hasOpenBusiness else { return nil }
    let head = gossip.feeds.head(of: own)
    guard head.sequence > 0 else { return .zero }
    // A heartbeat is no closure, and expires no order. Only an entry does that.
    let needsTicks = trader.maker.received.hasOpen
    return needsTicks ? head.time + genesis.limits.tickMilliseconds : exchange.authors[own]?.state.orders.nextExpiry
  }

  private func isTickDue(now: Timestamp) -> Bool { nextTick.map { $0 <= now } ?? false }

  /// Writes an entry with a single operation, and applies it.
  mutating func writeAlone(
    _ operation: Operation, at time: Timestamp, rotation: CommandID? = nil, into effects: inout [NodeEffect]
  ) {
    let entry = SignedEntry(
      after: gossip.feeds.head(of: own), time: time, payload: codec.encode(operation), identity: identity,
      network: genesis.networkID)
    gossip.appendOwn(entry, role: OperationCodec.role(of: [operation], in: entry))
    var changes: [Change] = []
    apply(entry, operations: [operation], into: &changes)
    consider(changes)
    outbox.inFlight = Outbox.InFlight(entry: entry, rotation: rotation)
    effects += [.persist(entry, [operation]), .commit]
  }

  // MARK: The disk

  /// Publishes our entry at `sequence`, which is on disk now, and answers its commands.
  mutating func durable(_ sequence: UInt64, now: Timestamp, into effects: inout [NodeEffect]) {
    guard let written = outbox.inFlight, written.entry.sequence == sequence else { return }
    outbox.inFlight = nil
    trader.notePublished(written.trades)
    gossip.publish(written.entry, urgentFor: written.counterparties, now: now, into: &gossipEffects)
    for reply in written.replies { effects.append(.reply(reply.id, .success(reply.order))) }
    if let id = written.rotation { effects.append(.rotated(id, .success(written.entry.sequence))) }
  }

  mutating func storeFailed(_ why: String, into effects: inout [NodeEffect]) {
    storeTrouble = why
    // The same entry is tried again, never another one with its sequence: what is decided stays decided.
    outbox.refuseInFlight(.notDurableYet(why), into: &effects)
    outbox.refuseWaiting(.storeFailing(why), into: &effects)
  }

  // MARK: The end

  /// Takes nothing new any more. What is decided is still written.
  mutating func stop(into effects: inout [NodeEffect]) {
    guard state != .frozen else { return }
    state = .stopping
    trader.giveUpMatching()
    outbox.refuseWaiting(.notWriting(.stopping), into: &effects)
  }

  /// Stops writing: there is a proof of fraud against this node, and nobody takes its entries any more.
  mutating func freezeOwn(into effects: inout [NodeEffect]) {
    state = .frozen
    outbox.refuseInFlight(.notWriting(.frozen), into: &effects)
    outbox.inFlight = nil
    outbox.refuseWaiting(.notWriting(.frozen), into: &effects)
  }
}
