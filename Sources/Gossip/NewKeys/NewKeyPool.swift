import Market
import NodeCrypto

/// How much of the allowance for new keys is in use.
public struct NewKeyUsage: Equatable, Sendable {
  /// The keys that are not established yet.
  public var keyCount: Int
  /// What they count for.
  public var usedBytes: Int
  public var allowanceBytes: Int
  /// Whether keys were turned away or dropped within the last hour.
  public var isFull: Bool
}

/// The allowance that all keys share until they are established. Keys are free, so no limit for one key bounds them.
///
/// What is pruned or archived keeps counting until the hour ends. That bounds the traffic as well as what is held. When
/// the allowance is spent, a key gets room only by displacing keys of a lower ``Rank``, or later ones of its own.
struct NewKeyPool: Sendable {
  typealias Limits = GossipParameters.NewKeys

  /// Why one new key is preferred to another, the weakest reason first.
  enum Rank: Int, CaseIterable, Comparable, Sendable {
    case plain
    /// Its node was connected to this one when its feed arrived.
    case peer
    /// It carries a proof of work.
    case worked
    /// This node trades with it.
    case counterparty

    static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
  }

  struct Member: Sendable {
    /// When its first entry arrived, by this node's clock.
    let since: Timestamp
    var rank: Rank
    /// Grows with each key that joins a rank.
    var serial: Int
    var heldBytes = Limits.bytesPerKey
    /// What it has given up in this hour.
    var releasedBytes = 0
  }

  /// The answer to a request for room.
  struct Verdict {
    var isAdmitted: Bool
    /// The keys that are no longer members.
    var evicted: [NodeID] = []
  }

  let allowanceBytes: Int
  private var members: [NodeID: Member] = [:]
  /// For each rank, its members in the order of their arrival. Those that have left stay until they are the last.
  private var queues = [[(author: NodeID, serial: Int)]](repeating: [], count: Rank.allCases.count)
  private var nextSerial = 0
  private var heldBytes = 0
  private var releasedBytes = 0
  private var evictedBytes = 0
  private var periodEnd = Timestamp.zero
  /// Until when the pool is reported as full.
  private var fullUntil: Timestamp?

  init(allowanceBytes: Int) { self.allowanceBytes = allowanceBytes }

  /// What an entry counts for: its row on disk, and the memory that its operations can take.
  static func cost(of entry: SignedEntry) -> Int {
    Limits.bytesPerEntry + entry.bytes.count + Limits.bytesPerContentByte * entry.payload.count
  }

  subscript(author: NodeID) -> Member? { members[author] }

  var usage: NewKeyUsage {
    NewKeyUsage(
      keyCount: members.count, usedBytes: heldBytes + releasedBytes, allowanceBytes: allowanceBytes,
      isFull: fullUntil != nil)
  }

  /// Whether a key of any rank would find room for its first entry.
  var hasRoomForKey: Bool { heldBytes + releasedBytes + 2 * Limits.bytesPerKey <= allowanceBytes }

  /// Whether a further key of this rank could displace another.
  mutating func canDisplace(with rank: Rank) -> Bool {
    evictedBytes <= allowanceBytes && weakest().map { $0.member.rank < rank } == true
  }

  /// Starts the next hour when it is time. O(members) then.
  mutating func advance(to now: Timestamp) {
    if let until = fullUntil, until <= now { fullUntil = nil }
    guard periodEnd <= now else { return }
    periodEnd = now + Limits.periodMilliseconds
    releasedBytes = 0
    evictedBytes = 0
    for index in members.values.indices { members.values[index].releasedBytes = 0 }
  }

  mutating func noteShortage(now: Timestamp) { fullUntil = now + Limits.periodMilliseconds }

  mutating func add(_ author: NodeID, rank: Rank, since: Timestamp) {
    guard members[author] == nil else { return }
    members[author] = Member(since: since, rank: rank, serial: enqueue(author, rank: rank))
    heldBytes += Limits.bytesPerKey
  }

  mutating func promote(_ author: NodeID, to rank: Rank) {
    guard let member = members[author], member.rank < rank else { return }
    let serial = enqueue(author, rank: rank)
    members[author]?.rank = rank
    members[author]?.serial = serial
  }

