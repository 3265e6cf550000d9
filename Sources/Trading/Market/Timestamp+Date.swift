import FoundationEssentials

extension Timestamp {
  /// The moment of a date, rounded down.
  public init(_ date: Date) { self.init(milliseconds: Int64(date.timeIntervalSince1970 * 1000)) }
}

extension Date {
  /// The same moment.
  public init(_ time: Timestamp) { self.init(timeIntervalSince1970: Double(time.milliseconds) / 1000) }
}
