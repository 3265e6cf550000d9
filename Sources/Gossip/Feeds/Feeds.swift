import Market
import NodeCrypto

/// How a verified entry fits the feeds held here.
public enum Admission: Equatable, Sendable {
  /// The next entry of its feed: append it.
  case next
  /// Already held.
  case known
  /// Entries are missing before it; `from` is the first of them.
  case gap(from: UInt64)
  /// Valid, but too far ahead of the clock: try again at that moment.
  case early(until: Timestamp)
  /// Another entry is held at its sequence: the author equivocated.
  case fork
  /// It follows an entry other than the one held here: the author equivocated further back.
  case divergent
  /// The author's feed is frozen from a sequence at or before this one.
  case frozen
  /// It breaks a rule that depends on the feed and the genesis alone; no node ever takes it.
  case invalid(EntryRefusal)
}

/// A rule that an entry breaks.
public enum EntryRefusal: Error, Equatable, Sendable, CustomStringConvertible {
  /// The first entry of a feed does not follow the network's id.
  case origin(EntryID, expected: EntryID)
  /// Its time is before the previous entry's.
  case timeGoesBack(time: Timestamp, previous: Timestamp)
  /// The author publishes faster than the genesis allows.
  case rate(perSecond: Int64, burst: Int64)
  /// Its feed was closed by the entry before it.
  case closed(at: UInt64)
  /// It interrupts an unfinished checkpoint, or is a later part of one that the feed is not in.
  case outsideCheckpoint(first: UInt64?)

  public var description: String {
    switch self {
    case .origin(let previous, let expected): "a first entry's previous is \(previous); allowed: \(expected)"
    case .timeGoesBack(let time, let previous):
      "entry time \(time) is before the previous entry's; allowed: \(previous) or later"
    case .rate(let perSecond, let burst):
      "more entries than the network allows an author: \(perSecond) a second, \(burst) at once"
    case .closed(let sequence):
      "an entry of a feed that ends at \(sequence), where its author handed over to another key; allowed: none"
    case .outsideCheckpoint(let first?):
      "an entry inside a checkpoint; allowed: the next part of the one that begins at \(first), with its time"
    case .outsideCheckpoint(nil): "a part of a checkpoint that the feed is not in; allowed: a first part"
    }
  }
}

/// The per-author rate limit as a token bucket over the entries' own times: a function of the feed alone, so that every
/// node judges alike. Tokens are counted in thousandths to stay in integers.
struct EntryBudget: Equatable, Sendable {
  private(set) var milliTokens: Int64
  private(set) var time: Timestamp

  init(limits: GenesisLimits) {
    milliTokens = limits.entryBurst * 1000
    time = .zero
  }

  /// The budget before a checkpoint at `time`, which states what is left.
  init(milliTokens: Int64, time: Timestamp) {
    self.milliTokens = milliTokens
    self.time = time
  }

  /// What is left before an entry at `now`, in thousandths of an entry.
  func left(at now: Timestamp, limits: GenesisLimits) -> Int64 {
    let capacity = limits.entryBurst * 1000
    let elapsed = min(max(0, now - time), TimeSpan(capacity / limits.entriesPerSecond + 1)).milliseconds
    return min(capacity, milliTokens + elapsed * limits.entriesPerSecond)
  }

  /// The budget after an entry at `now`; nil when it does not suffice.
  func spending(at now: Timestamp, limits: GenesisLimits) -> EntryBudget? {
    var next = self
    next.milliTokens = left(at: now, limits: limits) - 1000
    next.time = max(time, now)
    return next.milliTokens < 0 ? nil : next
  }

  /// The first moment at which there is budget for an entry.
  func nextEntry(limits: GenesisLimits) -> Timestamp {
    let missing = 1000 - milliTokens
    return missing > 0 ? time + TimeSpan((missing + limits.entriesPerSecond - 1) / limits.entriesPerSecond) : .zero
  }
}

/// One author's feed: where it ends, and the ids of its entries, by which a fork is recognised.
///
/// A feed begins with its first entry or, when the earlier ones are pruned, with the first part of a checkpoint.
public struct Feed: Sendable {
  /// The sequence in the heartbeat of an author that stops.
  public static let goodbyeSequence: UInt64 = .max

