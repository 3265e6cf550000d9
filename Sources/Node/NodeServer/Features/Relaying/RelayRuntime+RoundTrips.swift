import Gossip
import Market
import NodeAPI
import NodeCore
import NodeCrypto
import Profiles
import Relaying
import Transport

/// A measured round trip to another node.
enum RoundTrip: Sendable {
  /// The time in milliseconds, and the relay on the path if there is one.
  case measured(TimeSpan, relay: NodeID?)
  case unreachable(String)

  func document(target: String, node: NodeID) -> PingDocument {
    switch self {
    case .measured(let milliseconds, let relay):
      PingDocument(
        target: target, node: node.hex, path: relay == nil ? .direct : .relayed, roundTripMs: milliseconds,
        relay: relay?.hex)
    case .unreachable(let reason): PingDocument(target: target, node: node.hex, path: .unreachable, problem: reason)
    }
  }
}

/// Measuring round trips. A connected peer is measured with the pings that every version answers.
extension RelayRuntime {
  private static let sampleCount = 3
  /// How long the membership may take to find and dial a node.
  private static let dialTimeout = Duration.seconds(4)
  private static let pongTimeout = Duration.seconds(3)
  /// No further relay is tried after this time, so that the answer comes before a client's timeout.
  private static let relayTimeout = Duration.seconds(6)

  func roundTrips(to peers: Set<NodeID>) async -> [NodeID: RoundTrip] {
    await ledger.connect(to: peers)
    return await withTaskGroup(of: (NodeID, RoundTrip).self) { group in
      for peer in peers {
        group.addTask {
          let roundTrip = await self.roundTrip(to: peer)
          return (peer, roundTrip)
        }
      }
      var roundTrips: [NodeID: RoundTrip] = [:]
      for await (peer, roundTrip) in group { roundTrips[peer] = roundTrip }
      return roundTrips
    }
  }

  private func roundTrip(to peer: NodeID) async -> RoundTrip {
    guard peer != node.own else { return .measured(0, relay: nil) }
    if let linked = await pingLink(to: peer) { return linked }
    let published = await node.reach(of: peer)
    if published.relays.isEmpty {
      Task { _ = await dial(peer, at: published.addresses) }
      _ = await wait(for: peer, atMost: Self.dialTimeout) { $0.hasGreeted }
      if let linked = await pingLink(to: peer) { return linked }
    }
    let relayed = await pingThroughRelays(peer)
    // A direct connection may have been opened meanwhile, for example on the same LAN.
    return await pingLink(to: peer) ?? relayed
  }

  /// The shortest of some pings over the connection to a peer; nil if there is none, or it does not answer.
  private func pingLink(to peer: NodeID) async -> RoundTrip? {
    guard var latest = await node.read({ core, _ in core.peer(peer) }) else { return nil }
    var samples: [TimeSpan] = []
    while samples.count < Self.sampleCount {
      let before = latest
      node.post(.ping(peer))
      let answered = await wait(for: peer, atMost: Self.pongTimeout) { $0.pongCount != before.pongCount }
      guard let answered, answered.connection == before.connection, let time = answered.roundTripMilliseconds else {
        break
      }
      samples.append(time)
      latest = answered
    }
    return samples.min().map { .measured($0, relay: latest.relay) }
  }

  /// Whether a peer answers right now. A connection outlives a sleep or an outage for a while, and so proves nothing.
  ///
  /// - Parameter wanted: nil for any.
  func isAnswered(by wanted: NodeID?) async -> Bool {
    let peers = await node.read { core, _ in
      core.peers.filter { wanted == nil || $0.node == wanted }.prefix(Self.sampleCount)
    }
    guard !peers.isEmpty else { return false }
    for peer in peers { node.post(.ping(peer.node)) }
    let answered = await node.changes.wait(atMost: Self.pongTimeout) {
      await node.read { core, _ in
        peers.first { before in core.peer(before.node).map { $0.pongCount != before.pongCount } == true }
      }
    }
    return answered != nil
  }

  private func wait(for id: NodeID, atMost limit: Duration, until holds: (Peer) -> Bool) async -> Peer? {
    await node.changes.wait(atMost: limit) {
      guard let peer = await node.read({ core, _ in core.peer(id) }), holds(peer) else { return nil }
      return peer
    }
  }

  private func pingThroughRelays(_ peer: NodeID) async -> RoundTrip {
    let deadline = ContinuousClock.now + Self.relayTimeout
    var reasons = ["it does not accept direct connections"]
    for relay in routes(to: peer, reach: await node.reach(of: peer)) where ContinuousClock.now < deadline {
      var samples: [TimeSpan] = []
      do {
        while samples.count < Self.sampleCount, samples.isEmpty || ContinuousClock.now < deadline {
          samples.append(try await echo(peer, through: relay))
        }
      } catch {
        reasons.append("relay \(relay.node.short()): \(error)")
      }
      if let shortest = samples.min() { return .measured(shortest, relay: relay.node) }
    }
    if reasons.count == 1 { reasons.append("it has no known relay") }
    return .unreachable(reasons.joined(separator: "; "))
  }

  /// The milliseconds from a request to the relay until its answer, which it sends when `peer` has replied to it.
  private func echo(_ peer: NodeID, through relay: NodeAddress) async throws -> TimeSpan {
    let leg = try await openLeg(to: relay)
    defer { leg.close() }
    let start = MonotonicTime.nanoseconds
    try await leg.ask(.ping(peer))
    return TimeSpan((MonotonicTime.nanoseconds - start) / 1_000_000)
  }
}
