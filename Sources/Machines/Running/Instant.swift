/// A reading of one clock, which cannot be compared with a reading of another. Durations are milliseconds.
///
/// The node's time has no such type: it stays `Int64`, as in the API's documents.
package struct Instant<Clock>: Comparable, Hashable, Sendable {
  package static var zero: Self { Self(milliseconds: 0) }
  package static var never: Self { Self(milliseconds: .max) }

  private let milliseconds: Int64

  package init(milliseconds: Int64) { self.milliseconds = milliseconds }

  package static func < (left: Self, right: Self) -> Bool { left.milliseconds < right.milliseconds }

  package static func + (time: Self, spanMs: Int64) -> Self { Self(milliseconds: time.milliseconds + spanMs) }

  package static func - (end: Self, start: Self) -> Int64 { end.milliseconds - start.milliseconds }
}

/// Stored files hold a plain number.
extension Instant: Codable {
  package init(from decoder: any Decoder) throws {
    milliseconds = try decoder.singleValueContainer().decode(Int64.self)
  }

  package func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    try container.encode(milliseconds)
  }
}

/// The computer's wall clock, which jumps when it is set.
package enum ComputerClock {}

package typealias ComputerTime = Instant<ComputerClock>

extension Instant where Clock == ComputerClock {
  /// The node's time if both clocks agree. They differ after a jump that the node's peers have not confirmed.
  package var assumedNodeMs: Int64 { milliseconds }
}
