/// Pauses that double with each failure, up to a limit.
public struct Backoff: Hashable, Sendable {
  /// The pause after the first failure.
  public var first: TimeSpan
  /// The limit.
  public var longest: TimeSpan

  /// Pauses from `first` to `longest`.
  public init(first: TimeSpan, longest: TimeSpan) {
    self.first = first
    self.longest = longest
  }

  /// The first pause, doubled so many times.
  public func pause(doubled count: Int) -> TimeSpan {
    let fits = count < first.milliseconds.leadingZeroBitCount - 1
    return fits ? min(TimeSpan(first.milliseconds << count), longest) : longest
  }

  /// The pause that follows another. After zero, it is the first.
  public func pause(after previous: TimeSpan) -> TimeSpan { min(max(previous * 2, first), longest) }
}
