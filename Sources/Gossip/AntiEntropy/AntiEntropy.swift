import DequeModule
import Market
import NodeCrypto

/// Finds out what this node lacks from its peers' heads and fetches it, each range from one peer at a time.
///
/// A peer's advertised head is the last sequence of a feed that it is known to hold. A feed is behind while some peer advertises more
/// than this node holds, has waiting or is verifying (``Intake/horizon(of:feeds:)``); the missing entries are requested
/// from one of those peers, and from the next one when the answer lacks them or does not come in time.
///
/// Each peer has a queue of the feeds that it may have to be asked for, so that planning need not go through all
/// advertised heads. A feed leaves the queue when it is considered, and returns when something has changed: a new advertised head, a
/// request for the feed that ended, or a holder that left.
///
/// A peer that has pruned what is asked for says where its feed begins: at a checkpoint. It is asked for the feed from
/// there on (a **jump**) when no other peer holds what comes before. A peer that can **skip** decides that by itself, and
/// sends the feed from its last checkpoint on in the same answer.
struct AntiEntropy: Sendable {
  struct Request: Sendable, Equatable {
    var peer: NodeID
    var id: UInt64
    var ranges: [FeedRange]
    /// Whether the peer may skip in all feeds but the whole ones.
    var maySkip = false
  }

  private struct Outstanding: Sendable {
    var peer: NodeID
    var ranges: [FeedRange]
    var deadline: Timestamp
    /// From when on other peers may be asked for the same ranges; nil once they may.
    var sharedAt: Timestamp?
    /// The authors in whose feeds the peer may skip.
    var skippable: Set<NodeID> = []
    /// How many of the requested entries had arrived when the answer last brought any.
    var reached: UInt64 = 0
  }

  private let own: NodeID
  private(set) var advertisedHeads: [NodeID: [NodeID: UInt64]] = [:]
  /// By peer and author, where the peer's copy of the feed begins, if it is pruned.
  private var bases: [NodeID: [NodeID: UInt64]] = [:]
  /// By author, the checkpoint with which a feed that is being fetched continues.
  private var jumps: [NodeID: UInt64] = [:]
  /// By peer, the feeds that it may have to be asked for.
  private var queues: [NodeID: AuthorQueue] = [:]
  /// Authors whose feeds a peer was not asked for, because another one may hold the entries before.
  private var deferred: Set<NodeID> = []
  /// By author, when to ask for an entry that was overtaken, if it has not come by then.
  private var delayed: [NodeID: Timestamp] = [:]
  private var outstanding: [UInt64: Outstanding] = [:]
  private var fetching: Set<NodeID> = []
  private var strikes: [NodeID: Int] = [:]
  private var nextID: UInt64 = 1
  /// The peers that may skip to a feed's last checkpoint.
  var skippingPeers: Set<NodeID> = []
  /// The feeds of which this node needs every entry that anybody has, besides its own.
  var wholeFeeds: Set<NodeID> = []

  /// Nothing is advertised, and nothing missing.
  init(own: NodeID) { self.own = own }

  mutating func connected(_ peer: NodeID) {
    advertisedHeads[peer] = [:]
    queues[peer] = AuthorQueue()
  }

  mutating func disconnected(_ peer: NodeID) {
    advertisedHeads[peer] = nil
    queues[peer] = nil
    bases[peer] = nil
    strikes[peer] = nil
    skippingPeers.remove(peer)
    for id in outstanding.keys.sorted() where outstanding[id]?.peer == peer { _ = end(id) }
    for author in deferred.sorted() { recheck(author) }
  }

  /// Notes that `peer` claims to hold the feed of `author` up to `sequence`.
  ///
  /// - Parameter isHeld: whether anything of the feed is held here. Far fewer advertised heads are noted of unknown feeds, since
  ///   a liar can invent them at no cost. The next comparison brings the others.
  mutating func noteHead(of peer: NodeID, author: NodeID, sequence: UInt64, isHeld: Bool) {
    guard let count = advertisedHeads[peer]?.count else { return }
    if let before = advertisedHeads[peer]?[author] {
      advertisedHeads[peer]?[author] = max(before, sequence)
      return
    }
    guard count < GossipParameters.Fetching.maximumAdvertisedHeads,
      isHeld || queues[peer]?.count ?? 0 < GossipParameters.Fetching.maximumUnknown
    else { return }
    advertisedHeads[peer]?[author] = sequence
  }

