import Market
import NodeCrypto
import Wire

/// Asks neighbours for feeds that comparisons leave out, because they are dormant or archived.
struct FeedSearch: Sendable {
  /// By connection, while the end of the peer's feed is being looked for: the last sequence of which it has been told.
  private var toldHeads: [ConnectionID: UInt64] = [:]

  /// Asks the other neighbours for the feed of a peer, unless comparisons keep it current. The peer may be returning from
  /// a backup after a long time, and must learn where its feed ends before it writes.
  mutating func linked(_ peer: Peer, peers: PeerTable, feeds: Feeds, into effects: inout [GossipEffect]) {
    // After an outage, the neighbour that has a feed may come back later than its author.
    let waiting = toldHeads.compactMap { $1 > 0 ? peers[$0]?.node : nil }.sorted()
    for author in waiting.prefix(ArchiveIndex.searchWidth) where peer.features.contains(.history) {
      effects.send(.search(author), to: peer.connection)
    }
    guard feeds.feed(of: peer.node)?.isDormant ?? true else { return }
    toldHeads[peer.connection] = feeds.head(of: peer.node).sequence
    search(for: [peer.node], peers: peers, into: &effects)
  }

  mutating func disconnected(_ connection: ConnectionID) { toldHeads[connection] = nil }

  /// A server does not ask all of its members: first those that can be dialled, then those that have stayed longest.
  func search(for authors: [NodeID], peers: PeerTable, into effects: inout [GossipEffect]) {
    var sources = peers.neighbours.filter { $0.features.contains(.history) }
    if sources.count > ArchiveIndex.searchWidth {
      sources.sort { $0.direction == $1.direction ? $0.connectedAt < $1.connectedAt : $0.direction == .outbound }
    }
    for source in sources.prefix(ArchiveIndex.searchWidth) {
      for author in authors where author != source.node { effects.send(.search(author), to: source.connection) }
    }
  }

  /// The peers of whose feeds more has been found. The caller tells them where their feeds end.
  mutating func takeFound(
    peers: PeerTable, feeds: Feeds, antiEntropy: AntiEntropy, timeoutMilliseconds: TimeSpan, now: Timestamp
  ) -> [Peer] {
    var found: [Peer] = []
    for connection in toldHeads.keys.sorted() {
      guard let peer = peers[connection], let toldHead = toldHeads[connection] else { continue }
      let head = feeds.head(of: peer.node)
      if head.sequence > toldHead, !antiEntropy.isBehind(peer.node, head: head.sequence) {
        let hasWritten = head.time >= peer.connectedAt
        toldHeads[connection] = hasWritten ? nil : head.sequence
        found.append(peer)
      } else if toldHead > 0, now - peer.connectedAt > timeoutMilliseconds {
        toldHeads[connection] = nil
      }
    }
    return found
  }
}
