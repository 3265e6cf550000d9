import Gossip
import Market
import NodeCore
import NodeCrypto
import OrderBook
import Settlement

/// The rules that are checked once a second, and those at the end of a run.
extension SimulationRun {
  private var honest: [VirtualNode] { network.nodes.filter { $0.isHonest && !$0.hasLeft } }
  var running: [VirtualNode] { honest.filter { $0.isListening } }

  /// Checks all nodes during a run.
  func inspect() {
    var readers: [UInt64: [VirtualNode]] = [:]
    for node in running {
      guard let heads = node.fingerprint else { continue }
      for other in readers[heads] ?? [] { compareBooks(of: other, and: node) }
      readers[heads, default: []].removeAll { $0.isLater == node.isLater }
      readers[heads, default: []].append(node)
      if node.busyWakes > 3 { inspector.report(.busy, "node \(node.index), \(node.busyWakes) times") }
      for gauge in node.process?.ask({ $0.gauges }) ?? [] where gauge.isExceeded {
        inspector.report(.bound, "\(gauge.name) of node \(node.index): \(gauge.value), allowed \(gauge.limit)")
      }
    }
    if network.events.count > 200_000 { inspector.report(.bound, "\(network.events.count) events are due") }
  }

  /// Whether all honest nodes are up to date, all commands are answered, all holds are freed, and no two matching orders are left.
  var isQuiet: Bool {
    isSettled && running.allSatisfy { !owesAnswers($0) && crossing(at: $0).isEmpty } && missingProfiles.isEmpty
      && hiddenOrders.isEmpty && running.allSatisfy { legsToFree(at: $0).isEmpty }
  }

  /// The honest nodes that lack the latest profile of another honest node.
  private var missingProfiles: [(reader: Int, author: Int)] {
    running.flatMap { author in
      let name = { (node: VirtualNode) in node.process?.ask { $0.board.profile(of: author.nodeID)?.name } }
      return running.filter { name($0) != name(author) }.map { ($0.index, author.index) }
    }
  }

  private func owesAnswers(_ node: VirtualNode) -> Bool { !node.unanswered.isEmpty && mayWrite(node) }

  /// Whether a node can write entries now. A node whose clock is behind the end of its own feed has to wait.
  private func mayWrite(_ node: VirtualNode) -> Bool {
    guard let head = node.process?.core.feeds.head(of: node.nodeID) else { return false }
    return head.time - network.genesis.limits.skewMilliseconds <= node.time
  }

  /// Whether all honest nodes hold the same feeds and no trade is undecided.
  private var isSettled: Bool {
    let nodes = running
    guard nodes.count == honest.count, let first = nodes.first?.fingerprint else { return honest.isEmpty }
    let present = Set(nodes.flatMap(\.names))
    return nodes.allSatisfy {
      $0.store.isIdle && ![.recovering, .rotated].contains($0.process?.core.state) && $0.fingerprint == first
        && (!plan.hostile.isEmpty || $0.process?.core.undecidedCount == 0 || !network.nodes.allSatisfy { !$0.hasLeft })
    } && inspector.market.undecided(at: network.time, among: present).isEmpty
  }

  /// Reports why a network has not become quiet in time.
  func judgeUnrest() {
    for node in running where owesAnswers(node) {
      inspector.report(.unanswered, "node \(node.index), commands \(node.unanswered.sorted())")
    }
    guard inspector.violations.isEmpty else { return }
    guard isSettled else {
      let undecided = inspector.market.undecided(at: network.time, among: Set(running.flatMap(\.names)))
      inspector.report(.notConverged, "undecided: \(undecided.map { $0.short(6) }); \(network.disquiet)")
      return
    }
    for (reader, author) in missingProfiles { inspector.report(.profileMissing, "of node \(author) at node \(reader)") }
    for order in hiddenOrders { inspector.report(.misread, "\(order.id.short(6)) stays hidden from earlier versions") }
    for node in running {
      judgeHolds(node)
      for order in crossing(at: node) {
        inspector.report(.crossedBook, "\(order.side) \(order.id.short(6)) of node \(node.index)")
      }
    }
  }

  /// Checks the final state, in which nothing is pending.
  func judgeEnd() {
    let nodes = running
    guard let first = nodes.first else { return }
    let market = remainingMarket
    for node in nodes {
      guard let digest = node.process?.core.bookDigest() else { continue }
      for other in nodes where other.index < node.index { compareBooks(of: other, and: node) }
      if digest != node.process?.core.book.digestFromScratch() {
        inspector.report(.bookDrifted, "node \(node.index): its digest is not that of its orders")
      }
      judgeProofs(node)
      judgeTrades(node, first, market)
      judgePurchases(node)
      judgeHours(node)
      judgeWholeBids(node)
    }
    judgeReplay(nodes[Int(plan.seed % UInt64(nodes.count))])
    judgeOrders(first, market)
  }

