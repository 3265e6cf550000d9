import Market
import Wire

extension Broadcast {
  /// Takes a peer's announcements and reports of duplicates, and answers its requests.
  mutating func received(
    _ tree: WireTree, on connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]
  )
    throws(Misbehaviour)
  {
    let count = tree.announcements.count + tree.duplicates.count + tree.grafts.count
    guard count <= parameters.idsPerMessage else {
      throw Misbehaviour("\(count) names of entries; allowed: \(parameters.idsPerMessage)")
    }
    announced(tree.announcements, by: connection, now: now)
    reportedDuplicates(tree.duplicates, by: connection)
    for item in requested(tree.grafts, by: connection) {
      if let entry = item.entry {
        // It was announced, so it must not be shed.
        effects.append(.send(connection: connection, message: OutgoingMessage.push(entry), priority: .answer))
      } else {
        // It is no longer in memory. No fetch has the number 0, but the peer takes entries of any answer.
        let range = FeedRange(author: item.author, from: item.sequence, through: item.sequence)
        effects.append(.serve(connection: connection, request: 0, ranges: [range]))
      }
    }
  }
}

extension TreeMessage {
  var wire: WireTree {
    var tree = WireTree()
    tree.announcements = announcements
    tree.duplicates = duplicates
    tree.grafts = grafts
    return tree
  }
}