  /// The last entry.
  public private(set) var head: Head
  /// The first sequence that a proof of fraud voids; nil when there is no such proof.
  public internal(set) var frozenFrom: UInt64?
  /// The last sequence that is pruned; 0 when nothing is.
  public private(set) var base: UInt64 = 0
  /// The first sequence of a checkpoint of which parts are still to come; nil when there is none.
  public private(set) var unfinishedCheckpoint: UInt64?
  /// The first sequences of the last two checkpoints of which all parts are held, ascending.
  public private(set) var checkpoints: [UInt64] = []

  /// Whether the author has handed over to another key: there are no entries past the head.
  public private(set) var isClosed = false

  /// Whether a checkpoint said that more of the author's rate was left than there was.
  public private(set) var hasOverstatedRate = false

  /// Whether its author has been silent for long and has nothing open. Such a feed is left out of comparisons.
  public internal(set) var isDormant = false
  /// Whether its author has said something that other entries contradict, such as a false checkpoint. The feed is then
  /// the evidence.
  public internal(set) var isContradicted = false
  /// The time of the entry with which this node's copy began.
  public private(set) var startTime = Timestamp.zero
  /// What the held entries count for in the allowance for new keys.
  private(set) var cost = 0
  /// The part of ``cost`` that comes before each of the ``checkpoints``, and before the unfinished one.
  private var costBefore: [UInt64: Int] = [:]
  /// The author's latest heartbeat, and where it says that the feed ends.
  fileprivate var heartbeat = (time: Timestamp.zero, sequence: UInt64(0))
  /// The ids of the entries past ``base``.
  private var ids: ContiguousArray<EntryID> = []
  private var budget: EntryBudget

  init(network: NetworkID, limits: GenesisLimits) {
    head = .origin(of: network)
    budget = EntryBudget(limits: limits)
  }

  /// Whether a proof of fraud voids the entry at `sequence`.
  public func isFrozen(at sequence: UInt64) -> Bool { frozenFrom.map { $0 <= sequence } ?? false }

  /// When its author was last known to be alive: by its last entry, or by a heartbeat that names no later one.
  public var lastSignOfLife: Timestamp {
    heartbeat.sequence <= head.sequence || hasSaidGoodbye ? max(head.time, heartbeat.time) : head.time
  }

  /// Whether the last thing heard of its author is that it stops.
  public var hasSaidGoodbye: Bool { heartbeat.sequence == Self.goodbyeSequence && heartbeat.time >= head.time }

  /// Whether its author cannot be relied on.
  public var isDoubted: Bool { isContradicted || hasOverstatedRate }

  /// Where to begin for a peer that needs the entries from `sequence` on, and lets this node skip. A peer that has
  /// missed only a little gets every entry, so that it can check the next checkpoint.
  func start(skippingFrom sequence: UInt64) -> UInt64 {
    guard let last = checkpoints.last, !isDoubted, frozenFrom == nil else { return max(sequence, base + 1) }
    let isFarBehind = sequence == 1 || sequence <= base || (checkpoints.count == 2 && sequence < checkpoints[0])
    return isFarBehind ? last : sequence
  }

  /// The id of the entry at `sequence`; nil past the head and where the feed is pruned.
  public func id(at sequence: UInt64) -> EntryID? {
    guard sequence > base, sequence <= head.sequence else { return nil }
    return ids[Int(sequence - base - 1)]
  }

  func admission(of entry: SignedEntry, role: EntryRole, now: Timestamp, limits: GenesisLimits) -> Admission {
    if isFrozen(at: entry.sequence) { return .frozen }
    if entry.sequence <= head.sequence {
      return entry.sequence <= base || id(at: entry.sequence) == entry.id ? .known : .fork
    }
    guard entry.sequence == head.sequence + 1 else { return .gap(from: head.sequence + 1) }
    guard entry.previous == head.entry else {
      return head.sequence == 0 ? .invalid(.origin(entry.previous, expected: head.entry)) : .divergent
    }
    guard !isClosed else { return .invalid(.closed(at: head.sequence)) }
    guard entry.time >= head.time else { return .invalid(.timeGoesBack(time: entry.time, previous: head.time)) }
    guard continues(role, at: entry.time) else { return .invalid(.outsideCheckpoint(first: unfinishedCheckpoint)) }
    guard budget(before: entry.time, role).spending(at: entry.time, limits: limits) != nil else {
      return .invalid(.rate(perSecond: limits.entriesPerSecond, burst: limits.entryBurst))
    }
    let latest = now + limits.skewMilliseconds
    return entry.time > latest ? .early(until: entry.time - limits.skewMilliseconds) : .next
  }

