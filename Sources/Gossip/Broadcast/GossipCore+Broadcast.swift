import Market
import NodeCrypto

/// Pushes new entries, and exchanges announcements, requests and reports of duplicates with peers.
extension GossipCore {
  /// Passes on an entry that has been appended to its feed.
  ///
  /// - Parameter counterparties: nodes whose trades are in it; they get it first.
  mutating func spread(
    _ entry: SignedEntry, urgentFor counterparties: [NodeID], now: Timestamp, into effects: inout [GossipEffect]
  ) {
    let pushes = broadcast.spread(entry, now: now) { [peers, antiEntropy] connection in
      guard let peer = peers[connection]?.node else { return true }
      return peer == entry.author || antiEntropy.holds(peer, author: entry.author, sequence: entry.sequence)
    }
    guard !pushes.isEmpty else { return }
    effects.push(entry, to: pushes, first: counterparties.compactMap { peers.connection(to: $0) })
  }

  /// Sends announcements, requests and reports that are due, and looks for silent neighbours.
  mutating func broadcastTimer(now: Timestamp, into effects: inout [GossipEffect]) {
    let (messages, broken) = broadcast.timer(now: now)
    for message in messages {
      effects.send(
        .tree(message.wire), to: message.connection, priority: message.grafts.isEmpty ? .announcement : .answer)
    }
    for promise in broken {
      guard let peer = peers[promise.connection] else { continue }
      penalize(peer.node, promise.penalty, now: now, into: &effects)
    }
    guard nextSilence <= now else { return }
    nextSilence = now + parameters.views.silenceCheckMilliseconds
    let silent = broadcast.silentNeighbours(now: now).compactMap { peers[$0]?.node }
    update(now: now, into: &effects) { membership, actions in
      membership.noteSilent(silent, now: now, into: &actions)
    }
  }
}
