import Market
import NodeCrypto
import Wire

/// A connection that has ended because one of its two nodes is too old.
public struct VersionConflict: Hashable, Sendable {
  public let node: NodeID
  /// The name and version of that node's software.
  public let agent: String
  /// Why that node has refused this one, in its own words; nil if this node has refused it.
  public let refusal: String?
  let time: Timestamp
}

/// The latest conflict with each node. Anybody can cause one, so only a few are kept, and not for long.
public struct VersionConflicts: Sendable {
  private static let maximumCount: Int = 64
  /// Longer than the longest pause between two attempts to connect.
  private static let memoryMilliseconds: TimeSpan = 2 * 3_600_000

  private var byNode: [NodeID: VersionConflict] = [:]

  /// Ascending by node.
  public func recent(now: Timestamp) -> [VersionConflict] {
    byNode.values.filter { now - $0.time < Self.memoryMilliseconds }.sorted { $0.node < $1.node }
  }

  mutating func note(_ conflict: VersionConflict) {
    byNode[conflict.node] = conflict
    guard byNode.count > Self.maximumCount else { return }
    if let oldest = byNode.values.min(by: { ($0.time, $0.node) < ($1.time, $1.node) }) { byNode[oldest.node] = nil }
  }

  /// A node's hello was accepted, so it has been upgraded. It may still refuse this node.
  mutating func noteAccepted(_ node: NodeID) {
    if byNode[node]?.refusal == nil { byNode[node] = nil }
  }
}

extension GossipCore {
  private static let maximumRefusalLength: Int = 200

  /// Tells a peer that it is too old, and ends the connection. It is not banned, so it is welcome as soon as it is upgraded.
  mutating func refuse(outdated peer: Peer, agent: String, now: Timestamp, into effects: inout [GossipEffect]) {
    var message = WireDisconnect()
    message.refusal = "it needs at least protocol \(minimumProtocol) and ledger \(Hello.minimumLedgerVersion)"
    effects.send(.disconnect(message), to: peer.connection, priority: .answer)
    end(VersionConflict(node: peer.node, agent: agent, refusal: nil, time: now), into: &effects)
  }

  /// A peer has said that this node is too old.
  mutating func receivedRefusal(_ text: String, from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]) {
    let refusal = String(text.printableASCII.prefix(Self.maximumRefusalLength))
    end(VersionConflict(node: peer.node, agent: peer.agent, refusal: refusal, time: now), into: &effects)
  }

  private mutating func end(_ conflict: VersionConflict, into effects: inout [GossipEffect]) {
    versionConflicts.note(conflict)
    update(now: conflict.time, into: &effects) { membership, actions in
      membership.dismiss(conflict.node, .versionConflict, now: conflict.time, into: &actions)
    }
  }
}