  /// Whether an entry of this kind may come next: no other entry may interrupt a checkpoint.
  private func continues(_ role: EntryRole, at time: Timestamp) -> Bool {
    switch role {
    case .plain, .checkpointStart, .last: unfinishedCheckpoint == nil
    case .checkpointPart(let first, _): unfinishedCheckpoint == first && time == head.time
    }
  }

  /// What is left of the author's rate before an entry. A checkpoint states it, so that a node that holds the feed only
  /// from there on judges later entries like all others.
  private func budget(before time: Timestamp, _ role: EntryRole) -> EntryBudget {
    guard case .checkpointStart(let left, _) = role else { return budget }
    return EntryBudget(milliTokens: left, time: time)
  }

  mutating func append(_ entry: SignedEntry, role: EntryRole, limits: GenesisLimits) {
    precondition(entry.sequence == head.sequence + 1 && entry.previous == head.entry, "an entry out of order")
    if case .checkpointStart(let left, _) = role, left > budget.left(at: entry.time, limits: limits) {
      hasOverstatedRate = true
    }
    take(entry, role: role, limits: limits)
  }

  /// Begins the feed anew with the first part of a checkpoint, and skips the entries that are missing before it.
  mutating func jump(to entry: SignedEntry, rateLeft: Int64, isLast: Bool, limits: GenesisLimits) {
    precondition(entry.sequence > head.sequence + 1 && entry.time >= head.time, "a jump back")
    base = entry.sequence - 1
    ids = []
    checkpoints = []
    unfinishedCheckpoint = nil
    cost = 0
    costBefore = [:]
    take(entry, role: .checkpointStart(rateLeft: rateLeft, isLast: isLast), limits: limits)
  }

  private mutating func take(_ entry: SignedEntry, role: EntryRole, limits: GenesisLimits) {
    guard let spent = budget(before: entry.time, role).spending(at: entry.time, limits: limits) else {
      preconditionFailure("an entry past its author's rate")
    }
    budget = spent
    head = entry.head
    isDormant = false
    if ids.isEmpty { startTime = entry.time }
    ids.append(entry.id)
    if case .checkpointStart = role { costBefore[entry.sequence] = cost }
    cost += NewKeyPool.cost(of: entry)
    switch role {
    case .plain: break
    case .checkpointStart(_, let isLast): note(checkpoint: entry.sequence, isLast: isLast)
    case .checkpointPart(let first, let isLast): note(checkpoint: first, isLast: isLast)
    case .last: isClosed = true
    }
  }

  private mutating func note(checkpoint first: UInt64, isLast: Bool) {
    unfinishedCheckpoint = isLast ? nil : first
    guard isLast else { return }
    if checkpoints.count == 2 { costBefore[checkpoints.removeFirst()] = nil }
    checkpoints.append(first)
  }

  /// Forgets the entries before a complete checkpoint.
  mutating func prune(below first: UInt64) {
    precondition(checkpoints.contains(first), "a feed pruned where no checkpoint begins")
    guard first > base + 1 else { return }
    ids.removeFirst(Int(first - base - 1))
    base = first - 1
    let freed = costBefore[first] ?? 0
    cost -= freed
    costBefore = costBefore.mapValues { max(0, $0 - freed) }
  }

  /// The first moment at which an entry is within the author's rate.
  func nextEntry(limits: GenesisLimits) -> Timestamp { budget.nextEntry(limits: limits) }

  /// What is left of the author's rate before an entry at `time`, in thousandths of an entry.
  func rateLeft(at time: Timestamp, limits: GenesisLimits) -> Int64 { budget.left(at: time, limits: limits) }
}

