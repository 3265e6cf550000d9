import Foundation

/// The time that leases end by. It runs steadily from what the node said last, so a machine's clock that jumps neither
/// ends a lease nor prolongs it.
struct WorkerClock: Sendable {
  private let startMs: Int64
  private let start = ContinuousClock.now

  /// A clock that shows `nowMs` now; until a node has spoken, that is the machine's time.
  init(nowMs: Int64 = Int64(Date().timeIntervalSince1970 * 1000)) { startMs = min(nowMs, .max / 4) }

  /// Milliseconds since 1970.
  var nowMs: Int64 { startMs + Int64((.now - start) / .milliseconds(1)) }
}
