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
    /// Its author changes its profile too often, or the board is full.
    case overLimit
  }

  /// The number of groups into which names fall by their first bits. Two nodes compare a sum for each group.
  static let bucketCount = 64

  /// The bytes of all bulletins.
  public private(set) var byteCount = 0
  /// The wrapping sum of the names in each bucket.
  private(set) var sums = [UInt64](repeating: 0, count: bucketCount)
  private var buckets = [[Bulletin.Name: Bulletin]](repeating: [:], count: bucketCount)
  private var subjects: [NodeID: [Bulletin.Slot: Bulletin.Name]] = [:]
  private var profileRates: [NodeID: TokenBucket] = [:]
  private let maximumBytes: Int

  init(maximumBytes: Int = GossipParameters.Bulletins.maximumBoardBytes) { self.maximumBytes = maximumBytes }

  /// The wrapping sum of all names. Nodes with the same bulletins have the same digest.
  public var digest: UInt64 { sums.reduce(0, &+) }

  /// The nodes about which there are bulletins, ascending.
  public var sortedSubjects: [NodeID] { subjects.keys.sorted() }

  subscript(name: Bulletin.Name) -> Bulletin? { buckets[Self.bucket(of: name)][name] }

  /// The latest profile of a node.
  public func profile(of node: NodeID) -> Bulletin? { subjects[node]?[.profile].flatMap { self[$0] } }

  /// The proofs that a node broke leases, the latest first.
  public func brokenLeases(of node: NodeID) -> [Bulletin] {
    bulletins(about: node).filter { $0.slot != .profile }.sorted { $0.supersedes($1) }
  }

  /// The bulletins about a node, ascending by name.
  func bulletins(about node: NodeID) -> [Bulletin] { names(about: node).compactMap { self[$0] } }

  /// Removes the bulletins about a node, and returns them.
  mutating func removeAll(about node: NodeID) -> [Bulletin] {
    let removed = bulletins(about: node)
    for bulletin in removed { remove(bulletin) }
    profileRates[node] = nil
    return removed
  }

  /// The names of the bulletins about a node, ascending.
  func names(about node: NodeID) -> [Bulletin.Name] { subjects[node]?.values.sorted() ?? [] }

  func count(inBucket bucket: Int) -> Int { buckets[bucket].count }

  /// The names in a bucket, ascending.
  func names(inBucket bucket: Int) -> [Bulletin.Name] { buckets[bucket].keys.sorted() }

  /// Keeps a bulletin unless the board has a better one or a limit forbids it.
  ///
  /// - Parameter isExempt: whether the rate and the board's size do not apply, as for this node's own bulletins.
  mutating func admit(_ bulletin: Bulletin, isExempt: Bool, now: Timestamp) -> Admission {
    let rival = rival(of: bulletin)
    if self[bulletin.name] != nil { return .outdated }
    if let rival, !bulletin.supersedes(rival) { return .outdated }
    if !isExempt {
      // Replacements are taken even when the board is full, or a full board would freeze every profile.
      guard rival != nil || byteCount + bulletin.bytes.count <= maximumBytes else { return .overLimit }
      guard bulletin.slot != .profile || spendUpdate(of: bulletin.subject, now: now) else { return .overLimit }
    }
    if let rival { remove(rival) }
    insert(bulletin)
    return .kept(displacing: rival)
  }

  /// Removes the profiles that have not been renewed in time, and returns them. O(subjects).
  mutating func removeExpired(now: Timestamp) -> [Bulletin] {
    let expired = subjects.keys.compactMap(profile(of:)).filter { $0.hasExpired(now: now) }
    for profile in expired {
      remove(profile)
      profileRates[profile.subject] = nil
    }
    return expired.sorted { $0.name < $1.name }
  }

  /// The bulletin that has to go if this one is kept.
  private func rival(of bulletin: Bulletin) -> Bulletin? {
    if let name = subjects[bulletin.subject]?[bulletin.slot] { return self[name] }
    guard bulletin.slot != .profile else { return nil }
    let held = brokenLeases(of: bulletin.subject)
    return held.count >= GossipParameters.Bulletins.maximumBrokenLeases ? held.last : nil
  }

  private mutating func spendUpdate(of author: NodeID, now: Timestamp) -> Bool {
    profileRates[author, default: TokenBucket(GossipParameters.Bulletins.profileRate, now: now)].spend(1, now: now)
  }

  private mutating func insert(_ bulletin: Bulletin) {
    let bucket = Self.bucket(of: bulletin.name)
    buckets[bucket][bulletin.name] = bulletin
    sums[bucket] &+= bulletin.name
    subjects[bulletin.subject, default: [:]][bulletin.slot] = bulletin.name
    byteCount += bulletin.bytes.count
  }

  private mutating func remove(_ bulletin: Bulletin) {
    let bucket = Self.bucket(of: bulletin.name)
    buckets[bucket][bulletin.name] = nil
    sums[bucket] &-= bulletin.name
    subjects[bulletin.subject]?[bulletin.slot] = nil
    if subjects[bulletin.subject]?.isEmpty == true { subjects[bulletin.subject] = nil }
    byteCount -= bulletin.bytes.count
  }

  private static func bucket(of name: Bulletin.Name) -> Int { Int(name >> 58) }
}

extension Bulletin {
  func hasExpired(now: Timestamp) -> Bool {
    slot == .profile && now - time > GossipParameters.Bulletins.profileLifetimeMilliseconds
  }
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
