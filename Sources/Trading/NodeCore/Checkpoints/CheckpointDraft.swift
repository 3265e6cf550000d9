import Gossip
import Market
import NodeCrypto
import Settlement

/// Works out the parts of one of our checkpoints.
struct CheckpointDraft {
  let identity: Identity
  let codec: OperationCodec
  let exchange: Exchange
  let feeds: Feeds
  /// The accepts of which the takers' receipts are missing.
  let withoutReceipt: Set<TradeID>
  /// All parts have the time of the first, so that the same orders are live in all of them.
  let time: Timestamp

  private var own: NodeID { exchange.own }

  /// The parts of a new checkpoint; nil unless the rate allows twice as many entries.
  func parts() -> [CheckpointPart]? {
    // This changes a copy, since the entry at `time` may never be written.
    var state = exchange.authors[own]?.state ?? AuthorState()
    state.expire(at: time)
    let rateLeft = feeds.rateLeft(of: own, at: time)
    let parts = codec.parts(
      of: items(of: state), first: feeds.head(of: own).sequence + 1,
      totals: CheckpointTotals(rateLeft: rateLeft, counts: state.counts))
    let needed = 2 * parts.count + 8
    let fits = needed <= Int(OperationCodec.maximumCheckpointParts) && rateLeft >= Int64(needed) * 1000
    return fits && areReadable(parts) ? parts : nil
  }

  /// The parts that a crash has left unwritten. Nothing has changed since the first one.
  func missingParts() -> [CheckpointPart]? {
    guard let state = exchange.authors[own]?.state, let begun = state.unfinished else { return nil }
    return codec.parts(of: items(of: state).subtracting(begun.items), first: begun.first, totals: nil)
  }

  /// Whether the parts can be read back as entries. A checkpoint that no node takes would end our feed, and this
  /// node could not restore it either; then there is none.
  private func areReadable(_ parts: [CheckpointPart]) -> Bool {
    var head = feeds.head(of: own)
    for part in parts {
      let entry = SignedEntry(
        after: head, time: time, payload: codec.encode(.checkpoint(part)), identity: identity,
        network: exchange.genesis.networkID)
      guard (try? codec.operations(of: entry)) != nil else { return false }
      head = entry.head
    }
    return true
  }

  /// The items that restate our feed at `time`.
  private func items(of state: AuthorState) -> CheckpointItems {
    var items = CheckpointItems()
    for (id, live) in state.orders.live.byPosition {
      guard let order = exchange.ownOrders[id]?.order else { continue }
      items.orders.append(
        CheckpointItems.LiveOrder(
          position: live.position, time: order.priority.time,
          priority: FeedPosition(sequence: order.priority.sequence, index: order.priority.index), body: order.body))
      items.takings += live.taken.takings(of: live.position, isBid: live.side == .bid)
    }
    items.proposals = state.proposals.keys.sorted().compactMap { state.proposals[$0]?.signed }
    items.complaints = state.complaints.sorted { $0.key < $1.key }.map {
      CheckpointItems.Complaint(node: $0.key, expiries: $0.value.expiries, lapses: $0.value.lapses)
    }
    for id in withoutReceipt.sorted() {
      guard let trade = exchange.tradeTable[id], trade.terms.end > time, let held = trade.acceptance,
        held.statement.sequence <= feeds.head(of: own).sequence
      else { continue }
      items.accepts.append((trade.signedTerms, held))
    }
    restatePurchases(of: state, into: &items)
    return items
  }

  private func restatePurchases(of state: AuthorState, into items: inout CheckpointItems) {
    if let open = state.purchase { items.purchases.append(CheckpointItems.Purchase(legs: open.legs, confirmed: nil)) }
    items.purchases += state.confirmed.keys.sorted().compactMap { confirmed($0) }
    items.holds = state.holds.keys.sorted().compactMap { id in state.holds[id].map { ($0.signed, $0.decision) } }
  }

  /// A confirmed own purchase, as our feed has it.
  private func confirmed(_ purchase: PurchaseID) -> CheckpointItems.Purchase? {
    let trades = exchange.tradeTable.legs(of: purchase).compactMap { exchange.tradeTable[$0] }
    guard let confirmation = trades.first?.confirmation else { return nil }
    let (legs, acceptances) = (trades.map(\.signedTerms), trades.compactMap(\.acceptance))
    guard legs.count == confirmation.statement.legs.count, acceptances.count == legs.count,
      zip(legs, acceptances).allSatisfy({ OperationCodec.isConfirmed($0, by: confirmation.statement, $1) })
    else { return nil }
    return CheckpointItems.Purchase(legs: legs, confirmed: (confirmation, acceptances))
  }
}