/// Every feed that this node holds in memory.
public struct Feeds: Sendable {
  /// The market whose feeds they are.
  public let network: NetworkID
  /// The market's limits.
  public let limits: GenesisLimits
  /// Entries of all feeds up to their heads, held or pruned.
  public private(set) var entryCount: Int64 = 0
  public private(set) var prunedCount: Int64 = 0
  /// The latest entry time in any feed. Being a maximum it does not depend on the order of arrival.
  public private(set) var latestTime: Timestamp = .zero

  /// Authors of whom there is a proof of fraud.
  public private(set) var frozenCount = 0
  private var byAuthor: [NodeID: Feed] = [:]
  /// All authors but ``newAuthors``, ascending.
  private var authors: [NodeID] = []
  /// The authors added since ``authors`` was last brought up to date.
  private var newAuthors: Set<NodeID> = []
  /// Those of ``authors`` whose feeds have been removed since.
  private var removedAuthors: Set<NodeID> = []

  /// No feeds.
  public init(network: NetworkID, limits: GenesisLimits) {
    self.network = network
    self.limits = limits
  }

  /// The feed of `author`; nil when nothing of it is known.
  public func feed(of author: NodeID) -> Feed? { byAuthor[author] }

  /// Whether a proof of fraud voids the entry of `author` at `sequence`.
  public func isFrozen(_ author: NodeID, at sequence: UInt64) -> Bool {
    byAuthor[author]?.isFrozen(at: sequence) ?? false
  }

  /// Where the feed of `author` stands.
  public func head(of author: NodeID) -> Head { byAuthor[author]?.head ?? .origin(of: network) }

  /// The number of authors.
  public var count: Int { byAuthor.count }

  /// All authors, ascending. O(1) while they stay the same, else O(n).
  mutating func authorsInOrder() -> [NodeID] {
    if !removedAuthors.isEmpty {
      authors.removeAll(where: removedAuthors.contains)
      removedAuthors = []
    }
    if !newAuthors.isEmpty {
      // Fast, because sorting merges two runs that are in order.
      authors = (authors + newAuthors.sorted()).sorted()
      newAuthors = []
    }
    return authors
  }

  /// The heads of the feeds that are not dormant, ascending by author. O(n).
  mutating func liveHeads() -> [(author: NodeID, head: Head)] {
    authorsInOrder().compactMap { author in
      guard let feed = byAuthor[author], !feed.isDormant else { return nil }
      return (author, feed.head)
    }
  }

  /// The authors whose feeds meet a condition. O(n).
  public func authors(where isIncluded: (Feed) -> Bool) -> Set<NodeID> {
    Set(byAuthor.compactMap { isIncluded($0.value) ? $0.key : nil })
  }

  /// All authors with their feeds, ascending by author. O(n log n).
  public var sorted: [(author: NodeID, feed: Feed)] {
    byAuthor.map { (author: $0.key, feed: $0.value) }.sorted { $0.author < $1.author }
  }

  /// How `entry`, whose signature has been verified, fits these feeds.
  public func admission(of entry: SignedEntry, role: EntryRole = .plain, now: Timestamp) -> Admission {
    feedOrEmpty(of: entry.author).admission(of: entry, role: role, now: now, limits: limits)
  }

  /// Appends an entry whose ``admission(of:role:now:)`` is `.next`.
  public mutating func append(_ entry: SignedEntry, role: EntryRole = .plain) {
    let before = count
    byAuthor[entry.author, default: Feed(network: network, limits: limits)].append(entry, role: role, limits: limits)
    if count > before { noteAdded(entry.author) }
    entryCount &+= 1
    latestTime = max(latestTime, entry.time)
  }

  /// Begins the feed of an author with the first part of a checkpoint when entries before it are missing.
  ///
  /// - Returns: whether it did; false when the entry is not the first part of a checkpoint, is void, or has no gap
  ///   before it.
  public mutating func jump(to entry: SignedEntry, role: EntryRole) -> Bool {
    guard case .checkpointStart(let rateLeft, let isLast) = role, canJump(to: entry, role: role) else { return false }
    var feed = feedOrEmpty(of: entry.author)
    // A checkpoint can have any sequence up to 2^53, so many of them could overflow the sums.
    entryCount &+= Int64(entry.sequence - feed.head.sequence)
    prunedCount &+= Int64(entry.sequence - 1 - feed.base)
    feed.jump(to: entry, rateLeft: rateLeft, isLast: isLast, limits: limits)
    set(feed, of: entry.author)
    latestTime = max(latestTime, entry.time)
    return true
  }

