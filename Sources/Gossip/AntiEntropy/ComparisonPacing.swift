import DequeModule
import Market

/// The comparisons with one peer: which are under way, how often they may happen, and what is still to be sent.
struct ComparisonPacing: Sendable {
  typealias Limits = GossipParameters.Comparing

  /// The salt of the comparison that this node last began, and when it did.
  private(set) var ownSalt: UInt64?
  private(set) var begunAt: Timestamp?
  /// The messages of that comparison which the peer has not answered in full.
  var unanswered = 0
  /// When to begin another one.
  var due: Timestamp?

  /// The salt of the peer's comparison that was last answered, and how many of its messages were.
  private var answeredSalt: UInt64?
  private var answeredRounds = 0
  /// No other comparison of the peer's is answered before this time.
  private var nextAnswer = Timestamp.zero
  private var pausedUntil = Timestamp.zero

  private var unsent = Deque<[UInt8]>()
  /// The bytes that have been sent since the peer last confirmed a page.
  private var pageBytes = 0

  mutating func begin(salt: UInt64, now: Timestamp) {
    ownSalt = salt
    begunAt = now
    unanswered = 0
  }

  /// Whether comparisons have lately been mostly about feeds that this node does not want. A peer
  /// names every feed that ever was, each time.
  func isPaused(now: Timestamp) -> Bool { pausedUntil > now }

  mutating func noteUnwanted(feeds count: Int, now: Timestamp) {
    let start = max(pausedUntil, now - Limits.freeUnwantedFeeds * Limits.pauseMillisecondsPerFeed)
    pausedUntil = min(start + Int64(count) * Limits.pauseMillisecondsPerFeed, now + Limits.longestPauseMilliseconds)
  }

  /// Whether to answer a message of the peer's comparison. There is a limit, because each answer hashes the live heads.
  mutating func mayAnswer(salt: UInt64, now: Timestamp, parameters: GossipParameters) -> Bool {
    if answeredSalt != salt {
      guard now >= nextAnswer, !isPaused(now: now), unsent.isEmpty else { return false }
      nextAnswer = now + parameters.comparisonMilliseconds
      answeredSalt = salt
      answeredRounds = 0
    }
    answeredRounds += 1
    return answeredRounds <= parameters.comparisonRounds && unsent.count < Limits.maximumUnsent
  }

  // MARK: Pages

  /// Whether a page is on its way, and the peer has to confirm it before the next one.
  var awaitsConfirmation: Bool { pageBytes >= Limits.pageBytes }

  mutating func enqueue(_ message: [UInt8]) { unsent.append(message) }

  mutating func confirmPage() { pageBytes = 0 }

  /// The next message that may be sent now.
  mutating func nextMessage() -> [UInt8]? {
    guard !awaitsConfirmation, let message = unsent.popFirst() else { return nil }
    pageBytes += message.count
    return message
  }
}