  /// The market without those entries of departed authors that reached nobody.
  private var remainingMarket: MarketModel {
    let left = Set(network.nodes.filter { $0.isHonest && $0.hasLeft }.flatMap(\.names))
    guard !left.isEmpty else { return inspector.market }
    var known: [NodeID: UInt64] = [:]
    for node in running {
      for author in left {
        known[author] = max(known[author] ?? 0, node.process?.core.feeds.head(of: author).sequence ?? 0)
      }
    }
    return inspector.market { !left.contains($0.author) || $0.sequence <= known[$0.author] ?? 0 }
  }

  /// Checks that the book's remaining capacity of each order agrees with the trades in the published entries.
  private func judgeOrders(_ node: VirtualNode, _ market: MarketModel) {
    guard plan.hostile.isEmpty, let book = node.process?.core.book else { return }
    for (id, order) in market.sortedOrders {
      guard let state = book.state(of: id) else { continue }
      let isAsTaken: Bool
      if let calendar = state.calendar {
        isAsTaken = calendar.runs.allSatisfy { run in
          (run.slots.start.index..<run.slots.end.index).allSatisfy { order.taken[$0, default: 0] == run.used }
        }
      } else {
        isAsTaken = Int64(state.remainingGPUs) == max(0, Int64(order.body.gpus) - order.taken[0, default: 0])
      }
      if !isAsTaken { inspector.report(.bookDrifted, "\(order.body.side) \(id.short(6)) is not as its trades say") }
    }
  }

  private func judgeProofs(_ node: VirtualNode) {
    let proofs = node.process?.core.fraudProofs ?? []
    for proof in proofs where network.nodes.contains(where: { $0.names.contains(proof.author) && $0.isHonest }) {
      inspector.report(.honestAccused, "a proof against the honest \(proof.author.short(6))")
    }
    for swindler in swindlers {
      guard let shownBy = swindler.shownBy, !proofs.contains(where: { $0.author == swindler.nodeID }) else { continue }
      if shownBy.allSatisfy({ (node.process?.core.feeds.head(of: $0.author).sequence ?? 0) >= $0.sequence }) {
        inspector.report(.unprovenFraud, "\(swindler.kind.name) of \(swindler.nodeID.short(6)), at node \(node.index)")
      }
    }
    for fork in knownForks
    where !proofs.contains(where: { $0.author == fork.author && $0.sequence <= fork.sequence }) {
      inspector.report(.unprovenFraud, "\(fork.author.short(6)) at \(fork.sequence), at node \(node.index)")
    }
  }

  private func judgeTrades(_ node: VirtualNode, _ first: VirtualNode, _ market: MarketModel) {
    guard let tradeTable = node.process?.core.tradeTable, let other = first.process?.core.tradeTable else { return }
    // Nodes that have pruned feeds may have forgotten completed trades of others.
    let hasPruned = running.contains { ($0.process?.core.feeds.prunedCount ?? 0) > 0 }
    if !hasPruned, !tradeTable.agrees(with: other) {
      inspector.report(.digestsDiffer, "trades of nodes \(first.index) and \(node.index)")
    }
    if node.process?.core.records != first.process?.core.records {
      inspector.report(.digestsDiffer, "records of nodes \(first.index) and \(node.index)")
    }
    for author in node.process?.core.doubtedAuthors ?? []
    where network.nodes.contains(where: { $0.names.contains(author) && $0.isHonest }) {
      inspector.report(.honestAccused, "node \(node.index) calls a checkpoint of \(author.short(6)) false")
    }
    for trade in market.settled.sorted() where tradeTable[trade]?.state != .settled {
      guard !hasPruned || node.names.contains(where: { market.isParty($0, of: trade) }) else { continue }
      let state = tradeTable[trade].map { "\($0.state)" } ?? "unknown"
      inspector.report(.receiptLost, "trade \(trade.short(6)) is \(state) at node \(node.index)")
    }
    for trade in tradeTable.sorted where trade.state == .settled {
      do { try trade.receipt.map(network.pool.verify) } catch {
        inspector.report(.badReceipt, "trade \(trade.id.short(6)): \(error)")
      }
    }
    for trade in tradeTable.sorted where trade.state == .rejected && trade.isProposed {
      guard running.contains(where: { $0.names.contains(trade.terms.taker) }) else { continue }
      inspector.report(.reservedForever, "trade \(trade.id.short(6)) was rejected and is not released")
    }
    if !hasPruned {
      for purchase in inspector.market.torn(isSettled: { tradeTable[$0]?.state == .settled }) {
        inspector.report(.brokenPurchase, "\(purchase.short(6)) has settled in part at node \(node.index)")
      }
    }
  }

