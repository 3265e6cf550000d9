import Gossip
import Market
import NodeCore
import NodeCrypto
import Wire

/// Carries out transitions on single nodes, with the core's real events.
extension World {
  /// The connection over which a node receives messages from a peer.
  private func link(_ peer: Int) -> ConnectionID { ConnectionID(rawValue: UInt64(peer + 1)) }

  /// Gossip parameters without timers.
  private static let quiet: GossipParameters = {
    var parameters = GossipParameters.standard
    let never = TimeSpan(1 << 40)
    parameters.keepalive.pingMilliseconds = never
    parameters.keepalive.silenceMilliseconds = 2 * never
    parameters.antiEntropyMilliseconds = never
    return parameters
  }()

  // MARK: Events

  /// Passes an event to a node's core and carries out the effects.
  mutating func handle(_ event: NodeEvent, at node: Int, time: Timestamp) {
    guard nodes[node].core != nil else { return }
    var effects: [NodeEffect] = []
    nodes[node].core?.handle(event, now: time, into: &effects)
    perform(effects, at: node, time: time)
  }

  private mutating func receive(_ message: [UInt8], from peer: Int, at node: Int, time: Timestamp) {
    handle(.received(link(peer), PeerMessage(message)), at: node, time: time)
  }

  private mutating func perform(_ first: [NodeEffect], at node: Int, time: Timestamp) {
    var effects = first
    var events: [NodeEvent] = []
    while true {
      for effect in effects { perform(effect, at: node, posting: &events) }
      guard !events.isEmpty else { return }
      effects = []
      nodes[node].core?.handle(events.removeFirst(), now: time, into: &effects)
    }
  }

  private mutating func perform(_ effect: NodeEffect, at node: Int, posting events: inout [NodeEvent]) {
    switch effect {
    case .send(let connection, let message, _):
      if case .ping(let ping) = (try? WirePeerMessage.decode(message))?.message {
        nodes[node].openPings[connection] = ping.id
      }
      sent(message, by: node)
    case .verify(let entry):
      let result = context.registry.result(of: entry)
      if case .failure(let fault) = result { fail(.accused, "\(node) refuses an entry: \(fault)") }
      events.append(.verified(entry, result))
    case .persist(let entry, _): persist(entry, at: node)
    case .disconnect(_, .misbehaved(let what)): fail(.accused, "\(node) punishes: \(what)")
    case .persistProof(let proof):
      fail(.accused, "\(node) has a proof against \(context.index(of: proof.author) ?? -1)")
    case .collect(.fork(let entry)):
      fail(.twoEntries, "\(node) knows two entries of \(context.index(of: entry.author) ?? -1)")
    case .collect(let found):
      let entries = found.stored.flatMap { range in
        nodes[node].disk[context.index(of: range.author) ?? 0].map { context.registry[$0] }
          .filter { range.from <= $0.sequence && $0.sequence <= range.through }
      }
      if let proof = found.proof(with: entries) {
        fail(.accused, "\(node) accuses \(context.index(of: proof.author) ?? -1)")
      }
    case .disconnect, .verifyProof, .places, .lieApart, .changeHistory, .queryHistory, .verifyReceipts, .serve, .dial,
      .reply, .rotated, .prune,
      .greeted, .heard, .verifyBulletin, .keepBulletin, .dropBulletin, .profileRefused, .callRoll, .restChanged,
      .commit:
      break
    }
  }

  private mutating func persist(_ entry: SignedEntry, at node: Int) {
    let number = context.registry.number(of: entry)
    guard let author = context.index(of: entry.author) else { return }
    if author == node, !published[node].contains(number) {
      nodes[node].underway.append(number)
    } else if nodes[node].disk[author].count + 1 == Int(entry.sequence) {
      nodes[node].disk[author].append(number)
    }
  }

  /// Checks a sent message, which may publish one of our entries.
  private mutating func sent(_ message: [UInt8], by node: Int) {
    let own = nodes[node].disk[node].suffix(2) + nodes[node].underway
    guard let number = context.registry.pushed(by: message, among: Array(own)) else { return }
    if nodes[node].underway.contains(number) {
      fail(.sentBeforeDurable, "\(node) sends its entry \(context.registry[number].sequence)")
    }
    publish(number, of: node)
  }

  private mutating func publish(_ number: Int, of node: Int) {
    let sequence = Int(context.registry[number].sequence)
    if published[node].count >= sequence {
      if published[node][sequence - 1] != number {
        fail(.twoEntries, "\(node) has signed two entries at \(sequence)")
      }
    } else if published[node].count + 1 == sequence {
      published[node].append(number)
    } else {
      fail(.sentBeforeDurable, "\(node) sends its entry \(sequence) before the one that it follows")
    }
  }

  // MARK: Steps

  /// The oldest pending entry of a node becomes durable.
  mutating func commit(_ node: Int, time: Timestamp) {
    let number = nodes[node].underway.removeFirst()
    keep(number, of: node)
    handle(.durable(sequence: context.registry[number].sequence), at: node, time: time)
    guard !published[node].contains(number) else { return }
    if nodes[node].core?.peers.isEmpty == false {
      fail(.notSent, "\(node)'s entry \(context.registry[number].sequence)")
    }
    publish(number, of: node)
  }

  private mutating func keep(_ number: Int, of node: Int) {
    if nodes[node].disk[node].count + 1 == Int(context.registry[number].sequence) {
      nodes[node].disk[node].append(number)
    } else {
      fail(.twoEntries, "\(node) writes a second entry \(context.registry[number].sequence)")
    }
  }

