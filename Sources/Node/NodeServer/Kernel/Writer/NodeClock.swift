import Glibc
import Market
import Synchronization

/// The node's time: that of the machine's clock, as long as it does not jump.
///
/// No node accepts an entry whose time is far ahead until that time, and a feed's times never go back, so its
/// author could write nothing until then. A jump of the machine's clock is therefore ignored at first: the node
/// continues by the old time until other nodes show that the new time is right, or the clock is set
/// back.
struct NodeTime {
  /// The largest jump in milliseconds that is followed at once; every market tolerates a larger skew.
  static let toleranceMilliseconds: TimeSpan = 1000

  private var machine: Timestamp
  private var steadyMilliseconds: TimeSpan
  /// How far the machine's clock is ahead of the node's, in milliseconds.
  private(set) var jumpMilliseconds: TimeSpan = 0

  /// - Parameters:
  ///   - machine: the machine's clock.
  ///   - steadyMilliseconds: a clock that is never set.
  init(machine: Timestamp, steadyMilliseconds: TimeSpan) {
    self.machine = machine
    self.steadyMilliseconds = steadyMilliseconds
  }

  /// The node's time when the two clocks show the given times.
  mutating func now(machine: Timestamp, steadyMilliseconds: TimeSpan) -> Timestamp {
    let expected = self.machine + (steadyMilliseconds - self.steadyMilliseconds)
    let difference = machine - expected
    guard abs(difference) <= Self.toleranceMilliseconds else {
      jumpMilliseconds = difference
      return expected
    }
    // This also follows a slow drift between the two.
    jumpMilliseconds = 0
    self.machine = machine
    self.steadyMilliseconds = steadyMilliseconds
    return machine
  }

  /// Notes the time of another node's entry, heartbeat or pong. After a jump, the machine's clock is followed again
  /// when it is nearer to that time than the node's is.
  mutating func hear(_ entry: Timestamp, machine: Timestamp, steadyMilliseconds: TimeSpan) {
    let current = now(machine: machine, steadyMilliseconds: steadyMilliseconds)
    guard jumpMilliseconds != 0, abs(entry - machine) < abs(entry - current) else { return }
    self = NodeTime(machine: machine, steadyMilliseconds: steadyMilliseconds)
  }
}

/// A node's ``NodeTime``, for any thread.
final class NodeClock: Sendable {
  private let time: Mutex<NodeTime>
  private let read: @Sendable (clockid_t) -> Int64

  /// - Parameter read: reads one of the system's clocks, in milliseconds.
  init(read: @escaping @Sendable (clockid_t) -> Int64 = NodeClock.systemMilliseconds) {
    self.read = read
    time = Mutex(
      NodeTime(
        machine: Timestamp(milliseconds: read(CLOCK_REALTIME)), steadyMilliseconds: TimeSpan(read(CLOCK_BOOTTIME))))
  }

  /// The node's time.
  var now: Timestamp {
    time.withLock { $0.now(machine: machine, steadyMilliseconds: steadyMilliseconds) }
  }

  /// Notes the time of another node's entry, heartbeat or pong.
  func hear(_ entry: Timestamp) {
    time.withLock { $0.hear(entry, machine: machine, steadyMilliseconds: steadyMilliseconds) }
  }

  /// What is wrong with the machine's clock, and what to do; nil when nothing is known to be.
  var trouble: String? {
    let jump = time.withLock { time in
      _ = time.now(machine: machine, steadyMilliseconds: steadyMilliseconds)
      return time.jumpMilliseconds
    }
    guard jump != 0 else { return nil }
    let span = DurationText.brief(abs(jump))
    return
      "the system clock jumped \(span) \(jump > 0 ? "ahead" : "back"), and no other node agrees with the new time, so "
      + "this node keeps using the old time. Correct the clock or, if it is already correct, restart the node"
  }

  private var machine: Timestamp { Timestamp(milliseconds: read(CLOCK_REALTIME)) }

  /// This clock also runs while the machine is suspended.
  private var steadyMilliseconds: TimeSpan { TimeSpan(read(CLOCK_BOOTTIME)) }

  static func systemMilliseconds(of clock: clockid_t) -> Int64 { SystemClock.nanoseconds(of: clock) / 1_000_000 }
}