  /// A node's own open orders that match another order in the book. Immediate orders are left out, since they are
  /// matched only once.
  func crossing(at node: VirtualNode) -> [Order] {
    guard plan.hostile.isEmpty, mayWrite(node), var core = node.process?.core else { return [] }
    return core.ownOrders(now: node.time).filter { own in
      own.state == .open && !own.order.body.timeInForce.isImmediate
        && core.explain(own.order.id, now: node.time)?.count(.matching) ?? 0 > 0
    }.map(\.order)
  }

  /// Checks that another core computes the same book from this node's disk, although it reads the feeds in another
  /// order.
  private func judgeReplay(_ node: VirtualNode) {
    var reader = NodeCore(
      NodeConfiguration(
        genesis: node.coreGenesis, identity: VirtualNetwork.identity(1), agent: "", listenPort: 0,
        advertisedHost: nil, bootstrap: [], seed: plan.seed), now: node.time)
    for proof in node.store.sortedProofs { reader.restore(proof) }
    for entry in node.store.sortedEntries.reversedByAuthor {
      if let fault = reader.restore(entry) {
        inspector.report(.badEntryTaken, "on the disk of node \(node.index): \(fault)")
      }
    }
    if reader.bookDigest() != node.process?.core.bookDigest() {
      inspector.report(.bookDrifted, "node \(node.index) has another book than its disk")
    }
  }
}

extension VirtualNode {
  /// Fingerprint of the feeds and proofs that the node holds.
  var fingerprint: UInt64? {
    guard let core else { return nil }
    var trace = Trace()
    for (author, feed) in core.feeds.sorted where feed.head.sequence > 0 {
      trace.mix(author.word0)
      trace.mix(feed.head.entry.word0)
    }
    for proof in core.fraudProofs {
      trace.mix(proof.author.word0)
      trace.mix(proof.sequence)
    }
    return trace.value
  }
}

extension [SignedEntry] {
  /// The same feeds in reverse order, each still ascending by sequence.
  fileprivate var reversedByAuthor: [SignedEntry] {
    var feeds: [ArraySlice<SignedEntry>] = []
    var start = startIndex
    for index in indices where index + 1 == endIndex || self[index + 1].author != self[index].author {
      feeds.append(self[start...index])
      start = index + 1
    }
    return feeds.reversed().flatMap { $0 }
  }
}

extension OrderBody {
  func amended(_ amendment: Amendment) -> OrderBody {
    switch (amendment, self) {
    case (.price(let micros), .offer(var offer)):
      offer.price = Price(micros: micros)
      return .offer(offer)
    case (.price(let micros), .bid(var bid)):
      bid.price = Price(micros: micros)
      return .bid(bid)
    case (.gpus(let more), .offer(var offer)):
      offer.gpus = max(1, offer.gpus + more)
      offer.minimumGPUs = min(offer.minimumGPUs, offer.gpus)
      return .offer(offer)
    case (.gpus(let more), .bid(var bid)):
      let isOnePiece = bid.minimumGPUs == bid.gpus
      bid.gpus = max(1, bid.gpus + more)
      bid.minimumGPUs = isOnePiece ? bid.gpus : min(bid.minimumGPUs, bid.gpus)
      if bid.minimumGPUs == bid.gpus { bid.isWhole = false }
      return .bid(bid)
    case (.expiry(let milliseconds), .offer(var offer)):
      offer.expiry = min(VirtualNetwork.epoch + milliseconds, offer.expiry)
      return .offer(offer)
    case (.expiry(let milliseconds), .bid(var bid)):
      bid.expiry = min(VirtualNetwork.epoch + milliseconds, bid.expiry)
      return .bid(bid)
    }
  }

  /// A short description for the log.
  var text: String {
    let price = Decimal.format(micros: price.micros)
    switch self {
    case .offer(let offer): return "an offer of \(offer.gpus) GPUs at \(price)"
    case .bid(let bid):
      let pieces = bid.isWhole ? ", all or none of them in pieces," : isSplit ? " in pieces" : ""
      return "a bid for \(bid.gpus) GPUs\(pieces) at \(price)"
    }
  }
}