  /// Whether ``jump(to:role:)`` would.
  func canJump(to entry: SignedEntry, role: EntryRole) -> Bool {
    guard case .checkpointStart = role else { return false }
    let feed = feedOrEmpty(of: entry.author)
    return entry.sequence > feed.head.sequence + 1 && entry.time >= feed.head.time && !feed.isClosed
      && !feed.isFrozen(at: entry.sequence)
  }

  /// Forgets the entries of `author` before `first`, where a complete checkpoint begins. O(entries forgotten).
  public mutating func prune(_ author: NodeID, below first: UInt64) {
    guard let base = byAuthor[author]?.base else { return }
    byAuthor[author]?.prune(below: first)
    prunedCount &+= Int64((byAuthor[author]?.base ?? base) - base)
  }

  /// What is left of an author's rate before an entry at `time`, in thousandths of an entry.
  public func rateLeft(of author: NodeID, at time: Timestamp) -> Int64 {
    feedOrEmpty(of: author).rateLeft(at: time, limits: limits)
  }

  /// The first moment at which `author` may publish its next entry without breaking its rate.
  public func nextEntry(of author: NodeID) -> Timestamp { byAuthor[author]?.nextEntry(limits: limits) ?? .zero }

  /// Notes that the entries of `author` from `sequence` on are void.
  ///
  /// - Returns: whether that is earlier than what was known to be void.
  public mutating func freeze(_ author: NodeID, from sequence: UInt64) -> Bool {
    var feed = feedOrEmpty(of: author)
    if feed.isFrozen(at: sequence) { return false }
    if feed.frozenFrom == nil { frozenCount += 1 }
    feed.frozenFrom = sequence
    feed.isDormant = false
    set(feed, of: author)
    return true
  }

  /// Appends a stored entry, or begins a pruned feed with it. It was taken if the result is `.next`.
  mutating func restore(_ entry: SignedEntry, role: EntryRole) -> Admission {
    // A stored entry has already passed the check against the clock.
    var admission = self.admission(of: entry, role: role, now: entry.time)
    if admission == .next {
      append(entry, role: role)
    } else if head(of: entry.author).sequence == 0, jump(to: entry, role: role) {
      admission = .next
    }
    return admission
  }

  /// Takes a feed out of the comparisons, until its next entry.
  mutating func markDormant(_ author: NodeID) { byAuthor[author]?.isDormant = true }

  mutating func noteHeartbeat(of author: NodeID, at time: Timestamp, sequence: UInt64) {
    byAuthor[author]?.heartbeat = (time, sequence)
  }

  mutating func noteContradiction(by author: NodeID) { byAuthor[author]?.isContradicted = true }

  /// Works out ``latestTime`` again, after void entries have been dropped. O(n).
  mutating func recomputeLatestTime() { latestTime = byAuthor.values.map(\.head.time).max() ?? .zero }

  /// Forgets a feed. ``latestTime`` stays.
  mutating func remove(_ author: NodeID) {
    guard let feed = byAuthor.removeValue(forKey: author) else { return }
    entryCount &-= Int64(feed.head.sequence)
    prunedCount &-= Int64(feed.base)
    if feed.frozenFrom != nil { frozenCount -= 1 }
    if newAuthors.remove(author) == nil { removedAuthors.insert(author) }
  }

  private func feedOrEmpty(of author: NodeID) -> Feed { byAuthor[author] ?? Feed(network: network, limits: limits) }

  private mutating func set(_ feed: Feed, of author: NodeID) {
    if byAuthor.updateValue(feed, forKey: author) == nil { noteAdded(author) }
  }

  private mutating func noteAdded(_ author: NodeID) {
    if removedAuthors.remove(author) == nil { newAuthors.insert(author) }
  }
}
