import Market
import NodeCrypto
import Wire

/// The connected peers, by connection and by node, and the pings that keep their connections alive.
public struct PeerTable: Sendable {
  private var byConnection: [ConnectionID: Peer] = [:]
  private var connectionByNode: [NodeID: ConnectionID] = [:]
  private var nextPingID: UInt64 = 1

  /// The connected peer with this id. O(1).
  public subscript(node: NodeID) -> Peer? { connectionByNode[node].flatMap { byConnection[$0] } }

  subscript(connection: ConnectionID) -> Peer? { byConnection[connection] }

  func connection(to node: NodeID) -> ConnectionID? { connectionByNode[node] }

  var count: Int { byConnection.count }

  var isEmpty: Bool { byConnection.isEmpty }

  /// In an order that differs from process to process.
  var unordered: [ConnectionID: Peer].Values { byConnection.values }

  /// Ascending.
  var connections: [ConnectionID] { byConnection.keys.sorted() }

  /// Ascending by node.
  var sorted: [Peer] { connectionByNode.keys.sorted().compactMap { self[$0] } }

  /// The links of the overlay, ascending by node.
  var neighbours: [Peer] { sorted.filter { $0.link == .random || $0.link == .near } }

  var hasLink: Bool { byConnection.values.contains { $0.link != nil } }

  // MARK: Connections

  /// Whether a new connection replaces the one to the same node. A direct one beats a relayed one. Otherwise, of two in
  /// opposite directions the one that the node with the smaller id opened stays, so that both sides keep the same; of
  /// two in the same direction the newer, since the older may be dead without having been noticed.
  func replaces(_ standing: Peer, with direction: Direction, isRelayed: Bool, own: NodeID) -> Bool {
    guard isRelayed == (standing.relay != nil) else { return !isRelayed }
    guard standing.direction != direction else { return true }
    return (direction == .outbound) == (own < standing.node)
  }

  func isFull(for direction: Direction, parameters: GossipParameters) -> Bool {
    let reserved = direction == .inbound ? parameters.views.reservedConnections : 0
    return count >= parameters.views.maximumConnections - reserved
  }

  mutating func add(
    _ connection: ConnectionID, node: NodeID, address: PeerAddress, direction: Direction, relay: NodeID?, now: Timestamp
  ) {
    let isDialled = direction == .outbound && relay == nil
    byConnection[connection] = Peer(
      node: node, connection: connection, address: address, direction: direction, relay: relay, connectedAt: now,
      listens: isDialled ? address : nil, lastHeard: now, nextPing: now)
    connectionByNode[node] = connection
  }

  mutating func remove(_ connection: ConnectionID) -> Peer? {
    guard let peer = byConnection.removeValue(forKey: connection) else { return nil }
    connectionByNode[peer.node] = nil
    return peer
  }

  // MARK: What peers say

  mutating func noteMessage(on connection: ConnectionID, now: Timestamp) { byConnection[connection]?.lastHeard = now }

  mutating func noteGreeting(on connection: ConnectionID) { byConnection[connection]?.hasGreeted = true }

  mutating func note(_ hello: Hello, on connection: ConnectionID) {
    byConnection[connection]?.agent = hello.agent
    byConnection[connection]?.delivery = hello.delivery
    byConnection[connection]?.features = hello.features
    if !hello.isUnsure, let peer = byConnection[connection] { noteSure(peer, since: peer.connectedAt) }
  }

  mutating func noteSure(_ peer: Peer, since time: Timestamp) {
    byConnection[peer.connection]?.sureSince = peer.sureSince ?? time
  }

  mutating func note(listens address: PeerAddress, on connection: ConnectionID) {
    byConnection[connection]?.listens = address
  }

  mutating func note(summary: Summary?, on connection: ConnectionID) { byConnection[connection]?.summary = summary }

  mutating func note(link: LinkKind, on connection: ConnectionID) { byConnection[connection]?.link = link }

  // MARK: Keepalive

  /// The next moment at which a peer is to be pinged, or has been silent for too long.
  func nextDue(_ keepalive: GossipParameters.Keepalive) -> Timestamp {
    byConnection.values.reduce(.maximum) {
      min($0, $1.pingDue(keepalive), $1.lastHeard + keepalive.silenceMilliseconds)
    }
  }

  mutating func ping(
    _ connection: ConnectionID, keepalive: GossipParameters.Keepalive, now: Timestamp,
    into effects: inout [GossipEffect]
  ) {
    byConnection[connection]?.nextPing = now + max(keepalive.pingMilliseconds, keepalive.busyPingMilliseconds)
    byConnection[connection]?.lastPing = now
    byConnection[connection]?.pingSent = (id: nextPingID, at: now)
    effects.append(.sendSummary(connection: connection, kind: .ping, id: nextPingID))
    nextPingID += 1
  }

  /// Makes a peer's next ping due, unless one is unanswered.
  mutating func pingSoon(_ node: NodeID, now: Timestamp) {
    guard let peer = self[node], peer.pingSent == nil else { return }
    byConnection[peer.connection]?.nextPing = now
  }

  /// Notes the round trip that a pong shows, and returns when its ping was sent; nil unless it answers the last ping.
  mutating func notePong(id: UInt64, on connection: ConnectionID, now: Timestamp) -> Timestamp? {
    guard let sent = byConnection[connection]?.pingSent, sent.id == id else { return nil }
    byConnection[connection]?.pingSent = nil
    byConnection[connection]?.roundTripMilliseconds = now - sent.at
    byConnection[connection]?.pongCount += 1
    return sent.at
  }
}