  /// Notes that `peer` advertised heads more of a feed than this node is about to hold.
  mutating func noteBehind(_ author: NodeID, peer: NodeID) {
    if advertisedHeads[peer]?[author] != nil { queues[peer]?.append(author) }
  }

  /// Notes that an entry has overtaken the one before it, which is given time to come by itself.
  mutating func noteOvertaken(_ author: NodeID, until time: Timestamp) {
    delayed[author] = delayed[author] ?? time
  }

  /// Notes that `peer` says that it holds a feed only from a checkpoint at `base` on.
  mutating func note(base: UInt64, of author: NodeID, peer: NodeID) {
    guard advertisedHeads[peer]?[author] != nil else { return }
    bases[peer, default: [:]][author] = base
    if deferred.contains(author) { recheck(author) }
  }

  /// Notes that the answer to request `id` skips to the checkpoint at `first`; false if it was not allowed to.
  mutating func noteSkip(to first: UInt64, of author: NodeID, in id: UInt64) -> Bool {
    guard outstanding[id]?.skippable.contains(author) == true else { return false }
    jumps[author] = first
    return true
  }

  /// Whether every entry of a feed is needed.
  func needsWhole(_ author: NodeID) -> Bool { author == own || wholeFeeds.contains(author) }

  private func maySkip(_ peer: NodeID, in author: NodeID) -> Bool {
    skippingPeers.contains(peer) && !needsWhole(author)
  }

  /// Whether a request for entries of a feed is under way.
  func isFetching(_ author: NodeID) -> Bool { fetching.contains(author) }

  /// Forgets what peers advertise of a feed that is no longer wanted. O(peers).
  mutating func forget(_ author: NodeID) {
    for index in advertisedHeads.values.indices { advertisedHeads.values[index][author] = nil }
    for index in bases.values.indices { bases.values[index][author] = nil }
    deferred.remove(author)
  }

  /// The checkpoint with which a feed continues because nobody holds the entries before it.
  func jump(of author: NodeID) -> UInt64? { jumps[author] }

  /// Whether `peer` is known to hold the entry.
  func holds(_ peer: NodeID, author: NodeID, sequence: UInt64) -> Bool {
    (advertisedHeads[peer]?[author] ?? 0) >= sequence
  }

  /// Registers a request, which need not come from ``plan(now:horizon:limit:)``.
  mutating func request(_ peer: NodeID, ranges: [FeedRange], now: Timestamp) -> Request {
    defer { nextID += 1 }
    let deadline = now + GossipParameters.Fetching.answerMilliseconds
    outstanding[nextID] = Outstanding(peer: peer, ranges: ranges, deadline: deadline, sharedAt: deadline)
    return Request(peer: peer, id: nextID, ranges: ranges)
  }

  /// Whether an answer is awaited from this peer.
  func awaits(_ id: UInt64, from peer: NodeID) -> Bool { outstanding[id]?.peer == peer }

  /// Extends the deadline of an answer if a part of it brought requested entries. Nothing else does: a peer that sends
  /// empty messages would keep others from being asked.
  mutating func progress(_ id: UInt64, now: Timestamp, horizon: (NodeID) -> UInt64) {
    guard let asked = outstanding[id] else { return }
    let reached = asked.ranges.reduce(0) { $0 + min($1.through, max(horizon($1.author), $1.from - 1)) - ($1.from - 1) }
    guard reached > asked.reached else { return }
    outstanding[id]?.reached = reached
    outstanding[id]?.deadline = now + GossipParameters.Fetching.answerMilliseconds
    strikes[asked.peer] = nil
  }

  /// Notes that an answer has ended. What it did not bring counts as not held by the peer, whatever that advertised.
  ///
  /// - Returns: the authors of whose feeds something was asked for.
  mutating func finished(_ id: UInt64, from peer: NodeID, horizon: (NodeID) -> UInt64) -> [NodeID] {
    guard let skippable = outstanding[id]?.skippable, outstanding[id]?.peer == peer else { return [] }
    let asked = end(id)
    for range in asked where horizon(range.author) < range.from {
      if !skippable.contains(range.author), let base = bases[peer]?[range.author], base > range.from { continue }
      lower(peer, below: range)
    }
    return asked.map(\.author)
  }

