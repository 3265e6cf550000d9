import Market

/// A reading of one clock, which cannot be compared with a reading of another, nor with the node's `Timestamp`.
package struct Instant<Clock>: Comparable, Hashable, Sendable {
  package static var zero: Self { Self(.zero) }
  package static var never: Self { Self(.never) }

  private let reading: Timestamp

  package init(_ reading: Timestamp) { self.reading = reading }

  package static func < (left: Self, right: Self) -> Bool { left.reading < right.reading }

  package static func + (time: Self, span: TimeSpan) -> Self { Self(time.reading + span) }

  package static func - (end: Self, start: Self) -> TimeSpan { end.reading - start.reading }
}

/// Stored files hold a plain number.
extension Instant: Codable {
  package init(from decoder: any Decoder) throws { reading = try Timestamp(from: decoder) }

  package func encode(to encoder: any Encoder) throws { try reading.encode(to: encoder) }
}

/// The computer's wall clock, which jumps when it is set.
package enum ComputerClock {}

package typealias ComputerTime = Instant<ComputerClock>

extension Instant where Clock == ComputerClock {
  /// The node's time if both clocks agree. They differ after a jump that the node's peers have not confirmed.
  package var assumedNodeMs: Timestamp { reading }
}
