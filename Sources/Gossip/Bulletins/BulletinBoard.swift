import DequeModule
import Market
import NodeCrypto

/// The bulletins that a node keeps, within the limits of ``GossipParameters/Bulletins``.
public struct BulletinBoard: Sendable {
  /// What became of a bulletin that was offered to the board.
  enum Admission: Equatable {
    /// It is kept, in place of another one if that is given.
    case kept(displacing: Bulletin?)
    /// The board has the same one or better ones.
    case outdated
    /// Its author publishes too often, or the board is full.
    case overLimit
  }

  /// The number of groups into which names fall by their first bits. Two nodes compare a sum for each group.
  static let bucketCount = 64

  /// The bytes of all bulletins but the heartbeats, of which each feed has at most one.
  public private(set) var byteCount = 0
  /// The wrapping sum of the names in each bucket.
  private(set) var sums = [UInt64](repeating: 0, count: bucketCount)
  private var buckets = [[Bulletin.Name: Bulletin]](repeating: [:], count: bucketCount)
  private var subjects: [NodeID: [Bulletin.Slot: Bulletin.Name]] = [:]
  private var profileRates: [NodeID: TokenBucket] = [:]
  private var heartbeatRates: [NodeID: TokenBucket] = [:]
  private let heartbeatRate: TokenRate
  private let heartbeatLifetimeMilliseconds: TimeSpan
  private let maximumBytes: Int

  init(limits: GenesisLimits, maximumBytes: Int = GossipParameters.Bulletins.maximumBoardBytes) {
    self.maximumBytes = maximumBytes
    heartbeatRate = TokenRate(
      perThousandSeconds: max(1, 1_000_000 / limits.tickMilliseconds), burst: GossipParameters.Bulletins.heartbeatBurst)
    heartbeatLifetimeMilliseconds = Liveness(limits: limits).silenceMilliseconds
  }

  /// The wrapping sum of all names. Nodes with the same bulletins have the same digest.
  public var digest: UInt64 { sums.reduce(0, &+) }

  /// The nodes about which there are bulletins, ascending.
  public var sortedSubjects: [NodeID] { subjects.keys.sorted() }

  subscript(name: Bulletin.Name) -> Bulletin? { buckets[Self.bucket(of: name)][name] }

  /// The latest profile of a node.
  public func profile(of node: NodeID) -> Bulletin? { subjects[node]?[.profile].flatMap { self[$0] } }

  /// The heartbeats, in no order.
  var heartbeats: [Bulletin] { subjects.values.compactMap { $0[.heartbeat].flatMap { self[$0] } } }

  /// The proofs that a node broke leases, the latest first.
  public func brokenLeases(of node: NodeID) -> [Bulletin] {
    bulletins(about: node).filter(\.slot.isBrokenLease).sorted { $0.supersedes($1) }
  }

  /// The bulletins about a node, ascending by name.
  func bulletins(about node: NodeID) -> [Bulletin] { names(about: node).compactMap { self[$0] } }

  /// Removes the bulletins about a node, and returns them.
  mutating func removeAll(about node: NodeID) -> [Bulletin] {
    let removed = bulletins(about: node)
    for bulletin in removed { remove(bulletin) }
    profileRates[node] = nil
    heartbeatRates[node] = nil
    return removed
  }

  /// The names of the bulletins about a node, ascending.
  func names(about node: NodeID) -> [Bulletin.Name] { subjects[node]?.values.sorted() ?? [] }

  func count(inBucket bucket: Int) -> Int { buckets[bucket].count }

  /// The names that make up a bucket's sum, ascending.
  func names(inBucket bucket: Int) -> [Bulletin.Name] {
    buckets[bucket].compactMap { $1.slot == .heartbeat ? nil : $0 }.sorted()
  }

  /// Keeps a bulletin unless the board has a better one or a limit forbids it.
  ///
  /// - Parameter isExempt: whether the rate and the board's size do not apply, as for this node's own bulletins.
  mutating func admit(_ bulletin: Bulletin, isExempt: Bool, now: Timestamp) -> Admission {
    let rival = rival(of: bulletin)
    if self[bulletin.name] != nil { return .outdated }
    if let rival, !bulletin.supersedes(rival) { return .outdated }
    if !isExempt {
      // Replacements are taken even when the board is full, or a full board would freeze every profile.
      let fits = bulletin.slot == .heartbeat || byteCount + bulletin.bytes.count <= maximumBytes
      guard rival != nil || fits, spendUpdate(for: bulletin, now: now) else { return .overLimit }
    }
    if let rival { remove(rival) }
    insert(bulletin)
    return .kept(displacing: rival)
  }