  /// Gives up answers that are overdue. What they did not bring counts as not held, as with an answer that has ended:
  /// this node must not wait for a false advertised head for ever. If the peer advertises the same again, it is asked again.
  ///
  /// - Returns: peers that have left too many requests unanswered, ascending.
  mutating func expire(now: Timestamp, horizon: (NodeID) -> UInt64) -> [NodeID] {
    for id in outstanding.keys.sorted() {
      guard let overdue = outstanding[id], overdue.deadline <= now else { continue }
      strikes[overdue.peer, default: 0] += 1
      for range in end(id) where horizon(range.author) < range.from { lower(overdue.peer, below: range) }
    }
    return strikes.filter { $0.value >= GossipParameters.Fetching.maximumStrikes }.keys.sorted()
  }

  /// The peers that have let a request time out, and have delivered nothing since.
  var overduePeers: some Sequence<NodeID> { strikes.keys }

  /// Lets idle peers take over what slow answers have not brought yet. Otherwise a peer that sends one entry now and
  /// then could keep feeds from arriving for as long as it likes.
  mutating func shareSlowRequests(now: Timestamp) {
    guard outstanding.count < advertisedHeads.count else { return }
    for id in outstanding.keys.sorted() {
      guard let slow = outstanding[id], let sharedAt = slow.sharedAt, sharedAt <= now else { continue }
      outstanding[id]?.sharedAt = nil
      for range in slow.ranges {
        fetching.remove(range.author)
        recheck(range.author)
      }
    }
  }

  private mutating func lower(_ peer: NodeID, below range: FeedRange) {
    guard let advertised = advertisedHeads[peer]?[range.author] else { return }
    let left = min(advertised, range.from - 1)
    // An advertised head below the peer's own base would keep others from being asked for their later checkpoints.
    let holdsNothing = left < bases[peer]?[range.author] ?? 1
    advertisedHeads[peer]?[range.author] = holdsNothing ? nil : left
    if holdsNothing { bases[peer]?[range.author] = nil }
  }

  /// The requests to send now.
  ///
  /// For this node's own feed every peer that advertises to hold the next entry is asked for it, even if another one has
  /// been asked already: this node writes nothing until each advertised head has proved true or false.
  ///
  /// - Parameter horizon: the last sequence of a feed that this node is about to hold.
  /// - Parameter limit: the last sequence of a feed to ask for: before entries that have arrived already, and before
  ///   what a proof voids.
  mutating func plan(
    now: Timestamp, horizon: (NodeID) -> UInt64, limit: (NodeID) -> UInt64
  ) -> [Request] {
    for author in delayed.filter({ $0.value <= now }).keys.sorted() {
      delayed[author] = nil
      recheck(author)
    }
    guard queues.values.contains(where: { !$0.isEmpty }) else { return [] }
    var busy: [NodeID: Int] = [:]
    for entry in outstanding.values { busy[entry.peer, default: 0] += 1 }
    let free = queues.keys.filter { busy[$0, default: 0] < GossipParameters.Fetching.requestsPerPeer }.sorted()
    var ranges: [NodeID: [FeedRange]] = [:]
    var entries: [NodeID: UInt64] = [:]
    // Peers with fewer unanswered requests come first. Those with equally many take turns, which spreads the work.
    for level in Set(free.map { strikes[$0] ?? 0 }).sorted() {
      var turn = free.filter { strikes[$0] ?? 0 == level }
      while !turn.isEmpty {
        turn.removeAll { peer in
          guard ranges[peer]?.count ?? 0 < GossipParameters.Fetching.maximumRanges,
            entries[peer] ?? 0 < GossipParameters.Fetching.maximumEntries,
            let range = next(for: peer, horizon: horizon, limit: limit)
          else { return true }
          ranges[peer, default: []].append(range)
          let count = range.through - range.from + 1
          let maySkip = maySkip(peer, in: range.author)
          entries[peer, default: 0] += maySkip ? min(count, GossipParameters.Fetching.entriesAfterSkip) : count
          fetching.insert(range.author)
          return false
        }
      }
    }
    return ranges.keys.sorted().map { peer in
      var request = request(peer, ranges: ranges[peer] ?? [], now: now)
      request.maySkip = skippingPeers.contains(peer)
      let skippable = request.ranges.map(\.author).filter { maySkip(peer, in: $0) }
      outstanding[request.id]?.skippable = Set(skippable)
      return request
    }
  }