  mutating func deliver(_ node: Int, _ author: Int, _ sequence: Int, time: Timestamp) {
    let number = published[author][sequence - 1]
    nodes[node].given[author] |= 1 << UInt64(sequence)
    if nodes[node].core?.peers.contains(where: { $0.connection == link(author) }) == false {
      connect(node, to: author, time: time)
    }
    receive(context.registry.push(number), from: author, at: node, time: time)
    refresh(node)
    let once = nodes[node].fingerprint
    receive(context.registry.push(number), from: author, at: node, time: time)
    refresh(node)
    if nodes[node].fingerprint != once { fail(.notIdempotent, "\(node) gets \(author):\(sequence) again") }
  }

  /// Runs a node's timer with a ping due for each peer. Their answers tell it the time, as they do a real node.
  mutating func runTimerWithPings(at node: Int, time: Timestamp) {
    let peers = nodes.indices.filter { $0 != node }
    for peer in peers { handle(.ping(context.ids[peer]), at: node, time: time) }
    handle(.timer, at: node, time: time)
    for peer in peers {
      guard let id = nodes[node].openPings.removeValue(forKey: link(peer)) else { continue }
      var pong = WirePong()
      pong.id = id
      pong.clockMs = time.wire
      receive(OutgoingMessage.encode(.pong(pong)), from: peer, at: node, time: time)
    }
  }

  /// The node's process dies.
  mutating func crash(_ node: Int, keepsWrites: Bool, lost: Int) {
    let written = nodes[node].underway
    nodes[node].core = nil
    nodes[node].underway = []
    if keepsWrites { for number in written { keep(number, of: node) } }
    nodes[node].disk[node].removeLast(min(lost, nodes[node].disk[node].count))
  }

  /// The node's process starts: it restores the disk, connects to all running nodes and fetches what they hold of its
  /// own feed.
  mutating func start(_ node: Int, at time: Timestamp) {
    // Other nodes can request everything that is on the disk.
    for number in nodes[node].disk[node] { publish(number, of: node) }
    var configuration = NodeConfiguration(
      genesis: context.genesis, identity: context.identities[node], agent: "explored", listenPort: 47_100,
      advertisedHost: nil, bootstrap: [], seed: UInt64(node) << 32 | UInt64(nodes[node].disk[node].count),
      gossip: Self.quiet)
    configuration.keepsHistory = true
    // A maker can fail right after its answer, so the call would rule out no state.
    configuration.features.remove(.rollCall)
    var core = NodeCore(configuration, now: time)
    for feed in nodes[node].disk {
      for number in feed {
        if let fault = core.restore(context.registry[number]) { fail(.accused, "\(node) restores: \(fault)") }
      }
    }
    var effects: [NodeEffect] = []
    core.finishRestore(now: time, into: &effects)
    nodes[node].core = core
    nodes[node].given = nodes[node].disk.map { feed -> UInt64 in (1 << UInt64(feed.count + 1)) - 1 }
    perform(effects, at: node, time: time)
    let peers = nodes.indices.filter { $0 != node && nodes[$0].core != nil }
    // Peers first say how much of its feed they hold, since only then the node writes new entries.
    for peer in peers { greet(node, by: peer, time: time) }
    for peer in peers { join(node, by: peer, time: time) }
    for peer in peers { connect(peer, to: node, time: self.time(ofStarting: peer, default: time)) }
    fetchOwnFeed(node, from: peers, time: time)
  }

  private func time(ofStarting node: Int, default time: Timestamp) -> Timestamp {
    published.allSatisfy(\.isEmpty) ? time : self.time(of: node)
  }

  /// Opens the connection from `peer` to `node`, or replaces it.
  private mutating func connect(_ node: Int, to peer: Int, time: Timestamp) {
    handle(.disconnected(link(peer)), at: node, time: time)
    greet(node, by: peer, time: time)
    join(node, by: peer, time: time)
  }

  private mutating func greet(_ node: Int, by peer: Int, time: Timestamp) {
    handle(
      .connected(
        link(peer), node: context.ids[peer], address: PeerAddress(host: "10.0.\(peer).1", port: 47_100),
        direction: .inbound),
      at: node, time: time)
    var hello = WireHello()
    hello.protocol = GossipCore.protocolVersion
    hello.agent = "explored"
    let held = nodes[peer].disk[node]
    if let last = held.last {
      hello.yourSequence = UInt64(held.count)
      hello.yourEntry = .init(context.registry[last].id.bytes)
    }
    receive(OutgoingMessage.encode(.hello(hello)), from: peer, at: node, time: time)
    // Until the first peer has told how new its book is, a node writes nothing.
    receive(OutgoingMessage.encode(.ping(WirePing())), from: peer, at: node, time: time)
  }

  private mutating func join(_ node: Int, by peer: Int, time: Timestamp) {
    var neighbour = WireNeighbour()
    neighbour.kind = .random
    receive(OutgoingMessage.encode(.neighbour(neighbour)), from: peer, at: node, time: time)
  }

  /// Delivers the entries of a node's own feed that only its peers still hold.
  private mutating func fetchOwnFeed(_ node: Int, from peers: [Int], time: Timestamp) {
    for peer in peers {
      for number in nodes[peer].disk[node].dropFirst(nodes[node].disk[node].count) {
        nodes[node].given[node] |= 1 << context.registry[number].sequence
        receive(context.registry.push(number), from: peer, at: node, time: time)
      }
    }
  }
}
