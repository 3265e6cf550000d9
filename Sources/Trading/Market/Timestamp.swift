/// A moment in milliseconds since the Unix epoch, the only form of time on the wire.
@frozen
public struct Timestamp: Hashable, Comparable, Sendable {
  /// Milliseconds since 1970-01-01T00:00:00Z, leap seconds not counted.
  public let milliseconds: Int64

  /// A moment from milliseconds since the Unix epoch.
  @_transparent public init(milliseconds: Int64) { self.milliseconds = milliseconds }

  /// A moment from seconds since the Unix epoch.
  @inlinable public init(seconds: Int64) { self.init(milliseconds: seconds * 1000) }

  /// A moment from a wire value; nil past the year 9999, which bounds every sum of times far from overflow.
  public init?(wire: UInt64) {
    guard wire <= UInt64(Self.maximum.milliseconds) else { return nil }
    self.init(milliseconds: Int64(wire))
  }

  /// The last representable moment, 9999-12-31T23:59:59.999Z.
  public static let maximum = Timestamp(milliseconds: 253_402_300_799_999)
  /// Later than every moment that can be on the wire. Nothing may be added to it.
  public static let never = Timestamp(milliseconds: .max)
  /// The Unix epoch.
  public static let zero = Timestamp(milliseconds: 0)

  /// The value as it stands on the wire.
  @inlinable public var wire: UInt64 { UInt64(clamping: milliseconds) }

  @inlinable public static func < (left: Self, right: Self) -> Bool { left.milliseconds < right.milliseconds }

  /// The moment `span` later.
  @_transparent public static func + (left: Self, span: TimeSpan) -> Self {
    Self(milliseconds: left.milliseconds + span.milliseconds)
  }
  /// The moment `span` earlier.
  @_transparent public static func - (left: Self, span: TimeSpan) -> Self { left + -span }
  /// The time from `right` to `left`.
  @_transparent @_disfavoredOverload public static func - (left: Self, right: Self) -> TimeSpan {
    TimeSpan(left.milliseconds - right.milliseconds)
  }
  /// Moves a moment forward.
  @_transparent public static func += (left: inout Self, span: TimeSpan) { left = left + span }

  /// The whole seconds since the Unix epoch.
  @inlinable public var seconds: Int64 { milliseconds / 1000 }
  /// The time since the Unix epoch.
  @inlinable public var sinceEpoch: TimeSpan { TimeSpan(milliseconds) }

  /// The first multiple of `step` since the Unix epoch that is not before this moment.
  @inlinable public func roundedUp(to step: TimeSpan) -> Self { .zero + sinceEpoch.roundedUp(to: step) }

  /// The last multiple of `step` since the Unix epoch that is not after this moment.
  @inlinable public func roundedDown(to step: TimeSpan) -> Self {
    let remainder = sinceEpoch % step
    return self - (remainder < 0 ? remainder + step : remainder)
  }
}

/// It is written, printed and coded as its milliseconds.
extension Timestamp: ExpressibleByIntegerLiteral, Codable, CustomStringConvertible {
  @_transparent public init(integerLiteral milliseconds: Int64) { self.milliseconds = milliseconds }
  public init(from decoder: any Decoder) throws { milliseconds = try decoder.singleValueContainer().decode(Int64.self) }
  public func encode(to encoder: any Encoder) throws { try milliseconds.encode(to: encoder) }
  public var description: String { milliseconds.description }
}

extension BinaryInteger {
  /// A moment's milliseconds. Traps if they do not fit.
  @inlinable public init(_ time: Timestamp) { self.init(time.milliseconds) }
  /// The nearest value to them.
  @inlinable public init(clamping time: Timestamp) { self.init(clamping: time.milliseconds) }
}