  /// What to ask a peer for next; nil when there is nothing. Amortised O(peers) for each feed in its queue.
  private mutating func next(
    for peer: NodeID, horizon: (NodeID) -> UInt64, limit: (NodeID) -> UInt64
  ) -> FeedRange? {
    while let author = queues[peer]?.popFirst() {
      let (head, last) = (horizon(author), limit(author))
      guard let advertised = advertisedHeads[peer]?[author], min(advertised, last) > head else { continue }
      let isFetched = fetching.contains(author)
      // A second peer is asked only for the next entry of our feed, which shows whether its advertised head is true.
      guard !isFetched || author == own else { continue }
      let maySkip = maySkip(peer, in: author)
      let from = maySkip ? head + 1 : start(of: author, after: head, limit: last)
      guard maySkip || bases[peer]?[author] ?? 0 <= from, advertised >= from else {
        deferred.insert(author)
        continue
      }
      // Entries that wait before the checkpoint can never be appended, so they must not keep it from being fetched.
      let end = max(last, from)
      let through = min(advertised, end, from - 1 + (isFetched ? 1 : GossipParameters.Arrivals.windowPerFeed))
      if from > head + 1 { jumps[author] = from }
      return FeedRange(author: author, from: from, through: through)
    }
    return nil
  }

  /// Where to continue a feed: with the next entry as long as somebody may hold it, or else with the earliest
  /// checkpoint with which a peer's copy begins. O(peers).
  private func start(of author: NodeID, after head: UInt64, limit: UInt64) -> UInt64 {
    var earliest = UInt64.max
    for (peer, advertised) in advertisedHeads where min(advertised[author] ?? 0, limit) > head {
      earliest = min(earliest, bases[peer]?[author] ?? 0)
    }
    return max(earliest, head + 1)
  }

  /// The next moment at which an answer is overdue or an overtaken entry is asked for.
  var nextDeadline: Timestamp? {
    [outstanding.values.lazy.map(\.deadline).min(), delayed.values.min()].compactMap { $0 }.min()
  }

  /// Whether some peer advertises more of the feed of `author` than is held.
  func isBehind(_ author: NodeID, head: UInt64) -> Bool {
    advertisedHeads.values.contains { ($0[author] ?? 0) > head }
  }

  /// Authors of whom a peer advertises something.
  func authorsAdvertised(by peer: NodeID) -> some Sequence<NodeID> { (advertisedHeads[peer] ?? [:]).keys }

  /// Queues a feed again for every peer that advertises something of it. O(peers).
  mutating func recheck(_ author: NodeID) {
    deferred.remove(author)
    for peer in advertisedHeads.keys { noteBehind(author, peer: peer) }
  }

  private mutating func end(_ id: UInt64) -> [FeedRange] {
    guard let ended = outstanding.removeValue(forKey: id) else { return [] }
    for range in ended.ranges {
      fetching.remove(range.author)
      // Several peers can be asked for one feed at once, and the jump may belong to another request.
      let isItsJump = jumps[range.author] == range.from || ended.skippable.contains(range.author)
      if isItsJump { jumps[range.author] = nil }
      recheck(range.author)
    }
    return ended.ranges
  }

  // MARK: Bounds

  /// The most advertised heads that are noted of one peer, the most feeds in one queue, feeds deferred, and jumps.
  var sizes: (advertisedHeads: Int, queued: Int, deferred: Int, jumps: Int) {
    (
      advertisedHeads.values.map(\.count).max() ?? 0, queues.values.map(\.count).max() ?? 0, deferred.count, jumps.count
    )
  }
}

/// A queue of feeds in which each is once. Every operation is O(1) amortised.
private struct AuthorQueue: Sendable {
  private var order = Deque<NodeID>()
  private var members: Set<NodeID> = []

  var isEmpty: Bool { order.isEmpty }
  var count: Int { order.count }

  mutating func append(_ author: NodeID) {
    if members.insert(author).inserted { order.append(author) }
  }

  mutating func popFirst() -> NodeID? {
    guard let first = order.popFirst() else { return nil }
    members.remove(first)
    return first
  }
}
