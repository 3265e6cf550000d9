import Gossip
import Market
import NodeCrypto

/// Chooses the relays through which an unreachable node can be called.
///
/// A candidate is a peer that this node has dialled and that offers to relay. Public addresses come first. Then come
/// different networks, so that one operator does not get all the places, and then relays that are already in use.
struct RelaySelection: Sendable {
  private struct Candidate: Sendable {
    let address: NodeAddress
    let scope: AddressScope
    let group: NetworkGroup
    /// Random, so that nodes spread over the relays and a relay cannot pick a key that wins.
    let rank: UInt64
    /// When its connection ended; nil while it is connected.
    var lostAt: Timestamp?
  }

  static let relayCount = 3
  private static let maximumLost = 8
  /// How long a candidate is dialled again after its connection has ended.
  private static let memoryMilliseconds: TimeSpan = 60_000

  private var candidates: [NodeID: Candidate] = [:]
  private var generator: SplitMix64
  /// The relays in use, all connected, ascending by node.
  private(set) var chosen: [NodeAddress] = []

  init(seed: UInt64) { generator = SplitMix64(seed: seed) }

  /// The connected candidates, ascending by node.
  var connected: [NodeAddress] { candidates.values.filter { $0.lostAt == nil }.map(\.address).sorted(by: Self.byNode) }

  /// The connected candidate with this id.
  func relay(_ node: NodeID) -> NodeAddress? { candidates[node].flatMap { $0.lostAt == nil ? $0.address : nil } }

  mutating func offered(by peer: RelayPeer) {
    guard peer.direction == .outbound else { return }
    candidates[peer.node] = Candidate(
      address: NodeAddress(node: peer.node, address: peer.address), scope: peer.scope,
      group: NetworkGroup(peer.address), rank: candidates[peer.node]?.rank ?? generator.next())
  }

  mutating func withdrawn(by node: NodeID) { candidates[node] = nil }

  mutating func disconnected(_ node: NodeID, now: Timestamp) { candidates[node]?.lostAt = now }

  /// Updates ``chosen``, and returns the nodes to stay connected with, ascending.
  mutating func plan(needsRelays: Bool, now: Timestamp) -> [NodeID] {
    let lost = candidates.values.filter { $0.lostAt != nil }
      .sorted { ($0.lostAt ?? .zero, $0.rank) > ($1.lostAt ?? .zero, $1.rank) }
    let remembered = lost.prefix(Self.maximumLost).filter { now - ($0.lostAt ?? now) < Self.memoryMilliseconds }
    for candidate in lost.dropFirst(remembered.count) { candidates[candidate.address.node] = nil }
    guard needsRelays else {
      chosen = []
      return []
    }
    chosen = choose()
    let spares = remembered.prefix(Self.relayCount - chosen.count).map(\.address)
    return (chosen + spares).map(\.node).sorted()
  }

  private func choose() -> [NodeAddress] {
    var remaining = candidates.values.filter { $0.lostAt == nil }
    var picked: [Candidate] = []
    func merit(_ candidate: Candidate) -> (AddressScope, Int, Int, UInt64) {
      let isInUse = chosen.contains(candidate.address)
      let isInNewGroup = !picked.contains { $0.group == candidate.group }
      return (candidate.scope, isInNewGroup ? 1 : 0, isInUse ? 1 : 0, candidate.rank)
    }
    while picked.count < Self.relayCount, let best = remaining.max(by: { merit($0) < merit($1) }) {
      picked.append(best)
      remaining.removeAll { $0.address == best.address }
    }
    return picked.map(\.address).sorted(by: Self.byNode)
  }

  private static func byNode(_ left: NodeAddress, _ right: NodeAddress) -> Bool { left.node < right.node }
}
