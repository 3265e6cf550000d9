import Market
import NodeCrypto
import Wire

/// What the archive on disk has of an author.
public enum ArchiveLocation: Hashable, Sendable {
  /// Nothing.
  case absent
  /// Its feed, which ends at `head`.
  case archived(head: UInt64, isEstablished: Bool)
}

/// The questions to the archive that are under way, the latest answers, and what waits for them.
///
/// The archive grows with the market's history, so nothing in memory lists it. A node asks the disk about each author
/// that it does not hold, and loads a feed only when something new and signed has to be added to it.
struct ArchiveIndex: Sendable {
  /// Work that continues when the archive has answered.
  enum Deferred: Sendable {
    /// Admit a verified entry.
    case entry(SignedEntry, EntryRole)
    /// Apply a verified proof.
    case proof(FraudProof, source: NodeID?)
    /// Tell a peer where the feed ends.
    case offer(connection: ConnectionID)

    fileprivate var byteCount: Int {
      switch self {
      case .entry(let entry, _): entry.bytes.count + NewKeyPool.Limits.bytesPerEntry
      case .proof(let proof, _): proof.cost
      case .offer: NewKeyPool.Limits.bytesPerEntry
      }
    }
  }

  static let maximumLookups = 32_768
  static let maximumLocations = 32_768
  static let maximumDeferredBytes = 16 << 20
  /// How many feeds are loaded because others ask for them, which takes no signature.
  private static let courtesyRate = TokenRate(perThousandSeconds: 2000, burst: 64)

  /// How many neighbours are asked for a feed, and for how many feeds one is asked at once.
  static let searchWidth: Int = 32
  /// A small part of what the neighbours load, which leaves the rest to members that are being restored.
  private static let searchRate: TokenRate = TokenRate(perThousandSeconds: 250, burst: 8)

  /// Whether no feed has ever left the memory, so that the disk need not be asked.
  var isEmpty = true
  var courtesyLoads: TokenBucket
  private var locations: [NodeID: ArchiveLocation] = [:]
  private(set) var lookups: Set<NodeID> = []
  private var unsentLookups: [NodeID] = []
  private var loads: Set<NodeID> = []
  private var deferred: [NodeID: [Deferred]] = [:]
  private(set) var deferredBytes = 0

  /// The authors whose last entries this node may have missed.
  private var doubtedEnds: [NodeID] = []
  private var searches: TokenBucket

  init(now: Timestamp) {
    courtesyLoads = TokenBucket(Self.courtesyRate, now: now)
    searches = TokenBucket(Self.searchRate, now: now)
  }

  mutating func doubtEnd(of author: NodeID) {
    if doubtedEnds.count < Self.maximumLookups { doubtedEnds.append(author) }
  }

  /// As many of them as the neighbours may be asked for now.
  mutating func takeDoubtedEnds(now: Timestamp) -> [NodeID] {
    let count = searches.take(doubtedEnds.count, now: now)
    defer { doubtedEnds.removeLast(count) }
    return doubtedEnds.suffix(count)
  }

  /// What the archive has of an author whose feed is not in memory; nil until it has been asked.
  func location(of author: NodeID) -> ArchiveLocation? { isEmpty ? .absent : locations[author] }

  /// The last archived sequence of a feed, as far as that is known.
  func head(of author: NodeID) -> UInt64 {
    guard case .archived(let head, _)? = location(of: author) else { return 0 }
    return head
  }

  func isLoading(_ author: NodeID) -> Bool { loads.contains(author) }

  /// Queues a question about an author; false if too many are under way.
  mutating func lookUp(_ author: NodeID) -> Bool {
    guard lookups.count < Self.maximumLookups else { return lookups.contains(author) }
    if lookups.insert(author).inserted { unsentLookups.append(author) }
    return true
  }

  mutating func takeLookups() -> [NodeID] { exchange(&unsentLookups, with: []) }

  mutating func found(_ author: NodeID, at location: ArchiveLocation) {
    lookups.remove(author)
    locations[author] = location
  }

  /// Forgets the answers when there are too many. They are asked for again when they are needed.
  mutating func trim() {
    if locations.count > Self.maximumLocations { locations = [:] }
  }

  /// Has a feed read from the disk, unless it is being read already.
  mutating func load(_ author: NodeID, into effects: inout [GossipEffect]) {
    if loads.insert(author).inserted { effects.append(.load(author)) }
  }

  /// Notes that a feed has been read; false if it is no longer wanted.
  mutating func endLoad(_ author: NodeID) -> Bool {
    guard loads.remove(author) != nil else { return false }
    // If the archive has lost the feed meanwhile, the author starts like any other.
    locations[author] = .absent
    return true
  }

  /// Notes that a feed has left the memory. The next question about it is answered after the disk has been changed.
  mutating func noteRemoved(_ author: NodeID) {
    isEmpty = false
    locations[author] = nil
    loads.remove(author)
  }

  /// Keeps work until the archive has been asked about its author, or has returned the feed.
  ///
  /// - Returns: false if too much is waiting already.
  mutating func postpone(_ work: Deferred, for author: NodeID, into effects: inout [GossipEffect]) -> Bool {
    guard location(of: author) != nil else {
      return lookUp(author) && keep(work, for: author)
    }
    load(author, into: &effects)
    return keep(work, for: author)
  }

  private mutating func keep(_ work: Deferred, for author: NodeID) -> Bool {
    guard deferredBytes + work.byteCount <= Self.maximumDeferredBytes else { return false }
    deferred[author, default: []].append(work)
    deferredBytes += work.byteCount
    return true
  }

  mutating func takeDeferred(for author: NodeID) -> [Deferred] {
    let taken = deferred.removeValue(forKey: author) ?? []
    deferredBytes -= taken.reduce(0) { $0 + $1.byteCount }
    return taken
  }
}
