/// The unit of ``TimeSpan``.
public enum Millisecond {}

/// A duration. A literal counts milliseconds.
public typealias TimeSpan = Quantity<Millisecond>

extension TimeSpan {
  /// What a clock measured, in whole milliseconds.
  @_disfavoredOverload public init(_ duration: Duration) { self.init(Int64(duration / .milliseconds(1))) }

  /// Its length.
  @_transparent public var milliseconds: Int64 { count }
  /// Its length, for timers and metrics.
  @inlinable public var nanoseconds: Int64 { count * 1_000_000 }
  /// Its length in whole seconds, rounded towards zero.
  @inlinable public var seconds: Int64 { count / 1000 }

  @inlinable public static var second: Self { 1000 }
  @inlinable public static var minute: Self { 60_000 }
  @inlinable public static var hour: Self { 3_600_000 }
  /// 24 hours.
  @inlinable public static var day: Self { 86_400_000 }
}

extension Duration {
  /// A span, for sleeping.
  @inlinable @_disfavoredOverload public static func milliseconds(_ span: TimeSpan) -> Duration {
    .milliseconds(span.milliseconds)
  }
}