  /// Whether a bulletin's author should have renewed it by now.
  func hasExpired(_ bulletin: Bulletin, now: Timestamp) -> Bool {
    switch bulletin.slot {
    case .profile, .unknown: now - bulletin.time > GossipParameters.Bulletins.profileLifetimeMilliseconds
    case .heartbeat: now - bulletin.time > heartbeatLifetimeMilliseconds
    case .brokenLease: false
    }
  }

  /// Removes the bulletins that have not been renewed in time, and returns them. O(bulletins).
  mutating func removeExpired(now: Timestamp) -> [Bulletin] {
    let expired = buckets.flatMap { bucket in bucket.values.filter { hasExpired($0, now: now) } }
    for bulletin in expired {
      remove(bulletin)
      if bulletin.slot == .profile { profileRates[bulletin.subject] = nil }
    }
    return expired.sorted { $0.name < $1.name }
  }

  /// The bulletin that has to go if this one is kept.
  private func rival(of bulletin: Bulletin) -> Bulletin? {
    if let name = subjects[bulletin.subject]?[bulletin.slot] { return self[name] }
    switch bulletin.slot {
    case .profile, .heartbeat: return nil
    case .brokenLease:
      let held = brokenLeases(of: bulletin.subject)
      return held.count >= GossipParameters.Bulletins.maximumBrokenLeases ? held.last : nil
    case .unknown:
      let held = bulletins(about: bulletin.subject).filter(\.slot.isUnknown)
      return held.count >= GossipParameters.Bulletins.maximumUnknownKinds ? held.min { $1.supersedes($0) } : nil
    }
  }

  private mutating func spendUpdate(for bulletin: Bulletin, now: Timestamp) -> Bool {
    let author = bulletin.subject
    switch bulletin.slot {
    case .profile, .unknown:
      let rate = GossipParameters.Bulletins.profileRate
      return profileRates[author, default: TokenBucket(rate, now: now)].spend(1, now: now)
    case .heartbeat: return heartbeatRates[author, default: TokenBucket(heartbeatRate, now: now)].spend(1, now: now)
    case .brokenLease: return true
    }
  }

  private mutating func insert(_ bulletin: Bulletin) {
    let bucket = Self.bucket(of: bulletin.name)
    buckets[bucket][bulletin.name] = bulletin
    subjects[bulletin.subject, default: [:]][bulletin.slot] = bulletin.name
    // Some heartbeats are always on their way, so sums with them would never agree.
    guard bulletin.slot != .heartbeat else { return }
    sums[bucket] &+= bulletin.name
    byteCount += bulletin.bytes.count
  }

  private mutating func remove(_ bulletin: Bulletin) {
    let bucket = Self.bucket(of: bulletin.name)
    buckets[bucket][bulletin.name] = nil
    subjects[bulletin.subject]?[bulletin.slot] = nil
    if subjects[bulletin.subject]?.isEmpty == true { subjects[bulletin.subject] = nil }
    guard bulletin.slot != .heartbeat else { return }
    sums[bucket] &-= bulletin.name
    byteCount -= bulletin.bytes.count
  }

  private static func bucket(of name: Bulletin.Name) -> Int { Int(name >> 58) }
}

/// Verified bulletins whose subjects have no feed here yet. A node that has just joined gets many of them before the feeds.
struct ParkedBulletins: Sendable {
  private var bySubject: [NodeID: [Bulletin]] = [:]
  private var names: Set<Bulletin.Name> = []
  /// The oldest first. A subject that was taken out stays listed until its turn.
  private var arrivals: Deque<NodeID> = []

  var count: Int { names.count }

  func contains(_ name: Bulletin.Name) -> Bool { names.contains(name) }

  /// Adds a bulletin, and drops the oldest subjects' bulletins when there are too many.
  mutating func park(_ bulletin: Bulletin) {
    guard names.insert(bulletin.name).inserted else { return }
    bySubject[bulletin.subject, default: []].append(bulletin)
    arrivals.append(bulletin.subject)
    if arrivals.count > GossipParameters.Bulletins.maximumParked, let oldest = arrivals.popFirst() {
      _ = take(about: oldest)
    }
  }

  /// Removes the bulletins about a node, and returns them.
  mutating func take(about subject: NodeID) -> [Bulletin] {
    guard !bySubject.isEmpty, let taken = bySubject.removeValue(forKey: subject) else { return [] }
    names.subtract(taken.map(\.name))
    return taken
  }
}
