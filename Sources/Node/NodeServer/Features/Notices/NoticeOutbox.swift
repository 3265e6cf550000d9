import Market
import NodeAPI

/// The notices that wait for the `notify` command. They leave in order, so a recovery never overtakes its problem.
struct NoticeOutbox: Sendable {
  static let capacity = 100
  /// The pauses before the retries of one notice.
  static let retryMilliseconds: [TimeSpan] = [5000, 30_000, 120_000, 600_000]

  private(set) var waiting: [NoticeDocument] = []
  private var failedAttempts = 0
  private var nextAttempt = Timestamp.zero

  /// Adds a notice.
  ///
  /// - Returns: whether an older one was dropped to make room.
  mutating func append(_ notice: NoticeDocument) -> Bool {
    waiting.append(notice)
    guard waiting.count > Self.capacity else { return false }
    // The first one may be on its way.
    waiting.remove(at: 1)
    return true
  }

  /// The notice to send now. Report the result with ``sent()`` or ``failed(now:)``.
  func next(now: Timestamp) -> NoticeDocument? { now >= nextAttempt ? waiting.first : nil }

  mutating func sent() { removeFirst() }

  /// Schedules a retry.
  ///
  /// - Returns: whether the notice was dropped instead, because that was its last attempt.
  mutating func failed(now: Timestamp) -> Bool {
    guard failedAttempts < Self.retryMilliseconds.count else {
      removeFirst()
      return true
    }
    nextAttempt = now + Self.retryMilliseconds[failedAttempts]
    failedAttempts += 1
    return false
  }

  /// Ends the pause before a retry, because the command has changed or works again.
  mutating func retryNow() {
    failedAttempts = 0
    nextAttempt = .zero
  }

  private mutating func removeFirst() {
    waiting.removeFirst()
    retryNow()
  }
}
