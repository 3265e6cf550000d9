/// How fast one server may be asked. Free servers allow a few requests a second, and do not say how many.
struct RequestPace: Sendable {
  private static let window = Duration.seconds(1)
  /// How long the limit has to hold requests back, without a refusal, before it is raised by one.
  private static let probingPause = Duration.seconds(30)

  /// Requests per second; nil until the server has refused one.
  private(set) var limit: Int?
  /// When the answers of the last second arrived. The server has counted each request by then.
  private var answers: [Duration] = []
  private var limitChanged = Duration.zero
  private var pausedUntil = Duration.zero

  init(limit: Int?) { self.limit = limit }

  /// How long the next request has to wait.
  mutating func delay(now: Duration) -> Duration {
    answers.removeAll { $0 + Self.window <= now }
    var start = max(now, pausedUntil)
    if let limit, answers.count >= limit {
      start = max(start, answers[answers.count - limit] + Self.window)
      if now >= limitChanged + Self.probingPause { setLimit(limit + 1, now: now) }
    }
    return start - now
  }

  mutating func noteAnswer(now: Duration) { answers.append(now) }

  /// The server has refused a request for its rate. What it has answered in the last second is the best guess at its
  /// limit, unless other programs at this address have used that up.
  mutating func noteRefusal(now: Duration) {
    let answered = answers.count { now < $0 + Self.window }
    setLimit(max(1, answered, (limit ?? 0) / 2), now: now)
    pausedUntil = now + Self.window
  }

  private mutating func setLimit(_ new: Int, now: Duration) {
    limit = new
    limitChanged = now
  }
}
