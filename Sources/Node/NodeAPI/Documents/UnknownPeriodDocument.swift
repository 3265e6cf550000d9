import Market

/// A period in which the node had not joined or was away, so that it may have missed other people's trades.
public struct UnknownPeriodDocument: Codable, Hashable, Sendable {
  /// When it began; 0 for all the time before the node joined.
  public var startMs: Int64
  /// When it ended.
  public var endMs: Int64

  /// The document of a period.
  public init(_ period: Range<Timestamp>) {
    startMs = period.lowerBound.milliseconds
    endMs = period.upperBound.milliseconds
  }
}
