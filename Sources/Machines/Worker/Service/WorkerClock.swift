import Foundation
import Market

/// The time that leases end by. It runs steadily from what the node said last, so a machine's clock that jumps neither
/// ends a lease nor prolongs it.
struct WorkerClock: Sendable {
  private let startMs: Timestamp
  private let start = ContinuousClock.now

  /// A clock that shows `nowMs` now; until a node has spoken, that is the machine's time.
  init(nowMs: Timestamp = Timestamp(Date())) { startMs = min(nowMs, .maximum) }

  /// Milliseconds since 1970.
  var nowMs: Timestamp { startMs + TimeSpan(.now - start) }
}
