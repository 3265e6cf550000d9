import Market
import NodeAPI

/// Compares what is true now with what the owner has been told, and returns the difference.
///
/// Notices are derived from the node's state instead of being raised where something happens. So a problem clears by
/// itself, and an event is not lost if the node stops before it is announced.
struct NoticeBoard: Sendable {
  /// What outlives a restart, in `notices.json`.
  struct Memory: Codable, Equatable, Sendable {
    /// When the node began to announce events. Those from before, as after an update or a restore, are history.
    var sinceMs: Timestamp
    /// When each announced event happened, by its kind and subject.
    var events: [String: Timestamp] = [:]
    /// The problems whose end is still to be announced.
    var awaitingRecovery: Set<Notice.Key> = []
    /// What the `notify` command has not received yet. One write records an event as announced and as undelivered.
    var undelivered: [NoticeDocument]?
  }

  /// How long an event is worth announcing.
  static let eventLifeMilliseconds: TimeSpan = 7 * 86_400_000
  private static let pruningMilliseconds: TimeSpan = 3_600_000
  /// How many problems of one kind `status` spells out. Strangers can cause some kinds in any number.
  private static let maximumShownPerKind = 8

  private(set) var memory: Memory
  /// The present problems. A restart forgets them, so they are announced again.
  private(set) var problems: [Notice] = []
  private var prunedAt = Timestamp.zero

  init(memory: Memory) { self.memory = memory }

  /// Whether an event that happened at `time` is still to be announced.
  func isNews(_ key: Notice.Key, at time: Timestamp, now: Timestamp) -> Bool {
    time >= memory.sinceMs && now - time < Self.eventLifeMilliseconds
      && memory.events[Self.name(of: key)] == nil
  }

  /// Takes the present state, and returns what to announce.
  ///
  /// - Parameter isMachineSelling: without it no recovery is announced, since the machine's state may be unknown.
  mutating func update(events: [Findings.Event], problems present: [Notice], isMachineSelling: Bool, now: Timestamp)
    -> [Notice]
  {
    var news: [Notice] = []
    if abs(now - prunedAt) >= Self.pruningMilliseconds {
      prunedAt = now
      memory.events = memory.events.filter { now - $0.value < Self.eventLifeMilliseconds }
    }
    for (notice, time) in events.sorted(by: { $0.time < $1.time }) where isNews(notice.key, at: time, now: now) {
      memory.events[Self.name(of: notice.key)] = time
      news.append(notice)
    }

    let announced = Dictionary(problems.map { ($0.key, $0.revision) }) { first, _ in first }
    var presentKeys: Set<Notice.Key> = []
    problems = present.filter { presentKeys.insert($0.key).inserted }
    news += problems.filter { announced[$0.key] != $0.revision }
    memory.awaitingRecovery.formUnion(presentKeys.filter { $0.recoveryMessage != nil })

    guard isMachineSelling else { return news }
    let recovered = memory.awaitingRecovery.subtracting(presentKeys)
    memory.awaitingRecovery.subtract(recovered)
    return news + recovered.sorted { Self.name(of: $0) < Self.name(of: $1) }.compactMap(Self.recovery)
  }

  /// The present problems as lines for `status`.
  var troubles: [String] { Notice.Kind.allCases.flatMap(lines(of:)) }

  /// The lines that are good news, and only wait for the owner.
  var reminders: [String] { lines(of: .paymentWaiting) }

  private func lines(of kind: Notice.Kind) -> [String] {
    let messages = problems.filter { $0.kind == kind }.map(\.message)
    let hidden = messages.count - Self.maximumShownPerKind
    guard hidden > 0 else { return messages }
    return Array(messages.prefix(Self.maximumShownPerKind)) + ["\(hidden) more \(kind.rawValue) notices."]
  }

  private static func recovery(from key: Notice.Key) -> Notice? {
    guard let message = key.recoveryMessage else { return nil }
    var notice = Notice(key.kind, subject: key.subject, message)
    notice.state = .resolved
    return notice
  }

  private static func name(of key: Notice.Key) -> String { "\(key.kind.rawValue) \(key.subject)" }
}
