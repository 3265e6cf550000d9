import DequeModule
import Market
import NodeCrypto

/// The state of exchanging bulletins with the peers.
///
/// A node announces the names of new bulletins, and a peer requests those that it lacks from one holder at a time. So each
/// bulletin crosses the network about once for each node. Comparisons of sums find what the announcements have missed.
struct BulletinExchange: Sendable {
  typealias Limits = GossipParameters.Bulletins

  /// The exchange with one peer.
  struct Link: Sendable {
    /// Names to announce to the peer.
    var unannounced: Set<Bulletin.Name> = []
    /// Names that the peer has announced and that have not been requested yet.
    var wanted: Deque<Bulletin.Name> = []
    /// The names in the request that the peer has not answered yet.
    var requested: [Bulletin.Name] = []
    /// When that request is given up.
    var deadline: Timestamp?
    /// What the peer may still ask for.
    var serving: TokenBucket
    /// What may still be requested from the peer, and then has to be verified.
    var fetching: TokenBucket
    /// Until when boards are not compared. A peer of an earlier version keeps bulletins about members who have left.
    var pausedUntil = Timestamp.zero
    /// How far the peer's heartbeats have been fetched.
    var heartbeats = HeartbeatFetch()

    init(now: Timestamp) {
      serving = TokenBucket(Limits.peerRate, now: now)
      fetching = TokenBucket(Limits.peerRate, now: now)
    }
  }

  var board: BulletinBoard
  var parked = ParkedBulletins()
  /// By connection, for the peers that have announced the feature.
  var links: [UInt64: Link] = [:]
  /// For each bulletin that is requested or being verified, the connections of the other peers that hold it.
  var holders: [Bulletin.Name: [UInt64]] = [:]
  /// The nodes whose profiles the owner has asked for, and until when.
  var searches: [NodeID: Timestamp] = [:]
  var unfetchedGoodbye: Bulletin.Name?
  var nextAnnouncement: Timestamp?
  var nextComparison: Timestamp

  init(board: BulletinBoard, now: Timestamp) {
    self.board = board
    nextComparison = now + Limits.compareMilliseconds
  }

  /// The next moment at which something is due.
  var nextDue: Timestamp {
    var next = min(nextComparison, nextAnnouncement ?? .maximum, searches.values.min() ?? .maximum)
    guard !holders.isEmpty else { return next }
    for link in links.values { next = min(next, link.deadline ?? .maximum) }
    return next
  }

  /// Notes that a peer holds a bulletin.
  mutating func note(_ name: Bulletin.Name, heldBy connection: UInt64) {
    links[connection]?.unannounced.remove(name)
    guard isMissing(name), let wanted = links[connection]?.wanted.count, wanted < Limits.maximumWanted else { return }
    if holders[name] == nil {
      links[connection]?.wanted.append(name)
    } else {
      addHolder(connection, of: name)
    }
  }

  /// Starts the next request to a peer, and returns its names; none while a request is open or nothing is missing.
  mutating func nextRequest(to connection: UInt64, now: Timestamp) -> [Bulletin.Name] {
    guard links[connection]?.deadline == nil else { return [] }
    var names: [Bulletin.Name] = []
    while names.count < Limits.bulletinsPerRequest, let name = links[connection]?.wanted.popFirst() {
      guard isMissing(name) else { continue }
      guard holders[name] == nil else {
        addHolder(connection, of: name)
        continue
      }
      // What exceeds the peer's budget is found again by a later comparison.
      guard links[connection]?.fetching.spend(1, now: now) == true else { continue }
      holders[name] = []
      names.append(name)
    }
    guard !names.isEmpty else { return [] }
    links[connection]?.requested = names
    links[connection]?.deadline = now + Limits.answerMilliseconds
    return names
  }

  /// Ends the open request to a peer. The names that it has not delivered are wanted from their other holders.
  mutating func endRequest(to connection: UInt64, delivered: Set<Bulletin.Name> = []) {
    let requested = links[connection]?.requested ?? []
    links[connection]?.requested = []
    links[connection]?.deadline = nil
    for name in requested where !delivered.contains(name) {
      for holder in holders.removeValue(forKey: name) ?? [] { note(name, heldBy: holder) }
    }
  }

  /// Schedules the announcement of a new bulletin to the peers that are not known to hold it.
  mutating func announce(_ name: Bulletin.Name, except holders: [UInt64], by latest: Timestamp) {
    for connection in links.keys where !holders.contains(connection) { links[connection]?.unannounced.insert(name) }
    nextAnnouncement = min(nextAnnouncement ?? latest, latest)
  }

  private func isMissing(_ name: Bulletin.Name) -> Bool { board[name] == nil && !parked.contains(name) }

  private mutating func addHolder(_ connection: UInt64, of name: Bulletin.Name) {
    guard let known = holders[name], known.count < Limits.maximumHolders, !known.contains(connection) else { return }
    holders[name]?.append(connection)
  }
}
