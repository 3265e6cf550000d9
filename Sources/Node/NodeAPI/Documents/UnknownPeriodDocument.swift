import Market

/// A period in which the node had not joined or was away, so that it may have missed other people's trades.
public struct UnknownPeriodDocument: Codable, Hashable, Sendable {
  /// When it began; 0 for all the time before the node joined.
  public var startMs: Timestamp
  /// When it ended.
  public var endMs: Timestamp

  public init(_ period: Range<Timestamp>) {
    startMs = period.lowerBound
    endMs = period.upperBound
  }
}
