import Gossip
import Market
import NodeCore
import NodeCrypto

/// A state of an explored market: real cores with their disks and clocks, and the entries that each has not received
/// yet.
///
/// Message loss, duplication and reordering are covered by which entries are delivered and when, and each delivery is
/// made twice. Gossip is reduced to its last step: an author pushes an entry over an open connection.
struct World {
  let context: ExplorationContext
  var nodes: [ExploredNode]
  /// The published entries of each node, by number, from its first one on.
  var published: [[Int]]
  /// Number of crashes that may still happen.
  var crashes: Int
  /// Orders and trades according to the published entries.
  var account: Account
  /// The first rule broken in this state.
  var breach: Breach?

  init(_ context: ExplorationContext) {
    self.context = context
    let count = context.identities.count
    nodes = (0..<count).map { _ in ExploredNode(authors: count) }
    published = Array(repeating: [], count: count)
    crashes = context.market.crashes
    account = Account(context: context, feeds: published)
    for node in 0..<count { start(node, at: context.start) }
    settleIn()
  }

  /// Makers place their offers, everybody receives them, and takers place their bids.
  private mutating func settleIn() {
    let market = context.market
    let genesis = context.genesis
    for maker in market.makers.indices {
      handle(.command(1, .place(market.body(of: maker, genesis: genesis))), at: maker, time: context.start)
      commit(maker, time: context.start)
    }
    for node in nodes.indices {
      for author in nodes.indices where author != node {
        for sequence in published[author].indices {
          deliver(node, author, sequence + 1, time: context.start)
        }
      }
    }
    for node in nodes.indices where market.isTaker(node) {
      handle(.command(1, .place(market.body(of: node, genesis: genesis))), at: node, time: time(of: node))
    }
    for node in nodes.indices { refresh(node) }
    judge()
  }

  /// The time by a node's clock.
  func time(of node: Int) -> Timestamp { SmallMarket.epoch + context.market.moments[nodes[node].clock] }

  /// Identifies the state. States with equal fingerprints have the same futures.
  var fingerprint: Digest {
    var bytes: [UInt8] = [UInt8(crashes)]
    for node in nodes { node.fingerprint.append(to: &bytes) }
    for feed in published {
      bytes.append(UInt8(clamping: feed.count))
      if let last = feed.last { context.registry[last].id.append(to: &bytes) }
    }
    return Blake2b.hash(bytes)
  }

  // MARK: Steps

  /// Everything that can happen next; faults come last.
  var transitions: [Transition] {
    var transitions: [Transition] = []
    for node in nodes.indices where nodes[node].core != nil {
      if !nodes[node].underway.isEmpty { transitions.append(.commit(node)) }
      for author in nodes.indices where author != node && hears(node, author) {
        for sequence in upcoming(node, author) {
          transitions.append(.deliver(node, author: author, sequence: sequence))
        }
      }
    }
    for node in nodes.indices where nodes[node].core == nil { transitions.append(.start(node)) }
    let slowest = nodes.map(\.clock).min() ?? 0
    for node in nodes.indices {
      let next = nodes[node].clock + 1
      if next < context.market.moments.count, next - slowest <= context.market.clockLead {
        transitions.append(.advance(node))
      }
    }
    return transitions + faults
  }

  private var faults: [Transition] {
    guard crashes > 0 else { return [] }
    var transitions: [Transition] = []
    for node in nodes.indices where nodes[node].core != nil {
      transitions.append(.crash(node, keepsWrites: false, lost: 0))
      if !nodes[node].underway.isEmpty { transitions.append(.crash(node, keepsWrites: true, lost: 0)) }
      guard context.market.lostOnDisk > 0, nodes[node].underway.isEmpty else { continue }
      // A lost entry can only be fetched again if a running node holds it.
      let heldElsewhere = nodes.indices.filter { $0 != node }.map { nodes[$0].disk[node].count }.max() ?? 0
      guard heldElsewhere == nodes[node].disk[node].count else { continue }
      for lost in 1...context.market.lostOnDisk where lost < heldElsewhere {
        transitions.append(.crash(node, keepsWrites: false, lost: lost))
      }
    }
    return transitions
  }

  /// Takers do not receive each other's entries before the faults stop, which keeps the number of states small.
  private func hears(_ node: Int, _ author: Int) -> Bool {
    !(context.market.isTaker(node) && context.market.isTaker(author))
  }

  /// The sequences of an author's entries that a node can receive next.
  private func upcoming(_ node: Int, _ author: Int) -> [Int] {
    let given = nodes[node].given[author]
    precondition(published[author].count < UInt64.bitWidth, "more entries of one feed than there are bits for")
    let missing = (1...63).filter { $0 <= published[author].count && given & (1 << UInt64($0)) == 0 }
    let latest = time(of: node) + context.genesis.limits.skewMilliseconds
    return missing.prefix(context.market.hasOvertaking ? 2 : 1).filter {
      context.registry[published[author][$0 - 1]].time <= latest
    }
  }

  /// The state after a transition.
  func after(_ transition: Transition) -> World {
    var next = self
    switch transition {
    case .commit(let node):
      next.commit(node, time: time(of: node))
      next.finish(node)
    case .deliver(let node, let author, let sequence):
      next.deliver(node, author, sequence, time: time(of: node))
      next.finish(node)
    case .advance(let node):
      next.nodes[node].clock += 1
      next.handle(.timer, at: node, time: next.time(of: node))
      next.finish(node)
    case .crash(let node, let keepsWrites, let lost):
      next.crashes -= 1
      next.crash(node, keepsWrites: keepsWrites, lost: lost)
      next.finish(node)
    case .start(let node):
      next.start(node, at: time(of: node))
      for other in nodes.indices { next.refresh(other) }
      next.finish(node)
    }
    return next
  }

  private mutating func finish(_ node: Int) {
    refresh(node)
    judge()
    checkView(of: node)
  }

  mutating func refresh(_ node: Int) {
    nodes[node].refreshFingerprint { [registry = context.registry] in registry[$0].id }
  }

  mutating func fail(_ rule: Breach.Rule, _ details: String) {
    if breach == nil { breach = Breach(rule, details) }
  }
}