  /// Counts bytes for a member, whether there is room or not.
  mutating func charge(_ author: NodeID, bytes: Int) {
    // This runs for every entry, and changing the member in place would allocate.
    guard var member = members[author] else { return }
    member.heldBytes += bytes
    members.updateValue(member, forKey: author)
    heldBytes += bytes
  }

  /// Notes that bytes of a member are no longer held.
  mutating func release(_ author: NodeID, bytes: Int) {
    guard members[author] != nil else { return }
    charge(author, bytes: -bytes)
    members[author]?.releasedBytes += bytes
    releasedBytes += bytes
  }

  /// Removes a member that is established now, or whose feed has left the memory.
  mutating func remove(_ author: NodeID) {
    guard let member = members.removeValue(forKey: author) else { return }
    heldBytes -= member.heldBytes
    releasedBytes += max(0, member.heldBytes - Limits.bytesPerKey)
  }

  /// Removes a member whose feed is dropped. Its room is free at once, but only for keys that may displace others.
  mutating func evict(_ author: NodeID) {
    guard let member = members.removeValue(forKey: author) else { return }
    heldBytes -= member.heldBytes
    releasedBytes -= member.releasedBytes
    evictedBytes += member.heldBytes + member.releasedBytes
  }

  /// Makes room for more bytes of a member, or of a key that would join with `rank`.
  mutating func makeRoom(for author: NodeID, rank: Rank, bytes: Int, now: Timestamp) -> Verdict {
    let member = members[author]
    let needed = member == nil ? bytes + Limits.bytesPerKey : bytes
    if heldBytes + releasedBytes + evictedBytes + needed <= allowanceBytes { return Verdict(isAdmitted: true) }

    noteShortage(now: now)
    let used = member.map { $0.heldBytes + $0.releasedBytes } ?? 0
    var verdict = Verdict(isAdmitted: used + needed <= allowanceBytes / Limits.shares)
    while verdict.isAdmitted, heldBytes + releasedBytes + needed > allowanceBytes {
      guard evictedBytes <= allowanceBytes, let weakest = weakest(),
        weakest.member.rank < rank || (weakest.member.rank == rank && weakest.member.serial > member?.serial ?? .max)
      else {
        verdict.isAdmitted = false
        break
      }
      evict(weakest.author)
      verdict.evicted.append(weakest.author)
    }
    return verdict
  }

  /// The latest member of the lowest rank. Amortised O(1).
  private mutating func weakest() -> (author: NodeID, member: Member)? {
    for rank in queues.indices {
      while let last = queues[rank].last {
        if let member = members[last.author], member.serial == last.serial { return (last.author, member) }
        queues[rank].removeLast()
      }
    }
    return nil
  }

  private mutating func enqueue(_ author: NodeID, rank: Rank) -> Int {
    if queues[rank.rawValue].count > 2 * members.count + 64 {
      queues[rank.rawValue].removeAll { [members] in members[$0.author]?.serial != $0.serial }
    }
    nextSerial += 1
    queues[rank.rawValue].append((author, nextSerial))
    return nextSerial
  }
}

extension GossipParameters {
  /// The limits on keys that are not established.
  public enum NewKeys {
    /// The allowance, unless the owner sets another. It holds 2,000 providers and their renters about twice.
    public static let defaultAllowanceBytes = 256 << 20
    /// How long a key has to stay in the live market to be established.
    public static let probationMilliseconds: TimeSpan = 7 * 86_400_000
    /// How long what has been given up keeps counting, at most.
    static let periodMilliseconds: TimeSpan = 3_600_000
    /// What a key counts for by itself: its state, its place in comparisons, and the peers' claims to it.
    static let bytesPerKey = 8 << 10
    /// What an entry takes on disk besides its bytes.
    static let bytesPerEntry = 128
    /// The memory that a byte of operations or of a bulletin can take.
    static let bytesPerContentByte = 7
    /// A key that uses more than one in so many bytes of the allowance displaces nobody.
    static let shares = 16
  }
}
