import Market

/// What is known of a node's store when it starts, from its machine alone.
public enum StoreOrigin: Hashable, Sendable {
  /// It ends where our feed ends: the machine remembers that, or the identity has just been made.
  case latest
  /// It is the file to which the node wrote last, but the whole disk may have been put back to an earlier state.
  case original
  /// It may be a copy or a backup, or it is new although the identity is not.
  case copied
}

/// Why a node writes nothing to its own feed for longer than a start takes.
public enum WriteObstacle: Hashable, Sendable {
  /// Nobody has told yet where the feed ends; here it ends at `last`.
  case feedEnd(last: UInt64)
  /// Another node writes with the same key: the entry at `sequence` is not this one's.
  case otherWriter(sequence: UInt64)
  /// The peers' clocks are ahead of this node's by so many milliseconds; negative when they are behind.
  case clock(ahead: TimeSpan)
  /// The feed's last entry is dated so many milliseconds after the time that the clock shows.
  case datedAhead(milliseconds: TimeSpan)
  /// A later version has written orders to the feed that this one does not understand.
  case laterVersion
}

/// Decides whether a node may write to its own feed: only when it knows where the feed ends. Two entries at one place
/// are a proof of fraud, so a copy or an old backup must not write before it has the rest.
///
/// | the store | the end is known when |
/// |---|---|
/// | latest | all peers have told what they hold, or none has for ``timeoutMilliseconds`` |
/// | original | a peer that holds entries of the feed has told, or all others have for ``timeoutMilliseconds`` |
/// | copied | a peer that holds entries of the feed has told, and the feed has not grown for ``quietMilliseconds`` |
///
/// A peer that may have lost entries in a crash counts as one that holds none.
struct WriteGuard: Hashable, Sendable {
  /// How long a started node waits for peers where it need not hear one that holds its feed.
  static let timeoutMilliseconds: TimeSpan = 10_000
  /// The longest time that a copy listens for a node that writes with the same key.
  static let longestQuietMilliseconds: TimeSpan = 30_000

  /// What the peers tell of our feed.
  struct Answers {
    /// Whether there are peers, and each has told what it holds.
    var isComplete: Bool
    /// Whether there is nobody to ask and nothing has ever been written: the first node of a market.
    var isFirst: Bool
    /// Since when a peer is connected that holds entries of the feed, and none has arrived; nil without such a peer.
    var quietSince: Timestamp?
    /// Until when to wait for entries that a peer claims to hold; nil when none are missing.
    var awaitedUntil: Timestamp?
  }

  private(set) var origin: StoreOrigin
  /// Whether the end of the feed is known.
  private(set) var isEndKnown = false
  /// The entry that another node has written with the same key; nil when none is known.
  private(set) var intruder: UInt64?
  /// How far the peers' clocks are ahead of this node's, in milliseconds, if that is more than the market bears: then
  /// nothing is written.
  var clockDifference: TimeSpan?
  /// When the node started.
  private let startedAt: Timestamp
  /// When peers have had their time to answer.
  private(set) var deadline: Timestamp
  private let quietMilliseconds: TimeSpan
  private let skewMilliseconds: TimeSpan

  init(origin: StoreOrigin, limits: GenesisLimits, now: Timestamp) {
    self.origin = origin
    startedAt = now
    deadline = now + Self.timeoutMilliseconds
    skewMilliseconds = limits.skewMilliseconds
    // A node with something open writes once a tick, or answers a probe.
    quietMilliseconds = min(2 * limits.tickMilliseconds + skewMilliseconds, Self.longestQuietMilliseconds)
  }

  /// From when on the end of the feed is known, if the peers tell nothing new; nil while only a peer can tell.
  func end(_ answers: Answers) -> Timestamp? {
    let whole = answers.awaitedUntil ?? .zero
    switch origin {
    case .latest:
      if answers.isFirst { return .zero }
      return answers.isComplete ? whole : max(whole, deadline)
    case .original:
      guard answers.isComplete else { return nil }
      return answers.quietSince == nil ? max(whole, deadline) : whole
    case .copied:
      guard answers.isComplete, let quietSince = answers.quietSince else { return nil }
      return max(whole, quietSince + quietMilliseconds)
    }
  }

  /// Peers get their full time to answer from `now` on, however long restoring has taken.
  mutating func ask(now: Timestamp) { deadline = now + Self.timeoutMilliseconds }

  /// Notes that the end is known: the node writes from now on.
  mutating func found() { isEndKnown = true }

  /// The owner says that the feed ends where the store does.
  mutating func trust(now: Timestamp) {
    origin = .latest
    deadline = now
  }

  /// Notes that another node runs with the same key, and that its feed ends at `sequence`.
  mutating func noteOtherWriter(at sequence: UInt64) {
    intruder = sequence
    isEndKnown = false
  }

  /// Notes an entry of our feed that came from a peer. One that is younger than this process was written by another
  /// node, or by this one before its machine was put back to an earlier state.
  mutating func received(_ sequence: UInt64, dated time: Timestamp) {
    if time > startedAt + skewMilliseconds {
      noteOtherWriter(at: sequence)
    } else if isEndKnown {
      // The store lacked the end of the feed, and nobody had told. There may be more.
      (origin, isEndKnown) = (.copied, false)
    }
  }
}
