import DequeModule
import Market
import NodeCrypto
import Wire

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
    /// Until when boards are not compared. A peer may keep bulletins that this node does not want.
    var pausedUntil = Timestamp.zero
    /// How far the peer's heartbeats have been fetched.
    var heartbeats = HeartbeatFetch()

    init(now: Timestamp) {
      serving = TokenBucket(Limits.peerRate, now: now)
      fetching = TokenBucket(Limits.peerRate, now: now)
    }
  }

  /// What is left to do after a peer's message.
  enum Outcome: Equatable {
    case ignored
    case handled
    /// The peer looks for a node, and may need its feed too.
    case searched(NodeID)
  }

  /// How many names a peer is told for the price of one bulletin.
  private static let namesPerToken = 32

  private let limits: GenesisLimits
  private let liveness: Liveness
  /// How long the announcement of a routine heartbeat may wait.
  private let batchMilliseconds: TimeSpan
  private(set) var board: BulletinBoard
  private(set) var parked = ParkedBulletins()
  /// By connection, for the peers that have announced the feature.
  private(set) var links: [ConnectionID: Link] = [:]
  /// For each bulletin that is requested or being verified, the connections of the other peers that hold it.
  private(set) var holders: [Bulletin.Name: [ConnectionID]] = [:]
  /// The nodes whose profiles the owner has asked for, and until when.
  private var searches: [NodeID: Timestamp] = [:]
  private var unfetchedGoodbye: Bulletin.Name?
  private var nextAnnouncement: Timestamp?
  private var nextComparison: Timestamp

  init(limits: GenesisLimits, batchMilliseconds: TimeSpan, now: Timestamp) {
    self.limits = limits
    self.batchMilliseconds = batchMilliseconds
    liveness = Liveness(limits: limits)
    board = BulletinBoard(limits: limits)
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
  mutating func note(_ name: Bulletin.Name, heldBy connection: ConnectionID) {
    links[connection]?.unannounced.remove(name)
    guard isMissing(name), let wanted = links[connection]?.wanted.count, wanted < Limits.maximumWanted else { return }
    if holders[name] == nil {
      links[connection]?.wanted.append(name)
    } else {
      addHolder(connection, of: name)
    }
  }

  /// Starts the next request to a peer, and returns its names; none while a request is open or nothing is missing.
  mutating func nextRequest(to connection: ConnectionID, now: Timestamp) -> [Bulletin.Name] {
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
  mutating func endRequest(to connection: ConnectionID, delivered: Set<Bulletin.Name> = []) {
    let requested = links[connection]?.requested ?? []
    links[connection]?.requested = []
    links[connection]?.deadline = nil
    for name in requested where !delivered.contains(name) {
      for holder in holders.removeValue(forKey: name) ?? [] { note(name, heldBy: holder) }
    }
  }

  /// Schedules the announcement of a new bulletin to the peers that are not known to hold it.
  private mutating func announce(_ name: Bulletin.Name, except holders: [ConnectionID], by latest: Timestamp) {
    for connection in links.keys where !holders.contains(connection) { links[connection]?.unannounced.insert(name) }
    nextAnnouncement = min(nextAnnouncement ?? latest, latest)
  }

  private func isMissing(_ name: Bulletin.Name) -> Bool { board[name] == nil && !parked.contains(name) }

  private mutating func addHolder(_ connection: ConnectionID, of name: Bulletin.Name) {
    guard let known = holders[name], known.count < Limits.maximumHolders, !known.contains(connection) else { return }
    holders[name]?.append(connection)
  }

  // MARK: Links

  /// Starts the exchange with a peer that has none yet.
  mutating func start(
    on connection: ConnectionID, asksForHeartbeats: Bool, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    links[connection] = Link(now: now)
    if board.byteCount > 0 { effects.send(.digest(board.digest), to: connection) }
    if asksForHeartbeats { askForHeartbeats(on: connection, into: &effects) }
    for node in soughtProfiles { effects.send(.search(node), to: connection) }
  }

  /// Forgets a connection. What it has not delivered is requested from others at the next timer.
  mutating func disconnected(_ connection: ConnectionID) {
    if links[connection]?.deadline != nil { nextAnnouncement = .zero }
    endRequest(to: connection)
    links[connection] = nil
  }

  mutating func pauseComparisons(on connection: ConnectionID, now: Timestamp) {
    guard let until = links[connection]?.pausedUntil else { return }
    let paused = max(until, now) + Limits.pauseMillisecondsPerUnwanted
    links[connection]?.pausedUntil = min(paused, now + GossipParameters.Comparing.longestPauseMilliseconds)
  }

  /// Does what is due at `now`, and returns the bulletins that have expired.
  mutating func timer(now: Timestamp, into effects: inout [GossipEffect]) -> [Bulletin] {
    guard nextDue <= now else { return [] }
    searches = searches.filter { $0.value > now }
    let connections = links.keys.sorted()
    for connection in connections where links[connection]?.deadline ?? .maximum <= now {
      endRequest(to: connection)
    }
    requestBulletins(now: now, into: &effects)
    if let due = nextAnnouncement, due <= now {
      nextAnnouncement = nil
      for connection in connections {
        let names = links[connection]?.unannounced.filter { board[$0] != nil } ?? []
        links[connection]?.unannounced = []
        announce(names.sorted(), to: connection, into: &effects)
      }
    }
    guard nextComparison <= now else { return [] }
    nextComparison = now + Limits.compareMilliseconds
    let expired = board.removeExpired(now: now)
    for bulletin in expired { effects.append(.dropBulletin(bulletin)) }
    guard board.byteCount > 0 else { return expired }
    for connection in connections { effects.send(.digest(board.digest), to: connection) }
    return expired
  }

  // MARK: Keeping

  /// Adds a bulletin from the store. Returns the one that is obsolete as a result, if any.
  mutating func restore(_ bulletin: Bulletin) -> Bulletin? {
    switch board.admit(bulletin, isExempt: true, now: bulletin.time) {
    case .kept(let displaced): displaced
    case .outdated, .overLimit: board[bulletin.name] == nil ? bulletin : nil
    }
  }

  /// Takes the result of a verification. Returns the bulletin and the connections of the peers that hold it; nil when it
  /// is early or has expired.
  mutating func accept(_ result: Result<Bulletin, BulletinFault>, from connection: ConnectionID, now: Timestamp)
    throws(Misbehaviour) -> (bulletin: Bulletin, holders: [ConnectionID])?
  {
    switch result {
    case .failure(let fault):
      holders[fault.name] = nil
      throw Misbehaviour("an invalid bulletin: \(fault.reason)")
    case .success(let bulletin):
      let others = holders.removeValue(forKey: bulletin.name) ?? []
      guard !isEarly(bulletin, now: now), !board.hasExpired(bulletin, now: now) else { return nil }
      return (bulletin, others + [connection])
    }
  }

  /// Whether a bulletin is from the future, and so could not be replaced until then.
  private func isEarly(_ bulletin: Bulletin, now: Timestamp) -> Bool {
    let lead = bulletin.time - now - limits.skewMilliseconds
    switch bulletin.slot {
    case .profile, .unknown: return lead > 0
    // No comparison brings it again, so one from a clock that is a little ahead must not be lost.
    case .heartbeat: return lead > limits.tickMilliseconds
    case .brokenLease: return false
    }
  }

  /// Offers a bulletin to the board. One that is kept is stored, and announced to all peers but its holders.
  mutating func admit(
    _ bulletin: Bulletin, isExempt: Bool, holders: [ConnectionID], now: Timestamp, into effects: inout [GossipEffect]
  ) -> BulletinBoard.Admission {
    let admission = board.admit(bulletin, isExempt: isExempt, now: now)
    guard case .kept(let displaced) = admission else { return admission }
    if bulletin.slot == .profile { searches[bulletin.subject] = nil }
    if let displaced { effects.append(.dropBulletin(displaced)) }
    effects.append(.keepBulletin(bulletin))
    let delay = isRoutine(bulletin, after: displaced) ? batchMilliseconds : Limits.announceMilliseconds
    announce(bulletin.name, except: holders, by: now + delay)
    return admission
  }

  /// Whether a heartbeat only confirms that its author is still there. Those are announced in batches.
  private func isRoutine(_ bulletin: Bulletin, after displaced: Bulletin?) -> Bool {
    guard bulletin.slot == .heartbeat, let displaced, !bulletin.isGoodbye, !displaced.isGoodbye else { return false }
    let gap = bulletin.time - displaced.time
    return (liveness.intervalMilliseconds / 2...liveness.silenceMilliseconds).contains(gap)
  }

  mutating func removeAll(about node: NodeID) -> [Bulletin] { board.removeAll(about: node) }

  /// Sets a bulletin aside until an entry of its subject arrives.
  mutating func park(_ bulletin: Bulletin) { parked.park(bulletin) }

  mutating func unpark(about node: NodeID) -> [Bulletin] { parked.take(about: node) }

  mutating func awaitFetch(ofGoodbye name: Bulletin.Name) { unfetchedGoodbye = name }

  var isSayingGoodbye: Bool { unfetchedGoodbye != nil && !links.isEmpty }

  // MARK: Profiles

  /// Ascending.
  var soughtProfiles: [NodeID] { searches.keys.sorted() }

  func isSought(_ bulletin: Bulletin) -> Bool { bulletin.slot == .profile && searches[bulletin.subject] != nil }

  mutating func seekProfile(of node: NodeID, now: Timestamp, into effects: inout [GossipEffect]) {
    guard searches[node] == nil, searches.count < Limits.maximumSearches else { return }
    searches[node] = now + Limits.searchMilliseconds
    for connection in links.keys.sorted() { effects.send(.search(node), to: connection) }
  }

  // MARK: Messages

  /// Takes a peer's message. Unless it is ignored, the caller continues with ``requestBulletins(now:into:)``.
  mutating func receive(
    _ message: BulletinMessage, on connection: ConnectionID, feeds: Feeds, newKeys: NewKeyPool, now: Timestamp,
    into effects: inout [GossipEffect]
  ) -> Outcome {
    guard links[connection] != nil else { return .ignored }
    switch message {
    case .announcement(let names):
      for name in names { note(name, heldBy: connection) }
    case .request(let names):
      let allowed = links[connection]?.serving.take(names.count, now: now) ?? 0
      let held = names.prefix(allowed).compactMap { board[$0]?.bytes }
      effects.send(.answer(held), to: connection)
      if let goodbye = unfetchedGoodbye, names.contains(goodbye) { unfetchedGoodbye = nil }
    case .answer(let answer): receivedAnswer(answer, on: connection, into: &effects)
    case .digest(let digest):
      let isPaused = links[connection]?.pausedUntil ?? .zero > now
      guard digest != board.digest, !isPaused, mayServe(connection, tokens: 2, now: now) else { return .ignored }
      effects.send(.sums(board.sums), to: connection)
    case .sums(let sums): receivedSums(sums, on: connection, now: now, into: &effects)
    case .search(let node):
      guard mayServe(connection, tokens: 2, now: now) else { return .ignored }
      announce(board.names(about: node), to: connection, into: &effects)
      return .searched(node)
    case .heartbeatRequest: listHeartbeats(to: connection, feeds: feeds, newKeys: newKeys, now: now, into: &effects)
    case .heartbeats(let names): receivedHeartbeatNames(names, on: connection)
    }
    return .handled
  }

  /// Has the requested bulletins verified. Others are ignored, so a peer cannot push work onto this node.
  private mutating func receivedAnswer(
    _ answer: [[UInt8]], on connection: ConnectionID, into effects: inout [GossipEffect]
  ) {
    let requested = links[connection]?.requested ?? []
    var delivered: Set<Bulletin.Name> = []
    for bytes in answer {
      let name = Bulletin.name(of: bytes)
      guard requested.contains(name), delivered.insert(name).inserted else { continue }
      effects.append(.verifyBulletin(bytes, connection: connection))
    }
    endRequest(to: connection, delivered: delivered)
  }

  private mutating func receivedSums(
    _ sums: [UInt64], on connection: ConnectionID, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    var names: [Bulletin.Name] = []
    for bucket in sums.indices where sums[bucket] != board.sums[bucket] {
      let tokens = 1 + board.count(inBucket: bucket) / Self.namesPerToken
      guard mayServe(connection, tokens: tokens, now: now) else { break }
      names += board.names(inBucket: bucket)
    }
    announce(names, to: connection, into: &effects)
  }

  private mutating func mayServe(_ connection: ConnectionID, tokens: Int, now: Timestamp) -> Bool {
    links[connection]?.serving.spend(tokens, now: now) ?? false
  }

  /// Sends a request to each peer that holds missing bulletins and has no request open.
  mutating func requestBulletins(now: Timestamp, into effects: inout [GossipEffect]) {
    for connection in links.compactMap({ $1.wanted.isEmpty ? nil : $0 }).sorted() {
      let names = nextRequest(to: connection, now: now)
      if !names.isEmpty { effects.send(.request(names), to: connection) }
    }
  }

  private func announce(_ names: [Bulletin.Name], to connection: ConnectionID, into effects: inout [GossipEffect]) {
    let limit = Limits.namesPerMessage
    for start in stride(from: 0, to: names.count, by: limit) {
      effects.send(.announcement(Array(names[start...].prefix(limit))), to: connection)
    }
  }

  // MARK: Heartbeats

  mutating func askForHeartbeats(on connection: ConnectionID, into effects: inout [GossipEffect]) {
    guard links[connection]?.heartbeats.stage == .unasked else { return }
    links[connection]?.heartbeats.stage = .asked
    effects.send(.heartbeatRequest, to: connection)
  }

  /// Lets a peer be asked for its heartbeats again.
  mutating func forgetHeartbeats(from connection: ConnectionID) { links[connection]?.heartbeats = HeartbeatFetch() }

  private mutating func receivedHeartbeatNames(_ names: [Bulletin.Name], on connection: ConnectionID) {
    guard let fetch = links[connection]?.heartbeats, fetch.stage == .asked else { return }
    for name in names { note(name, heldBy: connection) }
    let isLast = names.count < Limits.namesPerMessage || fetch.awaited.count + names.count >= Limits.maximumWanted
    links[connection]?.heartbeats = HeartbeatFetch(
      stage: isLast ? .listed : .asked, awaited: fetch.awaited + names)
  }

  /// Whether all heartbeats that a peer has listed are here, or cannot be had. Amortised O(1).
  mutating func hasHeartbeats(from connection: ConnectionID) -> Bool {
    guard let stage = links[connection]?.heartbeats.stage else { return true }
    guard stage == .listed, links[connection]?.wanted.isEmpty == true else { return false }
    while let name = links[connection]?.heartbeats.awaited.last {
      guard holders[name] == nil else { return false }
      links[connection]?.heartbeats.awaited.removeLast()
    }
    return true
  }

  /// Lists the heartbeats in the order of a comparison, so that a flood of new keys comes last.
  private mutating func listHeartbeats(
    to connection: ConnectionID, feeds: Feeds, newKeys: NewKeyPool, now: Timestamp, into effects: inout [GossipEffect]
  ) {
    guard mayServe(connection, tokens: 1 + feeds.count / Self.namesPerToken, now: now) else { return }
    let ranked = board.heartbeats.map {
      (urgency: Urgency(of: $0.subject, feeds: feeds, newKeys: newKeys, liveness: liveness), name: $0.name)
    }
    let names = ranked.sorted { ($0.urgency, $0.name) < ($1.urgency, $1.name) }.map(\.name)
      .prefix(Limits.maximumWanted)
    let limit = Limits.namesPerMessage
    for start in stride(from: 0, through: names.count, by: limit) {
      effects.send(.heartbeats(Array(names[start...].prefix(limit))), to: connection)
    }
  }
}
