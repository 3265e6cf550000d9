import Market
import Profiles

/// This process's own heartbeats.
///
/// An idle node writes nothing by which a copy of it could notice it. So a copy sends a probe before it writes, and a
/// node that runs with the same key answers.
struct Pulse: Sendable {
  /// The time of the latest one under this key, which the next has to pass.
  private var last: Timestamp = .zero
  /// When this process last showed that it is alive.
  private var lastAlive: Timestamp = .zero
  /// The time of the probe that this copy has sent.
  private var probe: Timestamp?
  /// The time of another node's probe that is still to be answered.
  private var unanswered: Timestamp?
  /// Whether the peers may still go by the goodbye of an earlier process.
  private var isThoughtGone: Bool = false
  private(set) var hasSaidGoodbye: Bool = false

  var hasProbed: Bool { probe != nil }
  var owesAnswer: Bool { unanswered != nil }

  /// When a node with open business has to show again that it is alive.
  func nextDue(lastEntry: Timestamp, intervalMilliseconds: TimeSpan) -> Timestamp {
    isThoughtGone ? .zero : max(lastAlive, lastEntry) + intervalMilliseconds
  }

  mutating func makeProbe(now: Timestamp) -> Heartbeat {
    let time = nextTime(now: now)
    probe = time
    // It replaces a goodbye before this process can hear of that.
    isThoughtGone = true
    return .probe(at: time)
  }

  mutating func makeGoodbye(now: Timestamp) -> Heartbeat {
    hasSaidGoodbye = true
    return .goodbye(at: nextTime(now: now))
  }

  /// - Parameter sequence: where our feed ends.
  mutating func makeHeartbeat(sequence: UInt64, now: Timestamp) -> Heartbeat {
    isThoughtGone = false
    lastAlive = now
    return Heartbeat(time: nextTime(now: now), sequence: sequence, answering: unanswered.take())
  }

  /// Takes a heartbeat that is signed with this node's key.
  ///
  /// - Returns: whether it answers this copy's probe, so that another node runs with the key.
  mutating func hear(_ heartbeat: Heartbeat, isRunning: Bool) -> Bool {
    guard heartbeat.time > last else { return false }
    last = heartbeat.time
    if let probe, heartbeat.answeredProbe == probe { return true }
    if heartbeat.isProbe {
      if isRunning { unanswered = heartbeat.time }
    } else {
      // It has replaced what this process sent, perhaps before that had reached everybody.
      probe = nil
      lastAlive = .zero
      isThoughtGone = heartbeat.isGoodbye
    }
    return false
  }

  /// Only a later one replaces what the peers hold.
  private mutating func nextTime(now: Timestamp) -> Timestamp {
    last = max(now, last + 1)
    return last
  }
}
