import Market
import NodeCrypto

extension GossipCore {
  /// Sends a message to a node if it is connected and takes such messages. Otherwise the message is lost, and the sender
  /// repeats it.
  public mutating func send(_ message: CounterpartyMessage, to node: NodeID, into effects: inout [GossipEffect]) {
    guard let peer = peers[node], peer.delivery != .unknown else { return }
    if case .relay = message, !peer.features.contains(.relay) { return }
    effects.send(message.wire, to: peer.connection, priority: .urgent)
  }

  /// Names the feeds in which no peer may skip: those of the other parties of undecided trades.
  public mutating func keepWhole(_ authors: [NodeID]) { antiEntropy.wholeFeeds = Set(authors) }

  /// The connected peer with this id. O(1).
  public func peer(_ node: NodeID) -> Peer? { peers[node] }

  /// Sends a peer its next ping at the next timer, unless one is unanswered.
  public mutating func ping(_ node: NodeID, now: Timestamp) { peers.pingSoon(node, now: now) }

  /// Keeps direct connections to these relays, besides those to counterparties.
  public mutating func keep(relays: [NodeID], now: Timestamp, into effects: inout [GossipEffect]) {
    update(now: now, into: &effects) { membership, actions in membership.keep(relays: relays, now: now, into: &actions)
    }
  }

  /// Passes a relay message on, within the peer's budget of requests.
  mutating func receivedRelay(_ bytes: [UInt8], from peer: Peer, now: Timestamp, into effects: inout [GossipEffect]) {
    if spend(.requests, count: 1, peer: peer.node, now: now) { effects.append(.heard(.relay(bytes), from: peer.node)) }
  }

  /// Where a node can be dialled, as far as that is known.
  public func address(of node: NodeID) -> PeerAddress? {
    peers[node]?.listens ?? membership.book.address(of: node)
  }
}
