import Gossip
import Market
import OrderBook

/// Writing the own feed. Every decision of this node is taken while the entry that contains it is being built.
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
    let isOverdue = enterPastPurchase(builder)
    decideAll(&builder)
    runCommands(&builder, into: &effects)
    if state == .running {
      narrowBids(&builder)
      // Several offers may fill an all-or-none bid now that could not before, because time has passed or others have
      // taken, cancelled or amended orders. It is enough to look once a tick.
      let tick = genesis.limits.tickMilliseconds
      if time.milliseconds / tick != head.time.milliseconds / tick {
        duties.matching.matchWholeBids()
        releaseSpentCutouts(&builder)
      }
      matchAll(&builder, now: now)
    }
    cancelSpent(&builder)
    guard builder.count > 0 || isOverdue || isTickDue(now: now) else { return }
    let entry = SignedEntry(
      after: head, time: time, payload: builder.payload, identity: identity, network: genesis.networkID)
    gossip.appendOwn(entry)
    if builder.count == 0 { enter(builder) }
    advance(to: time)
    checkpoints.clock.note(entry, role: .plain)
    checkpoints.clock.hasWritten = true
    outbox.inFlight = Outbox.InFlight(
      entry: entry, counterparties: builder.counterparties, replies: builder.replies, trades: builder.trades)
    effects.append(.persist(entry, builder.operations))
  }

  private var hasWork: Bool {
    !duties.isNothingToWrite || !outbox.commands.isEmpty || outbox.rotation != nil
      || (state == .running && !duties.matching.isIdle) || isWritingCheckpoint || isCheckpointDue
      || hasPurchaseToDecide
  }

  private var hasPurchaseToDecide: Bool {
    switch purchaseStep {
    case .confirm?, .withdraw?: true
    case .wait?, nil: false
    }
  }

  /// Ends the own open purchase if its last moment has passed. Then the entry has to be written even if it is empty.
  private mutating func enterPastPurchase(_ builder: EntryBuilder) -> Bool {
    guard let end = purchaseEnd, end <= builder.time else { return false }
    enter(builder)
    endedPurchase()
    return true
  }

  /// Applies the time of the entry that is being built. Its first operation does that too.
  private mutating func enter(_ builder: EntryBuilder) {
    var changes: [Change] = []
    exchange.enter(own, at: builder.time, sequence: builder.sequence, into: &changes)
    consider(changes)
  }

  /// When the next own entry is to be written; nil if there is nothing to say or another one is under way. Nobody would
  /// take an entry that is ahead of its time or exceeds the rate.
  var nextWrite: Timestamp? {
    guard writeGuard.isEndKnown, state != .frozen, !isOwnFeedClosed, outbox.inFlight == nil, storeTrouble == nil,
      writeGuard.clockDifference == nil, understandsOwnFeed
    else { return nil }
    let dated = [nextTick, purchaseEnd, closingTime, checkpoints.clock.owedAt].compactMap { $0 }.min()
    guard let wanted = hasWork ? .zero : dated else { return nil }
    let earliest = gossip.feeds.head(of: own).time - genesis.limits.skewMilliseconds
    return max(wanted, earliest, gossip.feeds.nextEntry(of: own), gossip.clockDoubtedUntil)
  }

  /// Whether others need to see that this node is alive.
  var hasOpenBusiness: Bool {
    exchange.book.hasOrders(ownedBy: own) || duties.sent.count > 0 || duties.received.hasOpen
  }

  /// When the next tick is due; nil if none is needed.
  private var nextTick: Timestamp? {
    guard state == .running, hasOpenBusiness else { return nil }
    let head = gossip.feeds.head(of: own)
    guard head.sequence > 0 else { return .zero }
    // A heartbeat is no closure, and expires no order. Only an entry does that.
    let needsTicks = !genesis.format.hasHeartbeats || duties.received.hasOpen
    return needsTicks ? head.time + genesis.limits.tickMilliseconds : exchange.authors[own]?.state.orders.nextExpiry
  }

  private func isTickDue(now: Timestamp) -> Bool { nextTick.map { $0 <= now } ?? false }

  /// Adds an operation to the entry that is being built, and applies it at once, so that the next decision takes it
  /// into account.
  mutating func write(_ operation: Operation, _ builder: inout EntryBuilder) {
    var changes: [Change] = []
    exchange.apply(operation, at: builder.position, into: &changes)
    builder.append(operation, codec.encode(operation))
    builder.note(changes)
    adjustCredit(for: operation)
    consider(changes)
  }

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
    effects.append(.persist(entry, [operation]))
  }

  // MARK: The disk

  /// Publishes the own entry at `sequence`, which is on disk now, and answers its commands.
  mutating func durable(_ sequence: UInt64, now: Timestamp, into effects: inout [NodeEffect]) {
    guard let written = outbox.inFlight, written.entry.sequence == sequence else { return }
    outbox.inFlight = nil
    if exchange.log != nil { for trade in written.trades { exchange.log?.note(trade: trade) } }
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
    for id in duties.matching.giveUp() { reviewImmediate(id) }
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
