import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement

/// Checks that all running nodes agree when nothing is pending.
extension VirtualNetwork {
  /// The running honest nodes.
  var running: [VirtualNode] { nodes.filter { $0.isListening && $0.isHonest } }

  /// Whether all running nodes are neighbours of each other, as in every small network.
  public var isMeshed: Bool {
    let names = Set(running.map(\.nodeID))
    return running.allSatisfy { node in
      names.subtracting([node.nodeID]).isSubset(
        of: node.process?.core.peers.filter { $0.link != nil }.map(\.node) ?? [])
    }
  }

  /// Whether nothing is pending: all nodes have the same feeds on disk, and no trade is undecided.
  public var isQuiet: Bool {
    guard let first = running.first?.core?.feeds.entryCount else { return true }
    let isIdle = running.allSatisfy { node in
      node.store.isIdle && node.process?.core.undecidedCount == 0 && node.process?.core.state != .recovering
        && node.process?.core.feeds.entryCount == first
    }
    return isIdle && haveEqualFeeds
  }

  /// Whether all running nodes hold the same feeds.
  var haveEqualFeeds: Bool {
    let heads = running.map { $0.heads }
    return heads.allSatisfy { $0 == heads[0] }
  }

  /// Describes each node's state, to show what is still pending.
  public var disquiet: String {
    nodes.map { node in
      guard let core = node.core else { return "\(node.index): down" }
      let heads = core.feeds.sorted.map { "\($0.author.short(4)):\($0.feed.head.sequence)" }.joined(separator: " ")
      return "\(node.index)=\(node.nodeID.short(4)): \(core.state) undecided \(core.undecidedCount) "
        + "peers \(core.peers.count) feeds \(heads)"
    }.joined(separator: "\n")
  }

  /// The differences found between nodes. Nodes that have pruned feeds may differ in completed trades of others.
  public var disagreements: [String] {
    var problems: [String] = []
    if !haveEqualFeeds { problems.append("feeds differ:\n\(disquiet)") }
    var digests: Set<Digest> = []
    for node in running {
      guard var core = node.core else { continue }
      let digest = core.bookDigest()
      digests.insert(digest)
      if digest != core.book.digestFromScratch() { problems.append("the digest of node \(node.index) has drifted") }
      if core.undecidedCount != 0 { problems.append("node \(node.index) has \(core.undecidedCount) undecided") }
      if node.busyWakes != 0 { problems.append("node \(node.index) asked \(node.busyWakes) times for a past moment") }
    }
    if digests.count > 1 { problems.append("\(digests.count) digests") }
    let cores = running.compactMap(\.core)
    if let first = cores.first?.records, cores.contains(where: { $0.records != first }) {
      problems.append("records differ")
    }
    let doubted = cores.flatMap(\.doubtedAuthors)
    if !doubted.isEmpty { problems.append("checkpoints of \(doubted.map { $0.short(4) }) were called false") }
    return problems + tradeDisagreements
  }

  private var tradeDisagreements: [String] {
    let cores = running.compactMap(\.core)
    guard let first = cores.first else { return [] }
    var problems: [String] = []
    let hasPruned = cores.contains { $0.feeds.prunedCount > 0 }
    for core in cores.dropFirst() where !hasPruned && !core.tradeTable.agrees(with: first.tradeTable) {
      problems.append("trades differ between \(first.own.short(4)) and \(core.own.short(4))")
    }
    for trade in allSettled {
      do { try trade.receipt.map(pool.verify) } catch { problems.append("receipt: \(error)") }
      for core in cores where core.own == trade.terms.provider || core.own == trade.terms.buyer {
        guard core.tradeTable[trade.id]?.receipt != trade.receipt else { continue }
        problems.append("trade \(trade.id.short()) has another receipt at \(core.own.short(4)), or none")
      }
    }
    return problems + capacityDisagreements(first)
  }

  /// The trades settled on any node, ascending by id.
  private var allSettled: [Trade] {
    var trades: [TradeID: Trade] = [:]
    for node in running {
      for trade in node.process?.core.tradeTable.sorted ?? [] where trade.state == .settled { trades[trade.id] = trade }
    }
    return trades.keys.sorted().compactMap { trades[$0] }
  }

  /// Finds orders that are oversold, or whose remaining capacity in the book disagrees with the trades.
  private func capacityDisagreements(_ core: NodeCore) -> [String] {
    var used: [OrderID: [Slot: Int64]] = [:]
    for trade in allSettled {
      let terms = trade.terms
      for slot in genesis.slot(containing: terms.start).index..<genesis.slot(containing: terms.end).index {
        used[terms.offer, default: [:]][Slot(slot), default: 0] += Int64(terms.gpus)
      }
      used[terms.bid, default: [:]][Slot(0), default: 0] += Int64(terms.gpus)
    }
    var problems: [String] = []
    for own in running.flatMap({ $0.process?.core.ownOrders(now: time) ?? [] }) {
      let order = own.order
      let slots = used[order.id] ?? [:]
      let most = slots.values.max() ?? 0
      if most > Int64(order.body.gpus) {
        problems.append("\(order.side) \(order.id.short()): sold \(most) of \(order.body.gpus) GPUs")
      }
      guard let state = core.book.state(of: order.id) else { continue }
      let isAsTraded: Bool
      if let calendar = state.calendar {
        isAsTraded = calendar.runs.allSatisfy { run in
          (run.slots.start.index..<run.slots.end.index).allSatisfy { slots[Slot($0), default: 0] == run.used }
        }
      } else {
        isAsTraded = Int64(state.remainingGPUs) == Int64(order.body.gpus) - most
      }
      if !isAsTraded { problems.append("\(order.side) \(order.id.short()): the book does not follow the trades") }
    }
    return problems
  }
}

extension TradeTable {
  /// Whether another node knows the same of each trade.
  func agrees(with other: TradeTable) -> Bool {
    sorted.elementsEqual(other.sorted) { one, other in
      (one.id, one.state, one.isProposed, one.isAcknowledged, one.isReleased)
        == (other.id, other.state, other.isProposed, other.isAcknowledged, other.isReleased)
        && one.receipt == other.receipt
        && (one.terms.leg == nil
          || (one.voidedAt == other.voidedAt && one.freedBy?.sequence == other.freedBy?.sequence))
    }
  }
}

extension VirtualNode {
  /// Heads of all feeds of which this node holds entries, ascending by author.
  var heads: [Head] { core?.feeds.sorted.map(\.feed.head).filter { $0.sequence > 0 } ?? [] }
}
