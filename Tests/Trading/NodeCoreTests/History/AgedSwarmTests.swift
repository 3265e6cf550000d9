import Gossip
import Market
import NodeCore
import NodeCrypto
import Settlement
import Simulator
import TestLength
import Testing

/// A random market over years: members join, trade, leave and return, some with nothing but their keys, while throwaway
/// keys flood it and fork. The first node stays, and one node behaves as released nodes do.
private struct AgedSwarm {
  let network: VirtualNetwork
  private let dice: Dice
  private let flooder: Puppet
  private var floodedKeys = 0
  /// The trades of each node, by its index.
  private var trades: [Int: Set<TradeID>] = [:]
  /// Those that a node has lost with its store, and whose other party serves no receipts.
  private var unrecoverable: [Int: Set<TradeID>] = [:]
  private var forkers: [NodeID] = []

  init(seed: UInt64) throws {
    network = VirtualNetwork(genesis: try TestMarket.genesis(), seed: seed)
    network.gossip.newKeyAllowanceBytes = 2 << 20
    dice = Dice(seed: seed)
    flooder = network.addPuppet(identity: identity(50))
    let first = network.addNode(bootstrap: [])
    let released = network.addNode(bootstrap: [first.index])
    released.features = [.bulletins, .relay]
    // A released node has no allowance.
    released.newKeyAllowanceBytes = 1 << 30
    try network.skip(1000)
  }

  private var running: [VirtualNode] { network.nodes.filter(\.isListening) }

  private func pick(_ nodes: [VirtualNode]) -> VirtualNode? {
    nodes.isEmpty ? nil : nodes[Int(dice.random(0...Int64(nodes.count - 1)))]
  }

  mutating func step() throws {
    switch dice.random(0...99) {
    case 0..<15: network.addNode(bootstrap: [network.nodes[0].index])
    case 15..<45: try trade()
    case 45..<55: leave()
    case 55..<67: comeBack()
    case 67..<73: flood()
    case 73..<78: fork()
    case 78..<85: network.run(for: dice.random(1...25) * minute)
    default: try network.skip(dice.random(1...200) * day)
    }
    try network.waitUntilCaughtUp(running)
  }

  private mutating func trade() throws {
    guard let provider = pick(running), let renter = pick(running.filter { $0 !== provider }) else { return }
    // Only nodes that are connected can count on seeing each other during a flood, and of eleven not all are.
    guard network.run(for: minute, until: { provider.ask { $0.peer(renter.nodeID) != nil } }) || floodedKeys == 0
    else { return }
    let trade = try network.trade(provider, renter)
    for party in [provider, renter] { trades[party.index, default: []].insert(trade) }
  }

  private func leave() {
    guard let node = pick(Array(running.filter { $0.index > network.nodes[1].index })) else { return }
    if dice.chance(70) {
      node.post(.stop)
      network.run(for: 2000)
    }
    node.crash(commitSurvives: true)
  }

  private mutating func comeBack() {
    guard let node = pick(network.nodes.filter { !$0.isListening }) else { return }
    if trades[node.index] != nil, dice.chance(40) {
      node.store = network.emptyStore
      node.storeOrigin = .copied
      unrecoverable[node.index] = trades[node.index]?.intersection(trades[network.nodes[1].index] ?? [])
    }
    node.start()
  }

  private mutating func flood() {
    guard let target = pick(running) else { return }
    let age = dice.chance(50) ? 0 : 90 * day
    let feeds = network.throwawayFeeds(floodedKeys..<floodedKeys + 300, at: network.time - age)
    floodedKeys += 300
    flooder.pushSlowly(feeds.flatMap(\.entries), over: flooder.connect(to: target))
  }

  private mutating func fork() {
    guard let target = pick(running) else { return }
    let branches = (0...1).flatMap {
      network.throwawayFeeds(floodedKeys..<floodedKeys + 1, at: network.time + TimeSpan($0))
    }
    floodedKeys += 1
    forkers.append(branches[0].identity.nodeID)
    flooder.pushSlowly(branches.flatMap(\.entries), over: flooder.connect(to: target))
  }

  /// Brings everybody back after a further year, and checks that nothing of theirs is lost and nobody is accused.
  func check() throws {
    for node in network.nodes where !node.isListening { node.start() }
    try network.skip(365 * day)
    network.run(for: minute)
    let members = Set(network.nodes.map(\.nodeID))
    for node in network.nodes {
      let core = try node.running()
      #expect(core.state == .running && core.doubtedAuthors.isEmpty && node.busyWakes == 0)
      #expect(Set(node.store.sortedProofs.map(\.author)).isSubset(of: forkers))
      let missing = trades[node.index, default: []].subtracting(node.settled.map(\.id))
      #expect(missing.isSubset(of: unrecoverable[node.index] ?? []), "node \(node.index)")
      #expect(core.record(of: node.nodeID).settled == trades[node.index]?.count ?? 0, "node \(node.index)")
      #expect(!node.disconnects.contains { if case .misbehaved = $0 { true } else { false } })
      #expect(core.gauges.allSatisfy { !$0.isExceeded })
      guard node.features.contains(.history) else { continue }
      // The released node still hands out old feeds, which stay for some seconds.
      let isClean = network.run(for: 10 * minute) {
        node.ask { $0.feeds.authors { !$0.isDormant }.isSubset(of: members) }
      }
      #expect(isClean, "node \(node.index)")
    }
  }
}

@Suite("random markets over years")
struct AgedSwarmTests {
  @Test("nobody loses a trade or is frozen, and what has ended leaves the memory", arguments: 1...4)
  func years(batch: UInt64) throws {
    for seed in 0..<UInt64(TestLength.isFull ? 25 : 1) {
      var swarm = try AgedSwarm(seed: 100 * batch + seed)
      for _ in 0..<40 { try swarm.step() }
      try swarm.check()
    }
  }
}
